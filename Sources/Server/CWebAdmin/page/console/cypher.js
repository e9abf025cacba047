// The console for Cypher: a script's statements run one after the other, until one fails.
import { button, icon, make, put } from "../dom.js";
import { editor, remember } from "../cypher/editor.js";
import { outcome, resultTable, statementLine } from "../cypher/table.js";
import { splitScript } from "../cypher/text.js";
import { forgetNames } from "../cypher/words.js";
import { number } from "../format.js";
import { cypher } from "../server.js";
import { runCommand } from "./commands.js";
import { planOf, planView } from "./plan.js";
import { savedQueries } from "./saved.js";

const keptResults = 30;

export function cypherConsole() {
  const input = editor({
    label: "Statement",
    placeholder: "MATCH (n:Person) RETURN n.name LIMIT 25",
    run: text => runScript(text),
  });
  const results = make("div", { class: "statements" });
  const session = { parameters: {}, clear: () => put(results) };
  const saved = savedQueries(input);
  const rowLimit = make(
    "select",
    {},
    [1000, 10_000, 100_000].map(value => make("option", { value }, number(value))),
  );
  const element = make(
    "div",
    { class: "stack" },
    input.element,
    make(
      "div",
      { class: "row" },
      button([icon("play"), "Run"], () => runScript(input.value), { class: "main" }),
      button([icon("clock"), "Measure"], () => runScript(input.value, "measure"), {
        title: "Runs the query and shows what each step costs (PROFILE)",
      }),
      button("Explain without running", () => runScript(input.value, "explain"), {
        title: "Shows the steps without running the query (EXPLAIN)",
      }),
      button("Schema", () => run(":schema")),
      button("Save", () => saved.add(input.value)),
      make("label", { class: "row" }, "Row limit", rowLimit),
      make("small", {}, "Shift-Enter begins a new line. :help lists the commands."),
    ),
    saved.element,
    results,
  );

  async function runScript(script, way) {
    const statements = splitScript(script);
    if (!statements.length) return input.field.focus();
    remember(script.trim());
    input.value = "";
    while (statements.length && (await run(statements[0], way))) statements.shift();
    // What has not run stays, to be corrected.
    if (statements.length) input.value = statements.join(";\n");
  }

  /**
   * @param {string} [way] `measure` or `explain`; otherwise the statement is run
   * @returns whether it has succeeded
   */
  async function run(text, way) {
    text = text.replace(/^:auto\s+/, "");
    if (/^\s*profile\b/i.test(text)) way = "measure";
    if (/^\s*explain\b/i.test(text)) way = "explain";
    const request = new AbortController();
    const stop = button("Stop", () => request.abort());
    const again = button(
      "Edit",
      () => {
        input.value = text;
        input.field.focus();
      },
      { class: "quiet" },
    );
    const said = make("div", { class: "outcome", role: "status" }, "Working…", stop);
    const card = make(
      "section",
      { class: "card stack" },
      make("div", { class: "row" }, make("div", { class: "grow" }, statementLine(text)), again),
      said,
    );
    results.prepend(card);
    while (results.children.length > keptResults) results.lastChild.remove();
    try {
      if (text.startsWith(":")) {
        said.replaceWith(await runCommand(text, session));
        return true;
      }
      if (way) {
        const plan = await planOf(text, way === "measure", request.signal, session.parameters);
        if (plan.isMeasured || plan.writes) said.remove();
        else
          put(
            said,
            button("Where does the time go?", () => run(text, "measure"), { class: "link" }),
          );
        card.append(planView(plan, () => run(text, way)));
        return true;
      }
      const result = await cypher(text, {
        signal: request.signal,
        parameters: session.parameters,
        maxRows: Number(rowLimit.value),
      });
      const wrote = result.statistics.contains_updates;
      if (wrote) forgetNames();
      put(
        said,
        outcome(result),
        wrote ? "" : button("Where does the time go?", () => run(text, "measure"), { class: "link" }),
      );
      const warn = text => card.append(make("p", { class: "note warning" }, text));
      for (const { description } of result.notifications) warn(description);
      if (result.omittedRows) warn(`The row limit leaves out ${number(result.omittedRows)} more.`);
      if (result.columns.length && result.rows.length) card.append(resultTable(result, openEntity));
      if (result.plan) card.append(planView({ plan: result.plan, isMeasured: false }, () => {}));
      return true;
    } catch (problem) {
      put(
        said,
        problem.name === "AbortError" ? "Stopped" : make("p", { class: "note bad", role: "alert" }, problem.message),
      );
      return false;
    }
  }

  return { element, enter: () => input.field.focus() };
}

function openEntity({ kind, id }) {
  if (kind === "node") location.hash = `#/graph/node/${id}`;
}
