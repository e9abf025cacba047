// Saves what is shown as a file.
import { Exact, notation, plain } from "../format.js";
import { Entity } from "../server.js";
import { captionOf, colourOf } from "./looks.js";
import { paint, radiusOf } from "./painter.js";
import { course } from "./scene.js";

export function save(name, type, content) {
  const address = URL.createObjectURL(content instanceof Blob ? content : new Blob([content], { type }));
  const link = Object.assign(document.createElement("a"), { href: address, download: name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(address), 10_000);
}

/** The rectangle around all nodes with their names. */
function frame(scene) {
  const nodes = [...scene.nodes.values()];
  const left = Math.min(...nodes.map(({ x }) => x)) - 90;
  const top = Math.min(...nodes.map(({ y }) => y)) - 50;
  return {
    left,
    top,
    width: Math.max(...nodes.map(({ x }) => x)) + 90 - left,
    height: Math.max(...nodes.map(({ y }) => y)) + 60 - top,
  };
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

export function toSVG(scene) {
  const { left, top, width, height } = frame(scene);
  const round = value => Math.round(value * 10) / 10;
  const text = (x, y, size, content) =>
    `<text x="${round(x)}" y="${round(y)}" font-size="${size}" text-anchor="middle" stroke="#fff" stroke-width="3" paint-order="stroke">${escaped(content)}</text>`;
  const lines = [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="${[left, top, width, height].map(round).join(" ")}" font-family="sans-serif">`,
    '<defs><marker id="arrow" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="7" markerHeight="7" orient="auto"><path d="M0 0L8 4L0 8z" fill="#89939b"/></marker></defs>',
  ];
  for (const link of scene.links.values()) {
    const { source, target } = link;
    const { control, middle } = course(link);
    const length = Math.hypot(target.x - control.x, target.y - control.y) || 1;
    const part = (radiusOf(target, { scale: 1 }) + 2) / length;
    const [x, y] = [target.x + (control.x - target.x) * part, target.y + (control.y - target.y) * part];
    const path =
      source === target
        ? `M${round(source.x - 6)} ${round(source.y - radiusOf(source, { scale: 1 }))}c-22 -34 34 -34 12 0`
        : `M${round(source.x)} ${round(source.y)}Q${round(control.x)} ${round(control.y)} ${round(x)} ${round(y)}`;
    lines.push(`<path d="${path}" fill="none" stroke="#89939b" stroke-width="1.3" marker-end="url(#arrow)"/>`);
    lines.push(
      text(middle.x, source === target ? source.y - radiusOf(source, { scale: 1 }) - 28 : middle.y, 10, link.type),
    );
  }
  for (const node of scene.nodes.values()) {
    lines.push(
      `<circle cx="${round(node.x)}" cy="${round(node.y)}" r="${round(radiusOf(node, { scale: 1 }))}" fill="${escaped(colourOf(node.labels[0]))}"/>`,
    );
    lines.push(text(node.x, node.y + radiusOf(node, { scale: 1 }) + 13, 12, captionOf(node)));
  }
  return `${lines.join("\n")}\n</svg>\n`;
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
