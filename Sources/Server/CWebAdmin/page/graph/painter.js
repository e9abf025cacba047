// Draws a scene onto a canvas.
import { captionOf, colourOf } from "./looks.js";
import { course } from "./scene.js";

const font = 'system-ui, -apple-system, "Segoe UI", Roboto, "Noto Sans", "DejaVu Sans", sans-serif';

/** The radius of a node. Seen from afar nodes are drawn larger than they are, or one would not see their colours. */
export function radiusOf(node, { scale }) {
  const own = node.count
    ? 16 + Math.min(34, Math.log2(node.count) * 3)
    : 11 + Math.min(11, Math.sqrt(node.links.length) * 1.9);
  return own * Math.min(2.6, Math.max(1, scale ** -0.6));
}

/** The page's colours as the canvas needs them. They depend on whether it is dark. */
function readColours(canvas) {
  const style = getComputedStyle(canvas);
  return {
    ink: style.color,
    paper: style.backgroundColor,
    line: style.borderTopColor,
    soft: style.columnRuleColor,
    accent: style.outlineColor,
  };
}

/**
 * @param {object} view `{ x, y, scale }`: what is in the middle, and how large
 * @param {object} marks `{ selected, hovered, target }`, elements or null; `from` and `to`, the ends of a line that somebody draws
 */
export function paint(canvas, scene, view, marks, { width, height, density = devicePixelRatio } = {}) {
  width ??= canvas.clientWidth;
  height ??= canvas.clientHeight;
  if (canvas.width !== Math.round(width * density) || canvas.height !== Math.round(height * density)) {
    canvas.width = Math.round(width * density);
    canvas.height = Math.round(height * density);
  }
  const context = canvas.getContext("2d");
  const colours = readColours(canvas);
  context.setTransform(density, 0, 0, density, 0, 0);
  context.fillStyle = colours.paper;
  context.fillRect(0, 0, width, height);
  context.translate(width / 2, height / 2);
  context.scale(view.scale, view.scale);
  context.translate(-view.x, -view.y);
  context.lineJoin = "round";

  const focus = marks.hovered ?? marks.selected;
  const isNear = nearness(focus);
  const areTypesWritten = view.scale > 0.55 && scene.links.size <= 400;
  for (const link of scene.links.values()) {
    const isBright = focus && isNear(link);
    context.globalAlpha = !focus || isBright ? 1 : 0.25;
    line(
      context,
      view,
      link,
      link === marks.selected || link === marks.hovered ? colours.accent : isBright ? colours.soft : colours.line,
      isBright,
    );
  }
  for (const link of scene.links.values()) {
    const isBright = focus && isNear(link);
    if (!(isBright && view.scale > 0.3) && !(areTypesWritten && !focus)) continue;
    context.globalAlpha = 1;
    type(context, view, link, colours, isBright);
  }
  if (marks.from && marks.to) draft(context, marks, colours);
  for (const node of scene.nodes.values()) {
    context.globalAlpha = !focus || isNear(node) ? 1 : 0.3;
    circle(context, view, node, node === marks.selected || node === marks.target, colours);
  }
  captions(context, scene, view, focus, isNear, colours);
  context.globalAlpha = 1;
}

/** Tells what belongs to an element: it, its relationships, and the nodes at their ends. */
function nearness(focus) {
  if (!focus) return () => true;
  const near = new Set([focus]);
  for (const link of focus.links ?? [focus]) near.add(link).add(link.source).add(link.target);
  return element => near.has(element);
}

function line(context, view, link, colour, isBright) {
  const { source, target } = link;
  context.strokeStyle = context.fillStyle = colour;
  context.lineWidth =
    (link.count ? 1 + Math.min(6, Math.log10(link.count) * 1.5) : isBright ? 1.6 : 1.2) / Math.min(1, view.scale);
  context.beginPath();
  if (source === target) {
    const radius = radiusOf(source, view);
    context.arc(source.x, source.y - radius - 9, 13 + Math.abs(link.bend) / 8, 0, 2 * Math.PI);
    context.stroke();
    return;
  }
  const { control } = course(link);
  const end = edge(target, control, radiusOf(target, view) + 2);
  context.moveTo(source.x, source.y);
  context.quadraticCurveTo(control.x, control.y, end.x, end.y);
  context.stroke();
  // Below a node its caption would hide the tip.
  const isFromBelow = control.y - target.y > Math.max(50, Math.abs(control.x - target.x) / 2);
  arrow(context, isFromBelow ? edge(target, control, radiusOf(target, view) + 28) : end, control);
}

/** The point of a node's edge towards another point. */
function edge(node, { x, y }, radius) {
  const length = Math.hypot(x - node.x, y - node.y) || 1;
  return { x: node.x + ((x - node.x) / length) * radius, y: node.y + ((y - node.y) / length) * radius };
}

function arrow(context, end, from) {
  const angle = Math.atan2(end.y - from.y, end.x - from.x);
  context.beginPath();
  context.moveTo(end.x, end.y);
  for (const side of [-1, 1])
    context.lineTo(end.x - 8 * Math.cos(angle + side * 0.42), end.y - 8 * Math.sin(angle + side * 0.42));
  context.fill();
}

function type(context, view, link, colours, isBright) {
  const { source, target } = link;
  const isLoop = source === target;
  const { middle } = isLoop ? { middle: { x: source.x, y: source.y - radiusOf(source, view) - 28 } } : course(link);
  const length = Math.hypot(target.x - source.x, target.y - source.y);
  const text = link.count ? `${link.type} (${link.count})` : link.type;
  context.font = `10px ${font}`;
  if (
    !isLoop &&
    !isBright &&
    context.measureText(text).width > length - radiusOf(source, view) - radiusOf(target, view) - 8
  )
    return;
  let angle = isLoop ? 0 : Math.atan2(target.y - source.y, target.x - source.x);
  // Nobody reads upside down.
  if (Math.abs(angle) > Math.PI / 2) angle += Math.PI;
  context.save();
  context.translate(middle.x, middle.y);
  context.rotate(angle);
  written(context, text, 0, 0, colours, 0.8);
  context.restore();
}

function circle(context, view, node, isMarked, colours) {
  const radius = radiusOf(node, view);
  context.fillStyle = colourOf(node.labels[0]);
  context.beginPath();
  context.arc(node.x, node.y, radius, 0, 2 * Math.PI);
  context.fill();
  context.lineWidth = 1.5;
  context.strokeStyle = colours.paper;
  context.stroke();
  if (!isMarked) return;
  context.lineWidth = 3;
  context.strokeStyle = colours.accent;
  context.beginPath();
  context.arc(node.x, node.y, radius + 3.5, 0, 2 * Math.PI);
  context.stroke();
}

/** More names than this are no help. */
const captionMaximum = 150;

/** Names below the nodes, those with the most relationships first. A name that would lie on another one is left out. */
function captions(context, scene, view, focus, isNear, colours) {
  const size = Math.max(12, 9.5 / view.scale);
  const nodes = [...scene.nodes.values()].sort((a, b) => b.links.length - a.links.length);
  if (focus) nodes.sort((a, b) => isNear(b) - isNear(a));
  const taken = new Map();
  let count = 0;
  context.font = `${size}px ${font}`;
  for (const node of nodes) {
    if (count === captionMaximum) return;
    const text = captionOf(node);
    const width = text.length * size * 0.55;
    const y = node.y + radiusOf(node, view) + size * 0.85;
    const isFree = reserve(taken, node.x - width / 2, y - size / 2, width, size, size);
    if (!isFree && node !== focus) continue;
    context.globalAlpha = !focus || isNear(node) ? 1 : 0.3;
    written(context, text, node.x, y, colours, 1);
    count += 1;
  }
}

/** Takes a rectangle, in cells of about a letter's height, unless some of it is taken. */
function reserve(taken, x, y, width, height, cell) {
  const rows = [Math.floor(y / cell), Math.floor((y + height) / cell)];
  const columns = [Math.floor(x / cell), Math.floor((x + width) / cell)];
  for (let row = rows[0]; row <= rows[1]; row += 1) {
    for (const [from, to] of taken.get(row) ?? []) if (from <= columns[1] && to >= columns[0]) return false;
  }
  for (let row = rows[0]; row <= rows[1]; row += 1) taken.set(row, [...(taken.get(row) ?? []), columns]);
  return true;
}

function written(context, text, x, y, colours, alpha) {
  context.textAlign = "center";
  context.textBaseline = "middle";
  context.lineWidth = 3.5;
  context.strokeStyle = colours.paper;
  context.strokeText(text, x, y);
  context.fillStyle = colours.ink;
  const before = context.globalAlpha;
  context.globalAlpha = before * alpha;
  context.fillText(text, x, y);
  context.globalAlpha = before;
}

function draft(context, { from, to }, colours) {
  context.strokeStyle = context.fillStyle = colours.accent;
  context.lineWidth = 2;
  context.setLineDash([6, 4]);
  context.beginPath();
  context.moveTo(from.x, from.y);
  context.lineTo(to.x, to.y);
  context.stroke();
  context.setLineDash([]);
  arrow(context, to, from);
}
