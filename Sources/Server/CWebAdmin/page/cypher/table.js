// A result as a table, with its entities as links into the graph.
import { button, make } from "../dom.js";
import { count, duration, number, plain } from "../format.js";
import { nameOf } from "../graph/looks.js";
import { Entity, Path } from "../server.js";
import { abbreviated, brief, isNumber } from "./abbreviation.js";
import { parts } from "./text.js";

const step = 200;

/** @param {function} [open] called with an entity that somebody clicks */
export function resultTable({ columns, rows }, open) {
  const body = make("tbody");
  const more = button("", () => grow());
  const element = make(
    "div",
    { class: "result", tabindex: 0, role: "region", "aria-label": "Rows" },
    make(
      "table",
      {},
      make(
        "thead",
        {},
        make(
          "tr",
          {},
          columns.map((name, index) =>
            make("th", { scope: "col", class: isNumber(rows[0]?.[index]) && "number" }, name),
          ),
        ),
      ),
      body,
    ),
    more,
  );

  function grow() {
    const next = rows.slice(body.children.length, body.children.length + step);
    body.append(
      ...next.map(row =>
        make(
          "tr",
          {},
          row.map(value => cell(value, open)),
        ),
      ),
    );
    more.hidden = body.children.length >= rows.length;
    more.textContent = `Show more of ${number(rows.length)} rows`;
  }
  grow();
  return element;
}

function cell(value, open) {
  return make("td", { class: isNumber(value) && "number" }, shown(value, open));
}

function shown(value, open) {
  if (value === null || value === undefined) return make("span", { class: "absent" }, "null");
  if (value instanceof Path) return value.parts.map(part => [shown(part, open), " "]);
  if (value instanceof Entity) return entity(value, open);
  if (Array.isArray(value) && value.some(part => part instanceof Entity))
    return value.map(part => [shown(part, open), " "]);
  return abbreviated(value);
}

/** An entity by what people call it, and what else it holds. */
function entity(value, open) {
  const name = value.kind === "node" ? nameOf(value) : `${value.type} →`;
  const rest = Object.entries(value.properties)
    .filter(([, property]) => plain(property) !== name)
    .map(([key, property]) => `${key}: ${brief(property)}`);
  return make(
    "span",
    { class: "entity" },
    open
      ? button(brief(name), () => open(value), { class: "link", title: "Show in the graph" })
      : make("strong", {}, brief(name)),
    " ",
    make("small", {}, [value.labels?.join(", "), ...rest].filter(Boolean).join(" · ")),
  );
}

const changes = {
  nodes_created: ["created", "node"],
  nodes_deleted: ["deleted", "node"],
  relationships_created: ["created", "relationship"],
  relationship_deleted: ["deleted", "relationship"],
  properties_set: ["set", "property", "properties"],
  labels_added: ["added", "label"],
  labels_removed: ["removed", "label"],
  indexes_added: ["added", "index", "indexes"],
  indexes_removed: ["removed", "index", "indexes"],
  constraints_added: ["added", "constraint"],
  constraints_removed: ["removed", "constraint"],
};

/** What a statement came to: its rows, what it changed, its time. */
export function outcome({ columns, rows, statistics, milliseconds }) {
  const done = Object.entries(changes)
    .filter(([key]) => statistics[key])
    .map(([key, [verb, ...noun]]) => `${verb} ${count(statistics[key], ...noun)}`);
  const found = columns.length ? [count(rows.length, "row")] : [];
  return `${[...found, ...done].join(", ") || "Done"} in ${duration(milliseconds)}`;
}

/** A statement with its colours, which have the names that they have in the editor. */
export const coloured = text =>
  parts(text).map(([kind, part]) => (kind ? make("span", { class: `cm-${kind}` }, part) : part));

/** The statement as it was run. */
export const statementLine = text => make("pre", { class: "statement" }, coloured(text));
