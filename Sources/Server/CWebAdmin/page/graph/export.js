// Saves what is shown as a file.
import { Exact, notation, plain } from "../format.js";
import { Entity } from "../server.js";
import { captionOf, font, lineHeight } from "./captions.js";
import { captionColour, fillOf, radiusOf } from "./looks.js";
import { paint } from "./painter.js";
import { bounds, course, loopOf } from "./scene.js";

export function save(name, type, content) {
  const address = URL.createObjectURL(content instanceof Blob ? content : new Blob([content], { type }));
  const link = Object.assign(document.createElement("a"), { href: address, download: name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(address), 10_000);
}

/** The rectangle around the whole graph, with a margin. */
function frame(scene) {
  const margin = 40;
  const { left, top, width, height } = bounds(scene);
  return { left: left - margin, top: top - margin, width: width + 2 * margin, height: height + 2 * margin };
}

/** The whole graph as a picture, twice as fine as on the screen, but no larger than browsers make it. */
export function savePNG(scene, like) {
  const { left, top, width, height } = frame(scene);
  const canvas = document.createElement("canvas");
  canvas.className = like.className;
  canvas.hidden = true;
  like.after(canvas);
  const density = Math.min(2, 8000 / Math.max(width, height));
  paint(canvas, scene, { x: left + width / 2, y: top + height / 2, scale: 1 }, {}, { width, height, density });
  canvas.remove();
  return new Promise(resolve => canvas.toBlob(blob => resolve(save("graph.png", "image/png", blob))));
}

const escaped = text =>
  text.replace(/[&<>"]/g, character => `&#${character.charCodeAt(0)};`).replace(/[^\P{Cc}\t\n\r]/gu, "");

const round = value => Math.round(value * 10) / 10;
const point = ({ x, y }) => `${round(x)} ${round(y)}`;
const svgText = ({ x, y }, attributes, content) =>
  `<text x="${round(x)}" y="${round(y)}" dominant-baseline="central" ${attributes}>${escaped(content)}</text>`;

export function toSVG(scene) {
  const { left, top, width, height } = frame(scene);
  const viewBox = [left, top, width, height].map(round).join(" ");
  const lines = [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="${viewBox}" font-family="${escaped(font)}" text-anchor="middle">`,
    '<defs><marker id="arrow" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="7" markerHeight="7" orient="auto"><path d="M0 0L8 4L0 8z" fill="#89939b"/></marker></defs>',
    ...[...scene.links.values()].flatMap(svgOfLink),
    ...[...scene.nodes.values()].flatMap(svgOfNode),
  ];
  return `${lines.join("\n")}\n</svg>\n`;
}

function svgOfLink(link) {
  const { source, target } = link;
  const path = data => `<path d="${data}" fill="none" stroke="#89939b" stroke-width="1.3" marker-end="url(#arrow)"/>`;
  const type = place => svgText(place, 'font-size="11" stroke="#fff" stroke-width="3" paint-order="stroke"', link.type);
  if (source === target) {
    const { x, y, radius } = loopOf(link);
    return [path(`M${point({ x, y: y + radius })}a${radius} ${radius} 0 1 1 1 0`), type({ x, y: y - radius })];
  }
  const { control, middle } = course(link);
  const length = Math.hypot(target.x - control.x, target.y - control.y) || 1;
  const part = (radiusOf(target) + 2) / length;
  const end = { x: target.x + (control.x - target.x) * part, y: target.y + (control.y - target.y) * part };
  return [path(`M${point(source)}Q${point(control)} ${point(end)}`), type(middle)];
}

function svgOfNode(node) {
  const { x, y } = node;
  const { lines, size } = captionOf(node, 1);
  const placeOf = index => ({ x, y: y + (index - (lines.length - 1) / 2) * size * lineHeight });
  return [
    `<circle cx="${round(x)}" cy="${round(y)}" r="${round(radiusOf(node))}" fill="${escaped(fillOf(node))}"/>`,
    ...lines.map((text, index) => svgText(placeOf(index), `font-size="${round(size)}" fill="${captionColour}"`, text)),
  ];
}

export const toJSON = scene =>
  JSON.stringify(
    {
      nodes: [...scene.nodes.values()].map(({ id, labels, properties }) => ({ id, labels, properties })),
      relationships: [...scene.links.values()].map(({ id, type, source, target, properties }) => ({
        id,
        type,
        startNode: source.id,
        endNode: target.id,
        properties,
      })),
    },
    null,
    2,
  );

/** Rows for a spreadsheet. A text that it would take for a formula gets an apostrophe, which keeps it a text. */
export function toCSV({ columns, rows }) {
  const cell = value => {
    if (value === null || value === undefined) return "";
    const isNumber = typeof value === "number" || value instanceof Exact;
    let text = value instanceof Entity ? notation(value.properties) : plain(value);
    if (!isNumber && /^[=+\-@\t\r]/.test(text)) text = `'${text}`;
    return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
  };
  return [columns, ...rows].map(row => row.map(cell).join(",")).join("\r\n") + "\r\n";
}
