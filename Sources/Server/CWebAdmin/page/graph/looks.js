// How nodes look: a colour for each label, and the property that is written below them. People can change both.
import { shortened, plain } from "../format.js";

export const palette = [
  "#4f86c6",
  "#e07a5f",
  "#5aa469",
  "#9c7bd0",
  "#d9a441",
  "#3fa7b0",
  "#d4709f",
  "#a1795a",
  "#8a9a3b",
  "#7d8a97",
];
const storageName = "martlet.looks";
// What people call things by, the best first.
const captionKeys = ["name", "title", "label", "caption", "fullName", "firstName", "username", "email", "code", "id"];

let chosen = {};
try {
  chosen = JSON.parse(localStorage.getItem(storageName)) ?? {};
} catch {
  // A browser that keeps nothing has the looks that come by themselves.
}
const given = new Map();

function look(label) {
  return Object.hasOwn(chosen, label) ? chosen[label] : {};
}

/** Changes the look of a label: `{ colour }` or `{ caption }`. */
export function setLook(label, change) {
  chosen = { ...chosen, [label]: { ...look(label), ...change } };
  try {
    localStorage.setItem(storageName, JSON.stringify(chosen));
  } catch {
    // It holds until the page is closed.
  }
}

/** Labels get colours in the order in which they appear. */
export function colourOf(label = "") {
  if (!given.has(label)) given.set(label, palette[label ? given.size % (palette.length - 1) : palette.length - 1]);
  return look(label).colour ?? given.get(label);
}

/** The property that names nodes of a label: the chosen one; nil where it follows from each node. */
export const captionKeyOf = label => look(label).caption;

/** What a node is called, whole. */
export function nameOf({ id, labels = [], properties, count }) {
  if (count) return `${labels.join(":") || "without a label"} (${count})`;
  const key =
    captionKeyOf(labels[0]) ??
    captionKeys.find(key => key in properties) ??
    Object.keys(properties).find(key => typeof properties[key] === "string");
  if (key === "#" || !(key in properties)) return labels.length ? `${labels[0]} ${id}` : `node ${id}`;
  return plain(properties[key]);
}

export const captionOf = node => shortened(nameOf(node), 26);
