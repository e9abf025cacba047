// How nodes look: a colour for each label, and the property that is written in them. People can change both.
import { plain } from "../format.js";

/** Light colours, on which `captionColour` can be read. */
export const palette = [
  "#8fbcec",
  "#f4a98f",
  "#94d1a2",
  "#c4aceb",
  "#f0cc74",
  "#7dd0d6",
  "#eda3c6",
  "#cfb094",
  "#c0cc7a",
  "#b7c1ca",
];
export const captionColour = "#14202a";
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
export function nameOf({ id, labels = [], properties, isGroup, count }) {
  if (isGroup) return `${labels.join(":") || "without a label"}${count ? ` (${count})` : ""}`;
  const key =
    captionKeyOf(labels[0]) ??
    captionKeys.find(key => key in properties) ??
    Object.keys(properties).find(key => typeof properties[key] === "string");
  if (key === "#" || !(key in properties)) return labels.length ? `${labels[0]} ${id}` : `node ${id}`;
  return plain(properties[key]);
}

const radii = { least: 27, most: 48, group: 38, largestGroup: 64 };

/** The radius of a node, in units of the scene. It grows with the node's links, and that of a group with its nodes. */
export function radiusOf({ links, isGroup, count = 1 }) {
  if (isGroup) return Math.min(radii.largestGroup, radii.group + Math.log2(count + 1));
  const growth = 2.5;
  return Math.min(radii.most, radii.least + growth * Math.sqrt(Math.max(0, links.length - 2)));
}
