// A node's name, broken into lines that fit into its circle. So no caption lies on another one, or on another node.
import { nameOf, radiusOf } from "./looks.js";

export const font = 'system-ui, -apple-system, "Segoe UI", Roboto, "Noto Sans", "DejaVu Sans", sans-serif';
export const lineHeight = 1.12;

/** The size of the letters, as a share of the radius: the largest at which the whole name fits is taken. */
const sizeShares = [0.42, 0.37, 0.32, 0.28];
/** Smaller letters than these, in pixels on the screen, cannot be read. */
export const readableSize = 8;
/** While somebody zooms, a caption is fitted anew only in such steps. */
const sizeStep = 0.5;
const lineCountMaximum = 3;
/** A name of which fewer letters fit is left out. */
const letterCountMinimum = 3;
/** In a smaller circle, measured in letters' sizes, too little of a cut name would be left. */
const cutRadiusMinimum = 1.7;
/** More letters than these fit into no circle. */
const letterCountMaximum = 80;

const ruler = document.createElement("canvas").getContext("2d");
const rulerSize = 100;
ruler.font = `${rulerSize}px ${font}`;

/** @typedef {{ lines: string[], size: number }} Caption */

/** @type {WeakMap<object, { key: string, caption: Caption }>} */
const known = new WeakMap();

/**
 * @param {object} node
 * @param {number} scale pixels on the screen for each unit of the scene
 * @returns {Caption} without lines, if the node is too small for readable letters
 */
export function captionOf(node, scale) {
  const name = nameOf(node).slice(0, letterCountMaximum);
  const radius = radiusOf(node);
  const leastSize = Math.ceil(readableSize / scale / sizeStep) * sizeStep;
  const key = `${radius} ${leastSize} ${name}`;
  if (known.get(node)?.key !== key) known.set(node, { key, caption: fitted(name, radius, leastSize) });
  return known.get(node).caption;
}

/** @returns {Caption} */
function fitted(name, radius, leastSize) {
  // A line may end at a space, or after a hyphen.
  const words = name.trim().split(/(?<=[\s-])(?=\S)/);
  const sizes = sizeShares.map(share => Math.max(share * radius, leastSize));
  for (const size of sizes) {
    for (let lineCount = 1; lineCount <= lineCountMaximum; lineCount += 1) {
      const { lines, isWhole } = broken(words, lineWidths(radius / size, lineCount));
      if (isWhole) return { lines, size };
    }
  }
  const size = sizes.at(-1);
  if (radius < cutRadiusMinimum * size) return { lines: [], size };
  const attempts = [2, 1].map(lineCount => broken(words, lineWidths(radius / size, lineCount)).lines);
  const lines = attempts.find(attempt => attempt[0].length > letterCountMinimum) ?? [];
  return { lines, size };
}

/** How wide each of so many lines may be in a circle. All lengths are multiples of the letters' size. */
function lineWidths(radius, lineCount) {
  const halfLetterHeight = 0.35;
  const margin = 0.2;
  return Array.from({ length: lineCount }, (_, index) => {
    const distance = Math.abs(index - (lineCount - 1) / 2) * lineHeight + halfLetterHeight;
    return 2 * Math.sqrt(Math.max(0, radius ** 2 - distance ** 2)) - margin;
  });
}

/** Fills lines of these widths with words. A line that is too long is cut. */
function broken(words, widths) {
  const rest = [...words];
  const lines = [];
  let isWhole = true;
  for (const [index, width] of widths.entries()) {
    if (!rest.length) break;
    const isLast = index === widths.length - 1;
    let line = rest.shift();
    while (rest.length && (isLast || widthOf(line + rest[0]) <= width)) line += rest.shift();
    isWhole &&= widthOf(line) <= width;
    lines.push(cut(line.trim(), width));
  }
  return { lines, isWhole };
}

function cut(text, width) {
  if (widthOf(text) <= width) return text;
  const letters = [...text];
  const shortened = () => `${letters.join("").trim()}…`;
  while (letters.length && widthOf(shortened()) > width) letters.pop();
  return shortened();
}

const widthOf = text => ruler.measureText(text.trim()).width / rulerSize;
