// Indexes and constraints of the schema, named indexes, and automatic ones.
import { button, make, put } from "../dom.js";
import { statementLine } from "../cypher/table.js";
import { graphNames } from "../cypher/words.js";
import { name } from "../cypher/text.js";
import { cypher } from "../server.js";
import { automaticIndexes, namedIndexes } from "./named.js";

export function create() {
  const indexes = make("div", { class: "scroll" });
  const said = make("p", { role: "alert", class: "note bad", hidden: true });
  const lists = ["labels", "keys"].map(id => make("datalist", { id }));
  const named = namedIndexes(attempt);
  const automatic = automaticIndexes(attempt);
  const element = make(
    "div",
    { class: "page" },
    make("h1", {}, "Indexes"),
    said,
    lists,
    make(
      "section",
      { class: "card stack" },
      make("h2", {}, "Of labels and properties"),
      make("p", { class: "soft" }, "Queries use them by themselves to find nodes and relationships by a property."),
      indexes,
      creation(),
    ),
    named.element,
    automatic.element,
  );

  async function attempt(work) {
    said.hidden = true;
    try {
      await work();
    } catch (problem) {
      said.textContent = problem.message;
      said.hidden = false;
    }
    await refresh();
  }

  async function refresh() {
    const [found, constraints] = await Promise.all([
      cypher(
        "SHOW INDEXES YIELD name, state, populationPercent, entityType, labelsOrTypes, properties, owningConstraint, type",
      ),
      cypher("SHOW CONSTRAINTS YIELD name, type, entityType, labelsOrTypes, properties"),
    ]);
    const rows = [
      ...found.rows
        .filter(row => !row[6])
        .map(([title, state, percent, ...rest]) => ({
          title,
          kind: rest[4] === "RANGE" ? "index" : `${rest[4].toLowerCase()} index`,
          state: state === "ONLINE" ? "online" : state === "POPULATING" ? `${Math.floor(percent)} % built` : "failed",
          rest,
        })),
      ...constraints.rows.map(([title, type, ...rest]) => ({
        title,
        kind: type.toLowerCase().replaceAll("_", " "),
        state: "online",
        rest,
      })),
    ];
    if (rows.some(({ state }) => state.endsWith("built"))) setTimeout(() => element.isConnected && refresh(), 1000);
    put(indexes, rows.length ? table(rows) : make("p", { class: "soft" }, "There are none yet."));
    await Promise.all([named.refresh(), automatic.refresh()]);
  }

  const table = rows =>
    make(
      "table",
      {},
      make(
        "tr",
        {},
        ["On", "Kind", "State", "Name", ""].map(title => make("th", { scope: "col" }, title)),
      ),
      rows.map(({ title, kind, state, rest: [entity, labels, keys] }) =>
        make(
          "tr",
          {},
          make(
            "td",
            { class: "mono" },
            `${entity === "NODE" ? "" : "relationships "}:${labels.join("|")}(${keys.join(", ")})`,
          ),
          make("td", {}, kind),
          make(
            "td",
            {},
            make(
              "span",
              { class: `tag ${state === "failed" ? "bad" : state.endsWith("built") ? "warning" : "good"}` },
              state,
            ),
          ),
          make("td", { class: "soft" }, title),
          make(
            "td",
            { class: "number" },
            button(
              "Drop",
              () => {
                if (confirm(`Drop ${title}? Queries that use it become slower.`))
                  attempt(() => cypher(`DROP ${kind.endsWith("index") ? "INDEX" : "CONSTRAINT"} ${name(title)}`));
              },
              { class: "harm" },
            ),
          ),
        ),
      ),
    );

  /** A form whose statement can be seen while somebody fills it in. */
  function creation() {
    const label = make("input", { list: "labels", placeholder: "Person", "aria-label": "Label" });
    const key = make("input", { list: "keys", placeholder: "name", "aria-label": "Property" });
    const isUnique = make("input", { type: "checkbox" });
    const preview = make("div");
    const submit = make("button", { class: "main", disabled: true }, "Create");
    const statement = () => {
      const keys = key.value
        .split(",")
        .map(part => part.trim())
        .filter(Boolean)
        .map(part => `n.${name(part)}`)
        .join(", ");
      if (!label.value.trim() || !keys) return null;
      const place = `FOR (n:${name(label.value.trim())})`;
      return isUnique.checked
        ? `CREATE CONSTRAINT ${place} REQUIRE (${keys}) IS UNIQUE`
        : `CREATE INDEX ${place} ON (${keys})`;
    };
    const show = () => {
      const text = statement();
      submit.disabled = !text;
      put(preview, text ? statementLine(text) : "");
    };
    return make(
      "form",
      {
        class: "stack",
        oninput: show,
        onsubmit(event) {
          event.preventDefault();
          const text = statement();
          attempt(async () => {
            await cypher(text);
            event.target.reset();
            show();
          });
        },
      },
      make(
        "div",
        { class: "row" },
        "Label",
        label,
        "property",
        key,
        make("label", { class: "row" }, isUnique, "each value only once"),
        submit,
      ),
      preview,
    );
  }

  return {
    element,
    async enter() {
      await attempt(() => {});
      const names = await graphNames();
      for (const list of lists) put(list, ...names[list.id].map(value => make("option", { value })));
    },
  };
}
