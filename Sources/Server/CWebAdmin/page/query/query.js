// The view in which people work with the graph: one editor, its results below it, and the graph's names beside it.
import { editor } from "../cypher/editor.js";
import { remember } from "../cypher/history.js";
import { isStatement, splitScript } from "../cypher/text.js";
import { button, icon, make } from "../dom.js";
import { number } from "../format.js";
import { addNode } from "../graph/forms.js";
import { resultList } from "./results.js";
import { savedQueries } from "./saved.js";
import { sidePanel } from "./side.js";
import { welcome } from "./welcome.js";

const rowLimits = [1000, 10_000, 100_000];

export function create() {
  const input = editor({
    label: "Statement",
    placeholder: "A query, such as MATCH (n) RETURN n LIMIT 25, or a name to search for",
    run: submit,
  });
  const rowLimit = make(
    "select",
    {},
    rowLimits.map(value => make("option", { value }, number(value))),
  );
  const results = resultList({ edit, rowLimit: () => Number(rowLimit.value) });
  const saved = savedQueries(input);
  const side = sidePanel(results, saved.element);
  const start = welcome(results);
  const tools = make(
    "div",
    { class: "row" },
    button([icon("play"), "Run"], () => submit(input.value), { class: "main" }),
    button([icon("clock"), "Measure"], () => runScript(input.value, "measure"), {
      title: "Runs the query and shows what each step costs (PROFILE)",
    }),
    button("Explain", () => runScript(input.value, "explain"), {
      title: "Shows the steps without running the query (EXPLAIN)",
    }),
    button("Save", () => saved.add(input.value), { title: "Keeps the query in this browser" }),
    make("span", { class: "grow" }),
    button([icon("plus"), "Node"], createNode, { title: "Adds a node, without Cypher" }),
    make("label", { class: "row" }, "Row limit", rowLimit),
  );
  const element = make(
    "div",
    { class: "query" },
    make("div", { class: "ask" }, input.element, tools, saved.complaint),
    make("div", { class: "feed" }, results.element, start.element),
    side.element,
  );

  function edit(text) {
    input.value = text;
    input.focus();
  }

  /** Runs what somebody wrote; what is no statement is searched for. */
  async function submit(written) {
    const text = written.trim();
    if (!text || isStatement(text)) return runScript(text);
    input.value = "";
    const isFound = await results.search(text);
    if (!isFound) input.value ||= text;
  }

  /** Runs the statements one after the other, until one fails. */
  async function runScript(script, way) {
    const statements = splitScript(script);
    if (!statements.length) return input.focus();
    remember(script.trim());
    edit("");
    while (statements.length && (await results.run(statements[0], way))) statements.shift();
    // What has not run comes back, to be corrected, unless somebody writes the next statement already.
    if (statements.length) input.value ||= statements.join(";\n");
  }

  async function createNode() {
    const result = await addNode();
    if (result) results.show("Add a node", result);
  }

  return {
    element,
    /** `#/query/find/TEXT` searches, `#/query/node/ID` shows a node. No address runs a statement: it may come from anybody. */
    enter([kind, text]) {
      input.refresh();
      side.refresh();
      start.refresh();
      if (kind === "find" && text) results.search(text);
      else if (kind === "node" && /^\d+$/.test(text)) results.run(`MATCH (n) WHERE id(n) = ${text} RETURN n`);
      if (matchMedia("(pointer: fine)").matches) input.focus();
    },
  };
}
