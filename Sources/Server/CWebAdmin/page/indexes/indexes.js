// Indexes and constraints of the schema, named indexes, and automatic ones.
import { button, make, put } from "../dom.js";
import { graphNames } from "../cypher/words.js";
import { name } from "../cypher/text.js";
import { cypher, database } from "../server.js";
import { creationForm } from "./creation.js";
import { automaticIndexes, namedIndexes } from "./named.js";

export function create() {
  const indexes = make("div", { class: "scroll" });
  const said = make("p", { role: "alert", class: "note bad", hidden: true });
  const lists = ["labels", "types", "keys"].map(id => make("datalist", { id }));
  const named = namedIndexes(attempt);
  const automatic = automaticIndexes(attempt);
  const element = make(
    "div",
    { class: "page" },
    make("h1", {}, "Indexes"),
    said,
    lists,
    make("section", { class: "card" }, make("h2", {}, "Indexes and constraints"), indexes),
    creationForm(attempt),
    make(
      "details",
      // Their routes reach only the default database.
      { class: "background", hidden: Boolean(database) },
      make("summary", {}, "Named and automatic indexes of Neo4j 1.8"),
      make("div", { class: "stack" }, named.element, automatic.element),
    ),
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

  return {
    element,
    async enter() {
      await attempt(() => {});
      const names = await graphNames();
      for (const list of lists) put(list, ...names[list.id].map(value => make("option", { value })));
    },
  };
}
