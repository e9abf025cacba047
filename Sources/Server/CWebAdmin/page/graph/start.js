// What the graph view shows before anybody has asked for anything: which labels and types there are.
import { button, make, put } from "../dom.js";
import { compact, count } from "../format.js";
import { graphNames } from "../cypher/words.js";
import { labels as written, name } from "../cypher/text.js";
import { ask } from "../server.js";
import { colourOf } from "./looks.js";

const counted = 60;

const sample = `UNWIND [['Danube', ['Vienna', 'Budapest', 'Belgrade']], ['Sava', ['Zagreb', 'Belgrade']], ['Tisza', ['Szeged']]] AS row
MERGE (danube:River {name: 'Danube'}) MERGE (river:River {name: row[0]})
FOREACH (name IN row[1] | MERGE (city:City {name: name}) MERGE (city)-[:LIES_ON]->(river))
FOREACH (other IN [r IN [danube] WHERE r <> river] | MERGE (river)-[:FLOWS_INTO]->(other))
WITH count(*) AS rows MATCH (a)-[r]->(b) RETURN a, r, b`;

/** @param {function} run called with a statement */
export function startScreen(run) {
  const element = make("div", { class: "start" });

  const statementFor = labels => `MATCH (n${written(labels)}) RETURN n LIMIT 50`;

  async function refresh() {
    const { labels, types } = await graphNames();
    if (!labels.length && !types.length) {
      put(
        element,
        make("h1", {}, "This graph is empty"),
        make(
          "p",
          { class: "soft" },
          "Add a first node with the button above, or load data with the command martlet import.",
        ),
        make(
          "div",
          { class: "row" },
          button("Create a small sample graph", () => run(sample), { class: "main" }),
        ),
      );
      return;
    }
    const amounts = await amountsOf(labels.slice(0, counted));
    const present = labels.filter(label => amounts.get(label) !== 0);
    put(
      element,
      make("h1", {}, "What is in this graph"),
      make("p", { class: "soft" }, "Choose some nodes to look at, or search for a name above."),
      make(
        "div",
        { class: "row" },
        present.map(label =>
          button(
            [
              make("span", { class: "dot", style: { background: colourOf(label) } }),
              label,
              make("small", {}, compact(amounts.get(label))),
            ],
            () => run(statementFor([label])),
            {
              title: amounts.has(label) ? count(amounts.get(label), "node") : label,
            },
          ),
        ),
      ),
      types.length ? make("p", { class: "soft" }, "They are connected by") : "",
      make(
        "div",
        { class: "row" },
        types.map(type =>
          button(type, () => run(`MATCH (a)-[r:${name(type)}]->(b) RETURN a, r, b LIMIT 50`), { class: "mono" }),
        ),
      ),
    );
  }

  return { element, refresh, statementFor };
}

/** The number of nodes of each label, which the store knows without reading them. */
async function amountsOf(labels) {
  if (!labels.length) return new Map();
  const statements = labels.map(label => ({ statement: `MATCH (n:${name(label)}) RETURN count(n)` }));
  const { results } = await ask("db/neo4j/tx/commit", { method: "POST", body: { statements } });
  return new Map(results.map(({ data }, index) => [labels[index], data[0].row[0]]));
}
