// The management beans with their attributes, and a filter for them.
import { make, put } from "../dom.js";
import { plain } from "../format.js";
import { beans } from "./beans.js";

export function beanBrowser() {
  const list = make("nav", { class: "beans", "aria-label": "Management beans" });
  const content = make("section", { class: "card", "aria-live": "polite" });
  const filter = make("input", {
    type: "search",
    placeholder: "Filter by name or value",
    "aria-label": "Filter",
    oninput: () => show(),
  });
  const element = make(
    "div",
    { class: "stack" },
    make("div", { class: "row" }, filter),
    make("div", { class: "sides" }, list, content),
  );
  let all = [];
  let wanted;

  function show() {
    const text = filter.value.trim().toLowerCase();
    const fits = attribute => !text || `${attribute.name} ${plain(attribute.value)}`.toLowerCase().includes(text);
    const found = all
      .map(bean => ({ ...bean, shown: bean.attributes.filter(fits) }))
      .filter(bean => !text || bean.shown.length);
    const bean =
      found.find(({ title }) => title === wanted) ?? found.find(({ title }) => title === "Kernel") ?? found[0];
    put(
      list,
      ...found.map(({ title, shown }) =>
        make(
          "a",
          { href: `#/info/org.neo4j/${encodeURIComponent(title)}/`, "aria-current": title === bean?.title && "page" },
          title,
          text && make("small", {}, shown.length),
        ),
      ),
    );
    put(content, ...(bean ? describe(bean) : [make("p", { class: "soft" }, "Nothing has this text.")]));
  }

  return {
    element,
    /** @param {string} title of the bean that is shown from now on, such as High Availability */
    choose(title) {
      wanted = title;
    },
    async refresh() {
      try {
        all = await beans();
        show();
      } catch (problem) {
        put(content, make("p", { class: "note bad" }, problem.message));
      }
    },
  };
}

function describe(bean) {
  const rows = bean.shown.map(({ name, value, description }) =>
    make(
      "tr",
      {},
      make("th", { scope: "row" }, name),
      make("td", {}, written(value), description && make("small", {}, description)),
    ),
  );
  return [
    make("h2", {}, bean.title),
    make("p", { class: "soft" }, bean.description),
    make("div", { class: "scroll" }, make("table", { class: "attributes" }, rows)),
  ];
}

/** A value; lists of composites, such as the members of a cluster, as tables. */
function written(value) {
  if (value === null || value === undefined || value === "") return make("span", { class: "absent" }, "none");
  if (Array.isArray(value) && value.length && value.every(item => Array.isArray(item?.value))) {
    const columns = value[0].value.map(({ name }) => name);
    return make(
      "table",
      {},
      make(
        "tr",
        {},
        columns.map(name => make("th", { scope: "col" }, name)),
      ),
      value.map(item =>
        make(
          "tr",
          {},
          item.value.map(entry => make("td", { class: "mono" }, plain(entry.value))),
        ),
      ),
    );
  }
  if (Array.isArray(value) && !value.length) return make("span", { class: "absent" }, "none");
  return make("div", { class: "mono" }, plain(value));
}
