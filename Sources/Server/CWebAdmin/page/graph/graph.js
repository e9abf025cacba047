// The view in which people see the graph: they search or write a query, look at what comes, and change it.
import { button, icon, make, put } from "../dom.js";
import { count, number, shortened } from "../format.js";
import { planOf, planView } from "../console/plan.js";
import { editor, remember } from "../cypher/editor.js";
import { outcome, resultTable } from "../cypher/table.js";
import { isStatement } from "../cypher/text.js";
import { cypher } from "../server.js";
import { board } from "./board.js";
import { save, savePNG, toCSV, toJSON, toSVG } from "./export.js";
import { addNode, addRelationship, editEntity, eraseEntity } from "./forms.js";
import { elementMaximum, grouped } from "./groups.js";
import { inspector } from "./inspector.js";
import { nameOf } from "./looks.js";
import { Scene } from "./scene.js";
import { findNodes, neighbours, relationshipsAmong } from "./search.js";
import { startScreen } from "./start.js";

const slow = 400;

export function create() {
  const scene = new Scene();
  const picture = board(scene, { select: selected, expand, connect, erase });
  const side = inspector(scene, {
    expand,
    connect,
    erase,
    edit,
    visit,
    sample,
    hide,
    select: picture.select,
    redraw: picture.refresh,
  });
  const start = startScreen(text => run(text));
  const said = make("p", { class: "grow", role: "status" });
  const other = make("div", { class: "other", hidden: true });
  const stop = button("Stop", () => request.abort(), { hidden: true });
  const query = editor({
    label: "Search or query",
    placeholder: "Write a name to search for, or a query: MATCH (n) RETURN n LIMIT 25",
    run,
  });
  const modes = Object.fromEntries(["Picture", "Table", "Plan"].map(mode => [mode, button(mode, () => show(mode))]));
  const exports = exportMenu();
  const element = make(
    "div",
    { class: "graph" },
    make(
      "form",
      { class: "ask", onsubmit: event => (event.preventDefault(), run(query.value)) },
      query.element,
      make("button", { class: "main" }, icon("play"), "Run"),
      stop,
    ),
    make(
      "div",
      { class: "bar" },
      make("div", { class: "choice", role: "group", "aria-label": "Show as" }, Object.values(modes)),
      said,
      button([icon("plus"), "Node"], async () => changed(await addNode())),
      exports,
    ),
    make("div", { class: "stage" }, start.element, picture.element, other, side.element),
  );

  let request = new AbortController();
  let last = null;
  let mode = "Picture";

  // MARK: Asking

  /** Runs what somebody wrote; what is no statement is searched for. */
  async function run(text) {
    text = text.trim();
    if (!text) return;
    query.value = text;
    request.abort();
    const own = (request = new AbortController());
    put(said, "Working…");
    stop.hidden = false;
    try {
      if (isStatement(text)) await runStatement(text, own.signal);
      else await search(text, own.signal);
    } catch (problem) {
      if (problem.name !== "AbortError") fail(problem, text);
      else if (own === request) put(said, "Stopped");
    } finally {
      if (own === request) stop.hidden = true;
    }
  }

  function fail(problem, text) {
    put(said, "That did not work");
    last = null;
    put(
      other,
      make("p", { class: "note bad", role: "alert" }, problem.message),
      isStatement(text) && problem.code?.includes("Syntax")
        ? make(
            "p",
            {},
            button(`Search for the text "${shortened(text, 40)}"`, () => search(text), { class: "link" }),
          )
        : "",
    );
    reveal("Table");
  }

  async function runStatement(text, signal) {
    const result = await cypher(text, { signal });
    remember(text);
    last = { text, result };
    const wrote = result.statistics.contains_updates;
    const isSlow = result.milliseconds > slow && !wrote;
    put(said, outcome(result), isSlow ? [" ", button("Why so long?", () => show("Plan"), { class: "link" })] : "");
    await showEntities([...result.nodes.values()], [...result.relationships.values()]);
    show(result.nodes.size ? "Picture" : "Table");
  }

  async function search(text, signal) {
    const { nodes, best, isComplete } = await findNodes(text, signal);
    last = { text: null, result: { columns: ["Found"], rows: nodes.map(node => [node.properties]) } };
    const found = nodes.length
      ? `${count(nodes.length, "node")} with "${shortened(text, 40)}"`
      : `No node has "${shortened(text, 40)}"`;
    said.textContent = isComplete
      ? found
      : `${found} so far: the graph is too large to be read whole. An index on the property would help.`;
    scene.clear();
    scene.add(nodes, []);
    // People want to see what is around the one that they mean.
    const ids = nodes.map(({ id }) => id);
    if (ids.length) scene.add([], (await relationshipsAmong(ids)).relationships.values());
    if (best || nodes.length === 1) {
      const around = await neighbours([(best ?? nodes[0]).id], { most: 60 });
      scene.add(around.nodes.values(), around.relationships.values());
    }
    picture.arrange({ isNew: true });
    picture.select(scene.nodes.get((best ?? nodes[0])?.id) ?? null);
    show("Picture");
  }

  // MARK: The picture

  async function showEntities(nodes, relationships, isWhole = false) {
    picture.select(null);
    scene.clear();
    if (nodes.length + relationships.length > elementMaximum && !isWhole) {
      const groups = grouped(nodes, relationships);
      scene.add(groups.nodes, groups.relationships);
      const drawAll = () => {
        note.remove();
        showEntities(nodes, relationships, true);
      };
      const note = make(
        "span",
        {},
        ` · ${number(nodes.length + relationships.length)} elements, drawn as groups. `,
        button("Draw all", drawAll, { class: "link" }),
      );
      said.append(note);
    } else {
      scene.add(nodes, relationships);
      if (nodes.length > 1 && nodes.length <= 300 && !relationships.length) {
        const among = await relationshipsAmong(nodes.map(({ id }) => id)).catch(() => null);
        if (among) scene.add([], among.relationships.values());
      }
    }
    picture.arrange({ isNew: true });
    side.show(null);
  }

  function selected(entity) {
    side.show(entity);
  }

  async function expand(node) {
    if (node.isGroup) return sample(node.labels);
    const result = await attempt(neighbours([node.id]));
    if (!result) return;
    const added = scene.add(result.nodes.values(), result.relationships.values(), node);
    said.textContent = added
      ? `Added ${count(added, "element")} around ${shortened(nameOf(node), 40)}`
      : `All neighbours of ${shortened(nameOf(node), 40)} are in the picture`;
    picture.arrange();
    if (picture.selected === node) side.show(node);
  }

  /** Goes to a neighbour, which may not be in the picture yet. */
  function visit(result, id) {
    const from = side.shown;
    if (!scene.nodes.has(id)) {
      const relationships = [...result.relationships.values()].filter(
        ({ startNode, endNode }) => startNode === id || endNode === id,
      );
      scene.add([result.nodes.get(id)], relationships, from);
      picture.arrange();
    }
    picture.select(scene.nodes.get(id));
  }

  function sample(labels) {
    run(start.statementFor(labels));
  }

  function hide(entity) {
    scene.remove(entity);
    picture.select(null);
    picture.arrange();
  }

  // MARK: Changes

  /** Shows what a change came to. `result` is null when nobody wanted it. */
  function changed(result, near) {
    if (!result) return;
    const added = scene.add(result.nodes.values(), result.relationships.values(), near);
    said.textContent = outcome(result);
    if (added) picture.arrange({ isNew: scene.nodes.size <= 2 });
    const [relationship] = result.relationships.keys();
    const [node] = result.nodes.keys();
    picture.select(scene.links.get(relationship) ?? scene.nodes.get(node) ?? null);
    show("Picture");
  }

  async function connect(from, to) {
    changed(await addRelationship(from, to), from);
  }

  async function edit(entity) {
    changed(await attempt(editEntity(entity)));
  }

  async function erase(entity) {
    const result = await eraseEntity(entity);
    if (!result) return;
    hide(entity);
    said.textContent = outcome(result);
  }

  async function attempt(work) {
    try {
      return await work;
    } catch (problem) {
      said.textContent = problem.message;
      return null;
    }
  }

  // MARK: Ways to show it

  function reveal(next) {
    mode = next;
    for (const [name, button] of Object.entries(modes)) button.setAttribute("aria-pressed", name === mode);
    const isEmpty = !scene.nodes.size && !last;
    start.element.hidden = mode !== "Picture" || !isEmpty;
    picture.element.hidden = mode !== "Picture" || isEmpty;
    side.element.hidden = mode !== "Picture" || !scene.nodes.size;
    other.hidden = mode === "Picture";
    exports.hidden = isEmpty;
    if (mode === "Picture" && isEmpty) start.refresh();
    picture.refresh();
  }

  async function show(next) {
    reveal(next);
    if (next === "Table")
      put(
        other,
        last ? resultTable(last.result, visitEntity) : make("p", { class: "soft" }, "Run a query to see its rows."),
      );
    if (next === "Plan") await showPlan();
  }

  async function showPlan() {
    if (!last?.text)
      return put(other, make("p", { class: "soft" }, "Run a query to see how it works, and what takes time."));
    const { text } = last;
    put(other, make("p", { class: "soft" }, "Running the query once more to measure its steps…"));
    try {
      put(
        other,
        planView(await planOf(text, true, request.signal), () => run(text).then(() => show("Plan"))),
      );
    } catch (problem) {
      put(other, make("p", { class: "note bad" }, problem.message));
    }
  }

  async function visitEntity(entity) {
    const id = entity.kind === "node" ? entity.id : null;
    if (id && !scene.nodes.has(id)) await run(`MATCH (n) WHERE id(n) = ${id} RETURN n`);
    show("Picture");
    picture.select(scene.nodes.get(entity.id) ?? scene.links.get(entity.id) ?? null);
  }

  function exportMenu() {
    const kinds = {
      "Picture (PNG)": () => savePNG(scene, picture.canvas),
      "Drawing (SVG)": () => save("graph.svg", "image/svg+xml", toSVG(scene)),
      "Nodes and relationships (JSON)": () => save("graph.json", "application/json", toJSON(scene)),
      "Rows (CSV)": () => last && save("rows.csv", "text/csv", toCSV(last.result)),
    };
    const menu = make("details", { class: "drop" }, make("summary", {}, icon("save"), "Export"));
    menu.append(
      make(
        "div",
        { class: "menu" },
        Object.entries(kinds).map(([title, work]) => button(title, () => ((menu.open = false), work()))),
      ),
    );
    return menu;
  }

  return {
    element,
    /** `#/graph/find/TEXT` searches, `#/graph/node/ID` shows a node. No address runs a statement: it may come from anybody. */
    enter([kind, text]) {
      reveal(mode);
      if (kind === "find" && text) {
        query.value = text;
        search(text).catch(problem => fail(problem, text));
      } else if (kind === "node" && /^\d+$/.test(text)) run(`MATCH (n) WHERE id(n) = ${text} RETURN n`);
      if (matchMedia("(pointer: fine)").matches) query.field.focus();
    },
  };
}
