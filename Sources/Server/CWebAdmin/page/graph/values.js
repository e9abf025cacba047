// Rows in which people write properties. Each says of what kind its value is.
import { iconButton, button, icon, make } from "../dom.js";
import { literal } from "../cypher/text.js";
import { cypher } from "../server.js";

function requiring(pattern, example) {
  return text => {
    if (!pattern.test(text.trim())) throw new Error(`"${text}" must be written like ${example}.`);
    return text.trim();
  };
}

const kinds = {
  text: { title: "Text", write: literal },
  integer: { title: "Whole number", write: requiring(/^-?\d+$/, "42") },
  float: { title: "Decimal number", write: requiring(/^-?\d+\.\d+(e[+-]?\d+)?$/i, "1.5") },
  boolean: { title: "Yes or no", write: requiring(/^(true|false)$/, "true or false") },
  date: { title: "Date", write: text => `date(${literal(text.trim())})` },
  datetime: { title: "Date and time", write: text => `datetime(${literal(text.trim())})` },
  other: { title: "Cypher", write: requiring(/\S/, "[1, 2] or point({x: 1, y: 2})") },
};

/** What a text most likely is, as somebody writes it. */
export function guess(text) {
  if (/^-?\d{1,18}$/.test(text) && !/^-?0\d/.test(text)) return "integer";
  if (/^-?\d+\.\d+$/.test(text)) return "float";
  if (/^(true|false)$/.test(text)) return "boolean";
  if (/^\d{4}-\d\d-\d\d$/.test(text)) return "date";
  return "text";
}

const kindsByType = {
  STRING: "text",
  INTEGER: "integer",
  FLOAT: "float",
  BOOLEAN: "boolean",
  DATE: "date",
  "ZONED DATETIME": "datetime",
};
// Values that come as texts and are made again by a function.
const functions = {
  DATE: "date",
  "ZONED DATETIME": "datetime",
  "LOCAL DATETIME": "localdatetime",
  "ZONED TIME": "time",
  "LOCAL TIME": "localtime",
  DURATION: "duration",
};

/** A value as it is written in a row: `{ kind, text }`. */
function written(value, type) {
  const plainType = type.replace(/ NOT NULL$/, "");
  const kind = kindsByType[plainType];
  // A form field turns a carriage return into a line feed, so such a text is edited as a literal.
  if (kind && !String(value).includes("\r")) return { kind, text: String(value) };
  return { kind: "other", text: expression(value, plainType) };
}

function expression(value, type) {
  const element = /^LIST<(.*?)(?: NOT NULL)?>$/.exec(type)?.[1];
  if (element && Array.isArray(value)) return `[${value.map(part => expression(part, element)).join(", ")}]`;
  const [, coordinateType] = /^VECTOR<(\w+)/.exec(type) ?? [];
  if (coordinateType) return `vector(${literal(value)}, ${value.length}, ${coordinateType})`;
  if (functions[type]) return `${functions[type]}(${literal(value)})`;
  if (value?.crs) {
    const [x, y, z] = value.coordinates;
    return `point({srid: ${value.crs.srid}, x: ${x}, y: ${y}${z === undefined ? "" : `, z: ${z}`}})`;
  }
  return literal(value);
}

/** Enter submits the form, as in other fields. With Shift, and in a text of several lines, it begins a line. */
function submitOnEnter(event) {
  if (event.key !== "Enter" || event.shiftKey || event.isComposing || event.target.value.includes("\n")) return;
  event.preventDefault();
  event.target.form.requestSubmit();
}

/** The types of an entity's values, which JSON does not tell. */
export async function typesOf(entity) {
  const place = entity.source ? `(a)-[e]->() WHERE id(a) = ${entity.source.id} AND` : "(e) WHERE";
  const { rows } = await cypher(
    `MATCH ${place} id(e) = ${entity.id} UNWIND keys(e) AS key RETURN key, valueType(e[key])`,
  );
  return Object.fromEntries(rows);
}

/**
 * @param {object} properties those that are there already
 * @param {object} types their types, by key
 * @param {function} changed called whenever somebody writes something
 * @returns `{ element, all(), changes() }`; both throw an error that says what is wrong
 */
export function propertyRows(properties, types, changed) {
  const list = make("div", { class: "fields" });
  const rows = [];

  function add(key = "", value = { kind: "text", text: "" }, original = null) {
    let isChosen = original !== null;
    const name = make("input", {
      value: key,
      placeholder: "name",
      "aria-label": "Name of the property",
      list: "keys",
      oninput: changed,
    });
    const kind = make(
      "select",
      { "aria-label": "Kind of value", onchange: () => ((isChosen = true), changed()) },
      Object.entries(kinds).map(([id, { title }]) => make("option", { value: id, selected: id === value.kind }, title)),
    );
    const text = make("textarea", {
      rows: Math.min(value.text.split("\n").length, 6),
      onkeydown: submitOnEnter,
      placeholder: "value",
      "aria-label": "Value",
      oninput() {
        if (!isChosen) kind.value = guess(text.value);
        changed();
      },
    });
    text.value = value.text;
    // A field may show less than it was given. What counts is whether the user has changed it.
    const shownName = name.value;
    const remove = iconButton("close", "Remove this property", () => {
      rows.splice(rows.indexOf(row), 1);
      for (const part of parts) part.remove();
      changed();
    });
    const parts = [name, kind, text, remove];
    const row = { key: () => (name.value === shownName ? key : name.value), kind, text, original };
    rows.push(row);
    list.append(...parts);
    return name;
  }

  for (const [key, value] of Object.entries(properties)) {
    const before = written(value, types[key] ?? "");
    add(key, before, { key, ...before });
  }

  const write = ({ key, kind, text }) => [key(), kinds[kind.value].write(text.value)];
  const isSame = ({ key, kind, text, original }) =>
    original && key() === original.key && kind.value === original.kind && text.value === original.text;
  const filled = () => {
    const used = rows.filter(({ key, text }) => key() || text.value);
    const names = used.map(({ key }) => key());
    if (names.includes("")) throw new Error("A property has no name.");
    const twice = names.find((name, index) => names.indexOf(name) !== index);
    if (twice) throw new Error(`Two properties are called "${twice}".`);
    return used;
  };

  return {
    element: make(
      "div",
      { class: "stack" },
      list,
      make(
        "div",
        {},
        button([icon("plus"), "Property"], () => (add().focus(), changed())),
      ),
    ),
    add,
    all: () => filled().map(write),
    changes() {
      const used = filled();
      const names = new Set(used.map(({ key }) => key()));
      return {
        set: used.filter(row => !isSame(row)).map(write),
        remove: Object.keys(properties).filter(key => !names.has(key)),
      };
    },
  };
}
