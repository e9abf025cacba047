// The consoles: statements one after the other, requests over HTTP, and what runs now.
import { button, icon, make, put } from "../dom.js";
import { editor, remember } from "../cypher/editor.js";
import { outcome, resultTable, statementLine } from "../cypher/table.js";
import { forgetNames } from "../cypher/words.js";
import { ask, cypher } from "../server.js";
import { gremlinConsole } from "./gremlin.js";
import { httpConsole } from "./http.js";
import { planOf, planView } from "./plan.js";
import { runningQueries } from "./running.js";

const keptResults = 30;

export function create() {
  const parts = {
    cypher: { title: "Cypher", engine: "shell", part: cypherConsole() },
    gremlin: { title: "Gremlin", engine: "gremlin", part: gremlinConsole() },
    http: { title: "HTTP", part: httpConsole() },
    running: { title: "Running now", part: runningQueries() },
  };
  const links = Object.fromEntries(
    Object.entries(parts).map(([name, { title }]) => [
      name,
      button(title, () => {
        location.hash = `#/console/${name}`;
      }),
    ]),
  );
  const place = make("div");
  const element = make(
    "div",
    { class: "page" },
    make(
      "div",
      { class: "row spread" },
      make("h1", {}, "Console"),
      make("div", { class: "choice", role: "group", "aria-label": "Console" }, Object.values(links)),
    ),
    place,
  );
  let open = null;

  return {
    element,
    async enter([wanted]) {
      const engines = await enginesOn();
      if (!element.isConnected) return;
      const isOn = name => Object.hasOwn(parts, name) && (!parts[name].engine || engines.includes(parts[name].engine));
      const name = [wanted, ...Object.keys(parts)].find(isOn);
      open?.leave?.();
      open = parts[name].part;
      for (const [other, link] of Object.entries(links)) {
        link.hidden = !isOn(other);
        link.setAttribute("aria-pressed", other === name);
      }
      put(place, open.element);
      open.enter?.();
    },
    leave() {
      open?.leave?.();
      open = null;
    },
  };
}

/** The consoles that the server's configuration leaves on. Servers that know of none have that for Cypher. */
async function enginesOn() {
  try {
    return (await ask("db/manage/server/console")).engines;
  } catch {
    return ["shell"];
  }
}

function cypherConsole() {
  const input = editor({
    label: "Statement",
    placeholder: "MATCH (n:Person) RETURN n.name LIMIT 25",
    run: text => run(text),
  });
  const results = make("div", { class: "statements" });
  const element = make(
    "div",
    { class: "stack" },
    input.element,
    make(
      "div",
      { class: "row" },
      button([icon("play"), "Run"], () => run(input.value), { class: "main" }),
      button([icon("clock"), "Measure"], () => run(input.value, "measure"), {
        title: "Runs the query and shows what each step costs (PROFILE)",
      }),
      button("Explain without running", () => run(input.value, "explain"), {
        title: "Shows the steps without running the query (EXPLAIN)",
      }),
      make("small", {}, "Shift-Enter begins a new line, the up key brings back earlier statements."),
    ),
    results,
  );

  /** @param {string} [way] `measure` or `explain`; otherwise the statement is run */
  async function run(text, way) {
    text = text.trim().replace(/;$/, "");
    if (!text) return input.field.focus();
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
    input.value = "";
    try {
      remember(text);
      if (way) {
        const plan = await planOf(text, way === "measure", request.signal);
        if (plan.isMeasured || plan.writes) said.remove();
        else
          put(
            said,
            button("Where does the time go?", () => run(text, "measure"), { class: "link" }),
          );
        card.append(planView(plan, () => run(text, way)));
        return;
      }
      const result = await cypher(text, { signal: request.signal });
      const wrote = result.statistics.contains_updates;
      if (wrote) forgetNames();
      put(
        said,
        outcome(result),
        wrote ? "" : button("Where does the time go?", () => run(text, "measure"), { class: "link" }),
      );
      if (result.columns.length && result.rows.length) card.append(resultTable(result, openEntity));
      if (result.plan) card.append(planView({ plan: result.plan, isMeasured: false }, () => {}));
    } catch (problem) {
      put(
        said,
        problem.name === "AbortError" ? "Stopped" : make("p", { class: "note bad", role: "alert" }, problem.message),
      );
      input.value = text;
    }
  }

  return { element, enter: () => input.field.focus() };
}

function openEntity({ kind, id }) {
  if (kind === "node") location.hash = `#/graph/node/${id}`;
}
