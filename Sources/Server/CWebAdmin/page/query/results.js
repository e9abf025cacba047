// Runs statements, searches and commands. Each gets a card, the latest at the top.
import { outcome, statementLine } from "../cypher/table.js";
import { forgetNames } from "../cypher/words.js";
import { listDatabases, requireOwnDatabase } from "../databases.js";
import { button, iconButton, make, put } from "../dom.js";
import { count, number, shortened } from "../format.js";
import { findNodes, surroundings } from "../graph/search.js";
import { cypher, Entity } from "../server.js";
import { runCommand } from "./commands.js";
import { planOf } from "./plan.js";
import { resultTabs } from "./tabs.js";

const cardCountMaximum = 30;
/** A query that takes longer is offered its plan. */
const slowMilliseconds = 400;
const schemaStatement = "CALL db.schema.visualization()";

/** @typedef {ReturnType<typeof resultList>} Results */

/** @param {{ edit: (text: string) => void, rowLimit: () => number }} calls `edit` puts a text into the editor */
export function resultList({ edit, rowLimit }) {
  const element = make("div", { class: "results" });
  const session = { parameters: {}, clear: () => put(element) };

  /**
   * Adds a card, and lets `work` fill it. What it throws is shown there.
   *
   * @param {HTMLElement} title
   * @param {string | null} text what can be put back into the editor
   * @param {(card: { body: HTMLElement, said: HTMLElement, signal: AbortSignal }) => Promise<void>} work
   * @returns {Promise<boolean>} whether it has succeeded
   */
  async function inCard(title, text, work) {
    const request = new AbortController();
    const stop = button("Stop", () => request.abort());
    const said = make("div", { class: "outcome grow", role: "status" }, "Working…", stop);
    const body = make("div", { class: "answer" }, said);
    const enlarge = iconButton("enlarge", "Fill the window", toggleSize, { "aria-pressed": "false" });
    const head = make(
      "header",
      {},
      title,
      text && iconButton("edit", "Put into the field", () => edit(text)),
      enlarge,
      iconButton("close", "Remove this result", remove),
    );
    const card = make("section", { class: "card", "aria-label": "Result" }, head, body);

    function toggleSize() {
      enlarge.ariaPressed = String(card.classList.toggle("enlarged"));
    }

    function remove() {
      request.abort();
      card.remove();
    }

    element.querySelector(".enlarged > header > [aria-pressed]")?.click();
    element.prepend(card);
    while (element.children.length > cardCountMaximum) element.lastChild.remove();
    card.scrollIntoView({ block: "nearest" });
    try {
      await work({ body, said, signal: request.signal });
      return true;
    } catch (problem) {
      const isStopped = problem.name === "AbortError";
      put(said, isStopped ? "Stopped" : make("p", { class: "note bad", role: "alert" }, problem.message));
      if (problem.code?.includes("Syntax") && /^[^\n(]{1,80}$/.test(text ?? "")) {
        said.append(button("Search for this text", () => search(text), { class: "link" }));
      }
      return false;
    }
  }

  /**
   * @param {string} written one statement or command
   * @param {"measure" | "explain"} [way] otherwise the statement is run as it is written
   * @returns {Promise<boolean>} whether it has succeeded
   */
  function run(written, way) {
    const text = written === ":schema" ? schemaStatement : written.replace(/^:auto\s+/, "");
    return inCard(statementLine(text), text, async card => {
      if (text.startsWith(":")) put(card.body, await runCommand(text, session));
      else await runStatement(text, way, card);
    });
  }

  async function runStatement(text, way, { body, said, signal }) {
    const options = { signal, parameters: session.parameters, maxRows: rowLimit() };
    const isOnlyExplained = way === "explain" || (!way && /^explain\b/i.test(text));
    await requireOwnDatabase(text);
    const result = way || isOnlyExplained ? await planOf(text, !isOnlyExplained, options) : await cypher(text, options);
    const wrote = Boolean(result.statistics.contains_updates);
    if (wrote) forgetNames();
    if (/\bdatabase\b/i.test(text)) listDatabases();
    const tabs = resultTabs(result, {
      said,
      run,
      measure: () => planOf(text, !wrote, options),
      measureAgain: () => run(text, "measure"),
    });
    put(said, result.isOnlyExplained ? "Not run" : outcome(result));
    if (result.milliseconds > slowMilliseconds && !wrote && !result.plan) {
      said.append(button("Why so long?", () => tabs.choose("Plan"), { class: "link" }));
    }
    const warnings = result.notifications.map(({ description }) => description);
    if (result.omittedRows) warnings.push(`The row limit leaves out ${number(result.omittedRows)} more.`);
    put(
      body,
      warnings.map(warning => make("p", { class: "note warning" }, warning)),
      tabs.element,
    );
    await tabs.open();
  }

  /**
   * Shows the nodes that hold a text, and what is around the one that is meant.
   *
   * @param {string} text
   * @returns {Promise<boolean>} whether there are any
   */
  async function search(text) {
    let isFound = false;
    await inCard(heading(`Search for "${text}"`), text, async ({ body, said, signal }) => {
      const { nodes, best, isComplete } = await findNodes(text, signal);
      isFound = nodes.length > 0;
      const quoted = `"${shortened(text, 40)}"`;
      const found = isFound ? `${count(nodes.length, "node")} with ${quoted}` : `No node has ${quoted}`;
      const caveat = " so far: the graph is too large to be read whole. An index on the property would help.";
      const summary = isComplete ? found : found + caveat;
      if (!isFound) {
        const runIt = button("Run it as a statement", () => run(text), { class: "link" });
        return put(said, summary, runIt);
      }
      const meant = best ?? (nodes.length === 1 ? nodes[0] : null);
      const rows = nodes.map(({ id, labels, properties }) => [new Entity("node", id, properties, { labels })]);
      const result = { columns: ["Found"], rows, ...(await surroundings(nodes, meant)) };
      const tabs = resultTabs(result, { said, run, selected: meant ?? nodes[0] });
      put(said, summary);
      put(body, tabs.element);
      await tabs.open();
    });
    return isFound;
  }

  /**
   * Shows the result of a statement that the page has made.
   *
   * @param {string} title
   * @param {object | Promise<object>} coming what `cypher` gives
   * @returns {Promise<boolean>} whether it has succeeded
   */
  function show(title, coming) {
    return inCard(heading(title), null, async ({ body, said }) => {
      const result = await coming;
      forgetNames();
      const tabs = resultTabs(result, { said, run });
      put(said, outcome(result));
      put(body, tabs.element);
      await tabs.open();
    });
  }

  return { element, run, search, show };
}

const heading = text => make("p", { class: "statement" }, text);
