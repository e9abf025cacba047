// The picture of the graph: what pointers and keys do with it.
import { iconButton, make } from "../dom.js";
import { Layout } from "./layout.js";
import { nameOf, radiusOf } from "./looks.js";
import { paint } from "./painter.js";
import { bounds, course, loopOf } from "./scene.js";

const isStill = matchMedia("(prefers-reduced-motion: reduce)");
const scales = { smallest: 0.04, largest: 5, largestFit: 1.25 };
/** Pixels that stay free around a picture that is seen whole. */
const margin = 14;
/** For how long nodes are moved between two frames, and before the first one. */
const layoutMilliseconds = { least: 8, most: 150, unseen: 350 };

// One listener for all pictures: one for each would keep removed pictures in memory.
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => {
  for (const canvas of document.querySelectorAll(".board")) canvas.dispatchEvent(new Event("recolour"));
});

/**
 * @param {Scene} scene
 * @param {object} calls `select(element)`, with null for none; `expand(node)`; `connect(from, to)`, where `to` is null when somebody
 *   only pressed the button; `erase(element)`
 */
export function board(scene, calls) {
  const canvas = make("canvas", {
    tabindex: 0,
    role: "application",
    "aria-label": "Graph",
    "aria-description": "Arrow keys go to the next node, Enter shows its neighbours, plus and minus zoom.",
    class: "board",
  });
  const said = make("p", { class: "unseen", role: "status" });
  const expand = iconButton("spread", "Show neighbours (Enter)", () => calls.expand(marks.selected), {
    class: "handle",
  });
  const connect = iconButton("link", "Add a relationship: drag to another node, or click", null, { class: "handle" });
  const element = make(
    "div",
    { class: "picture" },
    canvas,
    expand,
    connect,
    said,
    make(
      "div",
      { class: "zoom" },
      iconButton("plus", "Zoom in", () => zoom(1.4)),
      iconButton("minus", "Zoom out", () => zoom(1 / 1.4)),
      iconButton("fit", "Show all", () => fit()),
    ),
  );
  const layout = new Layout(scene);
  const view = { x: 0, y: 0, scale: 1 };
  const marks = { selected: null, hovered: null, target: null, from: null, to: null };
  let frame = 0;
  let lastLayoutEnd = 0;
  // A new picture stays in view as a whole until somebody moves it.
  let isFollowing = false;

  // MARK: Drawing

  function refresh() {
    frame ||= requestAnimationFrame(turn);
  }

  function turn() {
    frame = 0;
    if (!canvas.clientWidth) return;
    if (!layout.isAtRest) {
      layout.run(layoutTime());
      lastLayoutEnd = performance.now();
      if (isFollowing) fit();
      refresh();
    }
    canvas.setAttribute("aria-busy", !layout.isAtRest);
    paint(canvas, scene, view, marks);
    placeHandles();
  }

  /** Where painting is slow, the layout gets as much time. Otherwise it would take one step a frame for many seconds. */
  function layoutTime() {
    const { least, most, unseen } = layoutMilliseconds;
    if (drag) return least;
    if (isStill.matches) return unseen;
    return Math.min(most, Math.max(least, performance.now() - lastLayoutEnd));
  }

  function placeHandles() {
    const node = marks.selected?.links && !marks.selected.isGroup ? marks.selected : null;
    for (const handle of [expand, connect]) handle.hidden = !node || Boolean(marks.from && handle === expand);
    if (!node) return;
    const { x, y } = onScreen(node);
    const distance = radiusOf(node) * view.scale + 16;
    for (const [handle, side] of [
      [expand, -1],
      [connect, 1],
    ]) {
      handle.style.left = `${x + side * distance * 0.75}px`;
      handle.style.top = `${y - distance * 0.75}px`;
    }
  }

  const onScreen = ({ x, y }) => ({
    x: canvas.clientWidth / 2 + (x - view.x) * view.scale,
    y: canvas.clientHeight / 2 + (y - view.y) * view.scale,
  });

  const inScene = event => {
    const box = canvas.getBoundingClientRect();
    return {
      x: (event.clientX - box.left - box.width / 2) / view.scale + view.x,
      y: (event.clientY - box.top - box.height / 2) / view.scale + view.y,
    };
  };

  // MARK: What is seen

  /** The canvas's size; a likely one while it is not shown. */
  const size = () => ({ width: canvas.clientWidth || 800, height: canvas.clientHeight || 500 });

  /** Shows everything, but not much larger than life. */
  function fit() {
    if (!scene.nodes.size) return;
    const { left, top, width, height } = bounds(scene);
    const room = { width: size().width - 2 * margin, height: size().height - 2 * margin };
    view.x = left + width / 2;
    view.y = top + height / 2;
    view.scale = clamp(Math.min(room.width / width, room.height / height, scales.largestFit));
    refresh();
  }

  function zoom(factor, at = { x: view.x, y: view.y }) {
    isFollowing = false;
    const scale = clamp(view.scale * factor);
    view.x = at.x + ((view.x - at.x) * view.scale) / scale;
    view.y = at.y + ((view.y - at.y) * view.scale) / scale;
    view.scale = scale;
    refresh();
  }

  const clamp = scale => Math.min(scales.largest, Math.max(scales.smallest, scale));

  function select(picked) {
    marks.selected = picked;
    if (picked?.links)
      said.textContent = `${nameOf(picked)}, ${picked.labels.join(", ")}, ${picked.links.length} relationships in the picture`;
    else said.textContent = picked ? `${nameOf(picked.source)} ${picked.type} ${nameOf(picked.target)}` : "";
    calls.select(picked);
    refresh();
  }

  // MARK: Pointers

  /** The node at a point, or else the link; null for none. */
  function at({ x, y }, slack = 4 / view.scale) {
    let found = null;
    for (const node of scene.nodes.values())
      if (Math.hypot(node.x - x, node.y - y) <= radiusOf(node) + slack) found = node;
    if (found) return found;
    let nearest = 7 / view.scale;
    for (const link of scene.links.values()) {
      for (let part = 0; part < 8; part += 1) {
        const distance = distanceToLine({ x, y }, pointOf(link, part / 8), pointOf(link, (part + 1) / 8));
        if (distance < nearest) [found, nearest] = [link, distance];
      }
    }
    return found;
  }

  const pointers = new Map();
  let drag = null;

  canvas.addEventListener("pointerdown", event => {
    if (event.button) return;
    canvas.setPointerCapture(event.pointerId);
    pointers.set(event.pointerId, event);
    const touched = at(inScene(event));
    drag = { touched, start: event, hasMoved: false, distance: spread() };
  });

  canvas.addEventListener("pointermove", event => {
    if (!drag || !pointers.has(event.pointerId)) {
      const hovered = at(inScene(event));
      if (hovered !== marks.hovered) {
        marks.hovered = hovered;
        canvas.style.cursor = hovered ? "pointer" : "";
        refresh();
      }
      return;
    }
    const last = pointers.get(event.pointerId);
    pointers.set(event.pointerId, event);
    drag.hasMoved ||= Math.hypot(event.clientX - drag.start.clientX, event.clientY - drag.start.clientY) > 4;
    if (drag.hasMoved) isFollowing = false;
    if (pointers.size === 2) {
      const distance = spread();
      zoom(distance / (drag.distance || distance));
      drag.distance = distance;
    } else if (drag.hasMoved && drag.touched?.links) {
      const { x, y } = inScene(event);
      Object.assign(drag.touched, { fx: x, fy: y });
      layout.warm(0.12);
      refresh();
    } else if (drag.hasMoved) {
      view.x -= (event.clientX - last.clientX) / view.scale;
      view.y -= (event.clientY - last.clientY) / view.scale;
      refresh();
    }
  });

  /** How far apart two fingers are. */
  function spread() {
    const [a, b] = [...pointers.values()];
    return b ? Math.hypot(a.clientX - b.clientX, a.clientY - b.clientY) : 0;
  }

  function release(event) {
    pointers.delete(event.pointerId);
    if (drag && !drag.hasMoved && event.type === "pointerup") select(drag.touched);
    if (!pointers.size) drag = null;
  }
  canvas.addEventListener("pointerup", release);
  canvas.addEventListener("pointercancel", release);
  canvas.addEventListener("pointerleave", () => {
    marks.hovered = null;
    refresh();
  });
  canvas.addEventListener("dblclick", event => {
    const node = at(inScene(event));
    if (node?.links) calls.expand(node);
  });
  canvas.addEventListener(
    "wheel",
    event => {
      // Otherwise the wheel goes through the results.
      if (!event.ctrlKey && document.activeElement !== canvas) return;
      event.preventDefault();
      zoom(Math.exp(-event.deltaY * (event.ctrlKey ? 0.01 : 0.0015)), inScene(event));
    },
    { passive: false },
  );

  // A line from the selected node to another one: a new relationship.
  connect.addEventListener("pointerdown", event => {
    connect.setPointerCapture(event.pointerId);
    marks.from = marks.selected;
  });
  connect.addEventListener("pointermove", event => {
    if (!marks.from) return;
    marks.to = inScene(event);
    const target = at(marks.to);
    marks.target = target?.links && target !== marks.from ? target : null;
    refresh();
  });
  connect.addEventListener("pointerup", () => {
    const { from, target } = marks;
    Object.assign(marks, { from: null, to: null, target: null });
    refresh();
    if (from) calls.connect(from, target);
  });
  connect.addEventListener("keydown", event => {
    if (event.key === "Enter" || event.key === " ") calls.connect(marks.selected, null);
  });

  // MARK: Keys

  const directions = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

  canvas.addEventListener("keydown", event => {
    const { key } = event;
    const { selected } = marks;
    if (directions[key]) select(next(directions[key]) ?? selected);
    else if (key === "Enter" && selected?.links) calls.expand(selected);
    else if (key === "+" || key === "=") zoom(1.25);
    else if (key === "-") zoom(0.8);
    else if (key === "0") fit();
    else if (key === "Escape") select(null);
    else if (key === "Delete" && selected) calls.erase(selected);
    else return;
    event.preventDefault();
  });

  /** The nearest node in a direction; the one in the middle when none is selected. */
  function next([dx, dy]) {
    const from = marks.selected?.links ? marks.selected : view;
    let [found, best] = [null, Infinity];
    for (const node of scene.nodes.values()) {
      const [x, y] = [node.x - from.x, node.y - from.y];
      const ahead = x * dx + y * dy;
      const cost = from === view ? Math.hypot(x, y) : ahead + 2 * Math.abs(x * dy - y * dx);
      if (node !== from && (from === view || ahead > 1) && cost < best) [found, best] = [node, cost];
    }
    return found;
  }

  new ResizeObserver(() => (isFollowing ? fit() : refresh())).observe(canvas);
  canvas.addEventListener("recolour", refresh);

  return {
    element,
    canvas,
    fit,
    select,
    refresh,
    get selected() {
      return marks.selected;
    },
    /** Lets nodes find their places. The first of them are found before anything is drawn. */
    arrange({ isNew = false } = {}) {
      layout.renew(size());
      layout.warm(isNew ? 1 : 0.3);
      canvas.setAttribute("aria-busy", true);
      isFollowing ||= isNew;
      if (isNew) layout.run(layoutMilliseconds.unseen);
      if (isNew) fit();
      refresh();
    },
  };
}

/** A point of a link, between 0 at its source and 1 at its target. */
function pointOf(link, part) {
  const { source, target } = link;
  if (source === target) {
    const angle = part * 2 * Math.PI;
    const loop = loopOf(link);
    return { x: loop.x + loop.radius * Math.cos(angle), y: loop.y + loop.radius * Math.sin(angle) };
  }
  const { control } = course(link);
  const rest = 1 - part;
  return {
    x: rest * rest * source.x + 2 * rest * part * control.x + part * part * target.x,
    y: rest * rest * source.y + 2 * rest * part * control.y + part * part * target.y,
  };
}

function distanceToLine({ x, y }, from, to) {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const part = Math.min(1, Math.max(0, ((x - from.x) * dx + (y - from.y) * dy) / (dx * dx + dy * dy || 1)));
  return Math.hypot(from.x + part * dx - x, from.y + part * dy - y);
}
