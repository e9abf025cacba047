// Indexes to which programs add entries themselves, and those that follow properties without any label.
import { button, make, put } from "../dom.js";
import { ask } from "../server.js";

const kinds = { node: "nodes", relationship: "relationships" };

/** @param {function} attempt runs some work, shows what went wrong, and renews the view */
export function namedIndexes(attempt) {
  const list = make("div", { class: "scroll" });
  const title = make("input", { placeholder: "people", "aria-label": "Name", required: true });
  const kind = make(
    "select",
    { "aria-label": "Of" },
    Object.entries(kinds).map(([value, text]) => make("option", { value }, text)),
  );
  const type = make(
    "select",
    { "aria-label": "Type" },
    make("option", { value: "exact" }, "exact values"),
    make("option", { value: "fulltext" }, "words in texts"),
  );
  const element = make(
    "section",
    { class: "card stack" },
    make("h2", {}, "Named indexes"),
    make(
      "p",
      { class: "soft" },
      "Programs add entries to them and search them with Lucene's queries: START n=node:people('name:ada').",
    ),
    list,
    make(
      "form",
      {
        class: "row",
        onsubmit(event) {
          event.preventDefault();
          attempt(async () => {
            await ask(`db/data/index/${kind.value}`, {
              method: "POST",
              body: { name: title.value, config: { type: type.value, provider: "lucene" } },
            });
            title.value = "";
          });
        },
      },
      "Name",
      title,
      "of",
      kind,
      "by",
      type,
      make("button", { class: "main" }, "Create"),
    ),
  );

  async function refresh() {
    const rows = [];
    for (const kind of Object.keys(kinds)) {
      const found = (await ask(`db/data/index/${kind}`)) ?? {};
      for (const [name, config] of Object.entries(found)) rows.push({ kind, name, type: config.type ?? "exact" });
    }
    const shown = rows.filter(({ name }) => !/^(node|relationship)_auto_index$/.test(name));
    put(
      list,
      shown.length
        ? make(
            "table",
            {},
            make(
              "tr",
              {},
              ["Name", "Of", "Type", ""].map(text => make("th", { scope: "col" }, text)),
            ),
            shown.map(({ kind, name, type }) =>
              make(
                "tr",
                {},
                make("td", { class: "mono" }, name),
                make("td", {}, kinds[kind]),
                make("td", {}, type),
                make(
                  "td",
                  { class: "number" },
                  button(
                    "Drop",
                    () => {
                      if (confirm(`Drop the index ${name} with all its entries?`))
                        attempt(() => ask(`db/data/index/${kind}/${encodeURIComponent(name)}`, { method: "DELETE" }));
                    },
                    { class: "harm" },
                  ),
                ),
              ),
            ),
          )
        : make("p", { class: "soft" }, "There are none yet."),
    );
  }

  return { element, refresh };
}

export function automaticIndexes(attempt) {
  const parts = Object.entries(kinds).map(([kind, text]) => {
    const path = `db/data/index/auto/${kind}`;
    const isOn = make("input", {
      type: "checkbox",
      onchange: () => attempt(() => ask(`${path}/status`, { method: "PUT", body: isOn.checked })),
    });
    const keys = make("span", { class: "row" });
    const key = make("input", {
      placeholder: "name",
      "aria-label": `Property of ${text}`,
      list: "keys",
      required: true,
    });
    const add = event => {
      event.preventDefault();
      attempt(async () => {
        await ask(`${path}/properties`, { method: "POST", body: key.value.trim() });
        key.value = "";
      });
    };
    const element = make(
      "form",
      { class: "row", onsubmit: add },
      make("label", { class: "row" }, isOn, `Follow properties of ${text}:`),
      keys,
      key,
      make("button", {}, "Add"),
    );
    const refresh = async () => {
      isOn.checked = await ask(`${path}/status`);
      const found = (await ask(`${path}/properties`)) ?? [];
      put(
        keys,
        ...found.map(property =>
          make(
            "span",
            { class: "tag" },
            property,
            " ",
            button(
              "×",
              () => attempt(() => ask(`${path}/properties/${encodeURIComponent(property)}`, { method: "DELETE" })),
              { class: "link", "aria-label": `Follow ${property} no longer` },
            ),
          ),
        ),
      );
    };
    return { element, refresh };
  });
  return {
    element: make(
      "section",
      { class: "card stack" },
      make("h2", {}, "Automatic indexes"),
      make(
        "p",
        { class: "soft" },
        "They hold the properties that they follow, of all nodes or relationships: START n=node:node_auto_index(name='Ada').",
      ),
      parts.map(({ element }) => element),
    ),
    refresh: () => Promise.all(parts.map(({ refresh }) => refresh())),
  };
}
