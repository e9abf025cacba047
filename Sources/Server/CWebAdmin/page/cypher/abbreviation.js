// Long lists and texts are shown by their beginning, and whole when somebody asks for it.
import { button, make } from "../dom.js";
import { count, Exact, notation, plain } from "../format.js";

/** What is longer than `most` is shown by its first `shown` elements or characters. */
const limits = {
  numbers: { most: 8, shown: 4 },
  list: { most: 20, shown: 10 },
  text: { most: 400, shown: 200 },
};
const significantDigits = 4;

/** @param {unknown} value */
export const isNumber = value => typeof value === "number" || value instanceof Exact;

/**
 * A value as a line of text, like `plain`, but with long lists and texts cut.
 *
 * @param {unknown} value
 * @returns {string}
 */
export const brief = value => (typeof value === "string" ? briefText(value) : briefNotation(value ?? null));

function briefText(text) {
  return text.length > limits.text.most ? `${text.slice(0, limits.text.shown)}…` : text;
}

function briefNotation(value) {
  if (typeof value === "string") return notation(briefText(value));
  if (Array.isArray(value)) return briefList(value);
  if (value === null || typeof value !== "object" || isNumber(value)) return notation(value);
  const entries = Object.entries(value).map(([key, entry]) => `${key}: ${briefNotation(entry)}`);
  return `{${entries.join(", ")}}`;
}

function briefList(list) {
  const isVector = list.every(isNumber);
  const { most, shown } = isVector ? limits.numbers : limits.list;
  if (list.length <= most) return `[${list.map(briefNotation).join(", ")}]`;
  const first = list.slice(0, shown).map(isVector ? rounded : briefNotation);
  return `[${first.join(", ")}, … ${count(list.length, "value")}]`;
}

function rounded(value) {
  const isWhole = Number.isInteger(Number(value));
  return isWhole ? notation(value) : String(Number(Number(value).toPrecision(significantDigits)));
}

/**
 * A value for a cell or a list of properties, with a button for all of it where it is cut.
 *
 * @param {unknown} value
 * @returns {string | HTMLElement}
 */
export function abbreviated(value) {
  const short = brief(value);
  const whole = plain(value);
  if (short === whole) return whole;
  const text = make("span", {}, short);
  const toggle = button("Show all", change, { class: "link more", "aria-expanded": "false" });

  function change() {
    const isWhole = toggle.ariaExpanded === "false";
    toggle.ariaExpanded = String(isWhole);
    toggle.textContent = isWhole ? "Show less" : "Show all";
    text.textContent = isWhole ? whole : short;
  }

  return make("span", {}, text, " ", toggle);
}
