// Draws a scene onto a canvas.
import { shortened } from "../format.js";
import { captionOf, font, lineHeight, readableSize } from "./captions.js";
import { captionColour, fillOf, nameOf, radiusOf } from "./looks.js";
import { course, loopOf } from "./scene.js";

/** How much is seen of what does not belong to the element in focus. */
const faintness = 0.3;
const typeSize = 11;
/** A node whose middle is further than this beyond the canvas's edge is not seen. */
const viewMargin = 70;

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
  context.textAlign = "center";
  context.textBaseline = "middle";

  const focus = marks.hovered ?? marks.selected;
  const isNear = nearness(focus);
  for (const link of scene.links.values()) {
    const isBright = focus && isNear(link);
    const isMarked = link === marks.selected || link === marks.hovered;
    context.globalAlpha = isNear(link) ? 1 : faintness;
    line(context, view, link, isMarked ? colours.accent : isBright ? colours.soft : colours.line, isBright);
  }
  context.globalAlpha = 1;
  const isInView = ({ x, y }) =>
    Math.abs(x - view.x) < width / 2 / view.scale + viewMargin &&
    Math.abs(y - view.y) < height / 2 / view.scale + viewMargin;
  const nodes = [...scene.nodes.values()].filter(isInView);
  const areTypesReadable = view.scale * typeSize >= readableSize;
  for (const link of scene.links.values()) {
    if (areTypesReadable && isNear(link) && isInView(course(link).middle)) type(context, link, nodes, colours);
  }
  if (marks.from && marks.to) draft(context, marks, colours);
  for (const node of nodes) {
    circle(context, node, isNear(node), colours);
    if (node === marks.selected || node === marks.target) ring(context, view, node, colours);
    caption(context, view, node, isNear(node) ? captionColour : colours.soft);
  }
  if (!focus) landmarks(context, view, nodes, colours);
  if (marks.hovered)
    nameplate(context, view, marks.hovered, { size: 13, length: 60, colour: colours.paper, ground: colours.ink });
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
    (link.count ? 1 + Math.min(6, Math.log10(link.count) * 1.5) : isBright ? 1.6 : 1.1) /
    Math.sqrt(Math.min(1, view.scale));
  context.beginPath();
  if (source === target) {
    const loop = loopOf(link);
    context.arc(loop.x, loop.y, loop.radius, 0, 2 * Math.PI);
    context.stroke();
    return;
  }
  const { control } = course(link);
  const end = edge(target, control, radiusOf(target) + 2);
  context.moveTo(source.x, source.y);
  context.quadraticCurveTo(control.x, control.y, end.x, end.y);
  context.stroke();
  arrow(context, end, control);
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

/** Writes a link's type along it, if it is long enough and no node lies there. */
function type(context, link, nodes, colours) {
  const { source, target } = link;
  const text = link.count ? `${link.type} (${link.count})` : link.type;
  context.font = `${typeSize}px ${font}`;
  if (source === target) {
    const loop = loopOf(link);
    return written(context, text, loop.x, loop.y - loop.radius, colours);
  }
  const arrowRoom = 14;
  const room = Math.hypot(target.x - source.x, target.y - source.y) - radiusOf(source) - radiusOf(target) - arrowRoom;
  const { width } = context.measureText(text);
  const { middle } = course(link);
  const hides = node =>
    node !== source && node !== target && Math.hypot(node.x - middle.x, node.y - middle.y) < radiusOf(node) + width / 2;
  if (width > room || nodes.some(hides)) return;
  const direction = Math.atan2(target.y - source.y, target.x - source.x);
  const isUpsideDown = Math.abs(direction) > Math.PI / 2;
  context.save();
  context.translate(middle.x, middle.y);
  context.rotate(direction);
  // To the middle between the edges of the two nodes.
  context.translate((radiusOf(source) - radiusOf(target)) / 2, 0);
  if (isUpsideDown) context.rotate(Math.PI);
  written(context, text, 0, 0, colours);
  context.restore();
}

function circle(context, node, isBright, colours) {
  context.beginPath();
  context.arc(node.x, node.y, radiusOf(node), 0, 2 * Math.PI);
  // Links do not shine through a faint node.
  context.fillStyle = colours.paper;
  if (!isBright) context.fill();
  context.globalAlpha = isBright ? 1 : faintness;
  context.fillStyle = fillOf(node);
  context.fill();
  context.globalAlpha = 1;
}

function ring(context, view, node, colours) {
  context.lineWidth = 2.5 / view.scale;
  context.strokeStyle = colours.accent;
  context.beginPath();
  context.arc(node.x, node.y, radiusOf(node) + context.lineWidth, 0, 2 * Math.PI);
  context.stroke();
}

function caption(context, view, node, colour) {
  const { lines, size } = captionOf(node, view.scale);
  if (!lines.length) return;
  context.font = `${size}px ${font}`;
  context.fillStyle = colour;
  for (const [index, text] of lines.entries()) {
    context.fillText(text, node.x, node.y + (index - (lines.length - 1) / 2) * size * lineHeight);
  }
}

/** Where nodes are too small for captions, those with the most links are named, as far apart as the names need. */
function landmarks(context, view, nodes, colours) {
  const most = 12;
  const linkCountMinimum = 5;
  const apart = { x: 170 / view.scale, y: 60 / view.scale };
  const hasCaption = node => captionOf(node, view.scale).lines.length > 0;
  if (nodes.filter(hasCaption).length > nodes.length / 2) return;
  const hubs = nodes.filter(node => node.links.length >= linkCountMinimum && !hasCaption(node));
  const named = [];
  for (const node of hubs.sort((a, b) => b.links.length - a.links.length)) {
    if (named.length === most) break;
    if (named.some(({ x, y }) => Math.abs(x - node.x) < apart.x && Math.abs(y - node.y) < apart.y)) continue;
    named.push(node);
    nameplate(context, view, node, { size: 10, length: 24, colour: colours.ink, ground: colours.paper });
  }
}

/** The name of a node or a link on a plate below it, as large at any scale. `length` is the most letters. */
function nameplate(context, view, element, { size, length, colour, ground }) {
  const isNode = Boolean(element.links);
  const place = isNode ? { x: element.x, y: element.y + radiusOf(element) } : course(element).middle;
  const text = shortened(isNode ? nameOf(element) : element.type, length);
  const box = { top: 3, height: 1.6 * size, padding: size / 2, corner: 4 };
  context.save();
  context.translate(place.x, place.y);
  context.scale(1 / view.scale, 1 / view.scale);
  context.font = `${size}px ${font}`;
  const width = context.measureText(text).width + 2 * box.padding;
  context.fillStyle = ground;
  context.beginPath();
  context.roundRect(-width / 2, box.top, width, box.height, box.corner);
  context.fill();
  context.fillStyle = colour;
  context.fillText(text, 0, box.top + box.height / 2);
  context.restore();
}

/** A text that hides the line below it. */
function written(context, text, x, y, colours) {
  context.lineWidth = 5;
  context.strokeStyle = colours.paper;
  context.strokeText(text, x, y);
  context.fillStyle = colours.soft;
  context.fillText(text, x, y);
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
