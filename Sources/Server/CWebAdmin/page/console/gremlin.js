// Gremlin scripts, one after the other.
import { button, icon, make, put } from "../dom.js";
import { duration } from "../format.js";
import { ask } from "../server.js";

export function gremlinConsole() {
  const field = make("textarea", {
    class: "mono",
    rows: 3,
    "aria-label": "Script",
    placeholder: "g.V.has('name', 'Ada').out('KNOWS').name",
    spellcheck: "false",
  });
  const results = make("div", { class: "statements" });

  async function run() {
    const command = field.value.trim();
    if (!command) return field.focus();
    const said = make("div", { role: "status" }, "Working…");
    results.prepend(make("section", { class: "card stack" }, make("pre", { class: "statement" }, command), said));
    const start = performance.now();
    try {
      const value = await ask("db/manage/server/console", { method: "POST", body: { engine: "gremlin", command } });
      put(
        said,
        make("p", { class: "soft" }, `Done in ${duration(performance.now() - start)}`),
        make("pre", { class: "result" }, JSON.stringify(value, brief, 2)),
      );
    } catch (problem) {
      put(said, make("p", { class: "note bad", role: "alert" }, problem.message));
    }
  }

  field.addEventListener("keydown", event => {
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    run();
  });
  return {
    element: make(
      "div",
      { class: "stack" },
      make("label", { class: "field" }, "Script", field),
      make(
        "div",
        { class: "row" },
        button([icon("play"), "Run"], run, { class: "main" }),
        make("small", {}, "or Ctrl-Enter"),
      ),
      results,
    ),
    enter: () => field.focus(),
  };
}

/** Entities without the many addresses that the API gives them. */
function brief(key, value) {
  if (!value?.self || !value.data) return value;
  const [, kind, id] = /\/(node|relationship)\/(\d+)$/.exec(value.self) ?? [];
  return kind ? { [kind]: Number(id), ...(value.type && { type: value.type }), ...value.data } : value;
}
