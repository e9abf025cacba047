// One result in three ways: as a picture, as a table, and as the plan of its statement.
import { resultTable } from "../cypher/table.js";
import { button, icon, make, put } from "../dom.js";
import { explorer } from "../graph/explorer.js";
import { save, toCSV } from "../graph/export.js";
import { schemaGraph } from "../graph/groups.js";
import { planView } from "./plan.js";

/** @typedef {"Picture" | "Table" | "Plan"} Tab */

/**
 * A tab is filled when it is first chosen. One that has nothing to show cannot be chosen.
 *
 * @param {object} result what `cypher` or `planOf` gives
 * @param {object} context
 * @param {HTMLElement} context.said the line that tells what has happened
 * @param {(text: string) => void} context.run runs another statement
 * @param {() => Promise<object>} [context.measure] gives the plan; absent where there is no statement
 * @param {() => void} [context.measureAgain] called after an index was made
 * @param {{ id: string }} [context.selected] the node whose details are shown at first
 * @returns {{ element: HTMLElement, open: () => Promise<void>, choose: (tab: Tab) => Promise<void> }} `open` chooses the tab
 *   that says most, and is for when the element is in the page
 */
export function resultTabs(result, { said, run, measure, measureAgain, selected }) {
  const graph = schemaGraph(result) ?? {
    nodes: [...result.nodes.values()],
    relationships: [...result.relationships.values()],
  };
  const picture = graph.nodes.length ? explorer({ said, run }) : null;
  const hasRows = !result.isOnlyExplained && result.rows.length > 0;
  const tabs = {
    Picture: tab("Picture", picture ? fillPicture : null),
    Table: tab("Table", hasRows ? panel => put(panel, resultTable(result, visit)) : null),
    Plan: tab("Plan", measure ? fillPlan : null),
  };
  const exports = {
    ...picture?.exports,
    ...(hasRows && { "Rows (CSV)": () => save("rows.csv", "text/csv", toCSV(result)) }),
  };
  const handles = Object.values(tabs).map(({ handle }) => handle);
  const element = make(
    "div",
    { class: "tabs" },
    make(
      "div",
      { class: "bar" },
      make("div", { class: "choice", role: "tablist", "aria-label": "Show as", onkeydown: moveFocus }, handles),
      said,
      Object.keys(exports).length > 0 && exportMenu(exports),
    ),
    Object.values(tabs).map(({ panel }) => panel),
  );

  function tab(name, fill) {
    return {
      handle: button(name, () => choose(name), { role: "tab", "aria-selected": "false", disabled: !fill }),
      panel: make("div", {
        role: "tabpanel",
        "aria-label": name,
        class: `panel ${name.toLowerCase()}-panel`,
        hidden: true,
      }),
      fill,
      filling: null,
    };
  }

  async function choose(wanted) {
    for (const [name, { handle, panel }] of Object.entries(tabs)) {
      handle.ariaSelected = String(name === wanted);
      panel.hidden = name !== wanted;
    }
    const chosen = tabs[wanted];
    chosen.filling ??= Promise.resolve(chosen.fill(chosen.panel));
    await chosen.filling;
  }

  function moveFocus(event) {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    const enabled = handles.filter(handle => !handle.disabled);
    if (step) enabled[enabled.indexOf(event.target) + step]?.focus();
  }

  async function fillPicture(panel) {
    put(panel, picture.element);
    await picture.show(graph);
    const first = selected ?? (graph.nodes.length === 1 ? graph.nodes[0] : null);
    if (first) picture.select({ kind: "node", id: first.id });
  }

  async function fillPlan(panel) {
    put(panel, make("p", { class: "soft" }, "Measuring the steps…"));
    try {
      put(panel, planView(result.plan ? result : await measure(), measureAgain));
    } catch (problem) {
      put(panel, make("p", { class: "note bad", role: "alert" }, problem.message));
    }
  }

  /** Goes from an entity in the table to its place in the picture. */
  async function visit(entity) {
    if (!picture) return;
    await choose("Picture");
    picture.select(entity);
  }

  async function open() {
    if (result.plan) await choose("Plan");
    else if (picture) await choose("Picture");
    else if (hasRows) await choose("Table");
  }

  return { element, open, choose };
}

/** @param {Record<string, () => void>} kinds what saves a file, by its title */
function exportMenu(kinds) {
  const item = ([title, work]) =>
    button(title, () => {
      menu.open = false;
      work();
    });
  const menu = make(
    "details",
    { class: "drop" },
    make("summary", {}, icon("save"), "Export"),
    make("div", { class: "menu" }, Object.entries(kinds).map(item)),
  );
  return menu;
}
