// How the nodes of a label look: their colour and size, and the property that is written in them. People can change all three.
import { Exact, plain } from "../format.js";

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

/** Changes the look of a label: `{ colour }`, or the name of a property as `{ caption }`, `{ colourKey }` or `{ sizeKey }`. */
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

/** The properties that colour and size the nodes of a label; nil where none does. */
export const colourKeyOf = label => look(label).colourKey;
export const sizeKeyOf = label => look(label).sizeKey;

const shades = { hue: 212, saturation: 72, lightest: 92, darkest: 62 };

/** Numbers such as 1.0 and 1.0E-7 come with the server's text. */
const numberOf = value => (value instanceof Exact ? Number(value.text) : value);
const isFloat = value => Number.isFinite(numberOf(value)) && !/^-?\d+$/.test(plain(value));

/** A function that tells where a number lies among the values, from 0 to 1; nil for what is no number. */
function scaleOf(values) {
  const numbers = values.map(numberOf).filter(Number.isFinite);
  const least = numbers.reduce((a, b) => Math.min(a, b), Infinity);
  const span = numbers.reduce((a, b) => Math.max(a, b), -Infinity) - least;
  return value => {
    const number = numberOf(value);
    if (!Number.isFinite(number)) return undefined;
    return span > 0 ? (number - least) / span : 0.5;
  };
}

/** A function that gives floats a shade. Other values, such as the ids of communities, get the palette's colours in turn. */
function paintOf(values) {
  if (values.some(isFloat)) {
    const scale = scaleOf(values);
    const lightness = share => Math.round(shades.lightest + (shades.darkest - shades.lightest) * share);
    return value => `hsl(${shades.hue}, ${shades.saturation}%, ${lightness(scale(value) ?? 0)}%)`;
  }
  const places = new Map([...new Set(values.map(value => plain(value)))].map((text, place) => [text, place]));
  return value => palette[places.get(plain(value)) % (palette.length - 1)];
}

/** Gives each node of a picture its `tint` and `sizeShare`, which depend on the others of its label. */
export function applyLooks(nodes) {
  const byLabel = new Map();
  for (const node of nodes) {
    Object.assign(node, { tint: undefined, sizeShare: undefined });
    const label = node.labels[0] ?? "";
    if (!byLabel.has(label)) byLabel.set(label, []);
    if (!node.isGroup) byLabel.get(label).push(node);
  }
  for (const [label, members] of byLabel) {
    const { colourKey, sizeKey } = look(label);
    if (sizeKey) {
      const scale = scaleOf(members.map(({ properties }) => properties[sizeKey]));
      for (const node of members) node.sizeShare = scale(node.properties[sizeKey]) ?? 0;
    }
    if (colourKey) {
      const having = members.filter(({ properties }) => Object.hasOwn(properties, colourKey));
      const paint = paintOf(having.map(({ properties }) => properties[colourKey]));
      for (const node of members) node.tint = palette.at(-1);
      for (const node of having) node.tint = paint(node.properties[colourKey]);
    }
  }
}

/** The colour of one node. */
export const fillOf = ({ tint, labels }) => tint ?? colourOf(labels[0]);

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

const radii = { least: 27, most: 48, leastByValue: 20, mostByValue: 60, group: 38, largestGroup: 64 };

/** The radius of a node, in units of the scene. It grows with a property or the node's links, and that of a group with its nodes. */
export function radiusOf({ links, isGroup, sizeShare, count = 1 }) {
  if (isGroup) return Math.min(radii.largestGroup, radii.group + Math.log2(count + 1));
  // People compare areas.
  if (sizeShare !== undefined)
    return Math.sqrt(radii.leastByValue ** 2 * (1 - sizeShare) + radii.mostByValue ** 2 * sizeShare);
  const growth = 2.5;
  return Math.min(radii.most, radii.least + growth * Math.sqrt(Math.max(0, links.length - 2)));
}
