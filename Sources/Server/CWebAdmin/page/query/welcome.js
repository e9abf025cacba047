// What stands below the editor while there is no result: where to begin.
import { coloured } from "../cypher/table.js";
import { watchNames } from "../cypher/words.js";
import { button, make, put } from "../dom.js";
import { count } from "../format.js";
import { cypher } from "../server.js";
import { sampleButton } from "./sample.js";

const beginnings = {
  "Some nodes and their relationships": "MATCH (a)-[r]->(b) RETURN a, r, b LIMIT 50",
  "Which labels are connected, and how": "CALL db.schema.visualization()",
  "How many nodes each label has": "MATCH (n) RETURN labels(n) AS labels, count(*) AS nodes",
};
const keys =
  "Enter runs a statement of one line, Ctrl-Enter a longer one. Shift-Enter begins a new line. :help tells more.";

/** @param {import("./results.js").Results} results */
export function welcome(results) {
  const element = make("div", { class: "welcome" });

  const ofEmptyGraph = () => [
    make("h1", {}, "This graph is empty"),
    make(
      "p",
      {},
      "Try Martlet on a small graph of European birds: where they live, what they eat, and who hunts whom.",
    ),
    make("div", {}, sampleButton(results, { asksFirst: false })),
    make(
      "p",
      { class: "soft" },
      "Or write CREATE above, press + Node, or load your own data with the command martlet import.",
    ),
  ];

  const beginning = ([title, text]) =>
    button([make("span", {}, title), make("code", {}, coloured(text))], () => results.run(text), {
      class: "beginning",
    });

  const ofGraph = nodeCount => [
    make("h1", {}, `This graph has ${count(nodeCount, "node")}`),
    make("p", {}, "Write a query or a name above, choose a label, or begin with one of these."),
    Object.entries(beginnings).map(beginning),
    make("p", { class: "soft" }, keys),
  ];

  async function refresh() {
    try {
      const [[nodeCount]] = (await cypher("MATCH (n) RETURN count(n)")).rows;
      put(element, nodeCount ? ofGraph(nodeCount) : ofEmptyGraph());
    } catch (problem) {
      put(element, make("p", { class: "note warning" }, problem.message));
    }
  }

  watchNames(refresh);
  return { element, refresh };
}
