// The nodes and relationships in the picture.
import { applyLooks, radiusOf } from "./looks.js";

const bendStep = 44;

/**
 * A node is `{ id, labels, properties, x, y, vx, vy, fx, fy, links }`, a link `{ id, type, source, target, properties, bend, turn }`.
 * A node with `fx` and `fy` stays there. One with `isGroup` stands for all nodes of its labels, whose `count` it may know. `bend` is
 * how far a link leaves the straight line, so that links between the same two nodes can be told apart; `turn` counts those.
 */
export class Scene {
  nodes = new Map();
  links = new Map();

  get size() {
    return this.nodes.size + this.links.size;
  }

  clear() {
    this.nodes.clear();
    this.links.clear();
  }

  /**
   * Adds what is not there yet, and renews what is. Relationships without their two nodes are left out.
   *
   * @param {object} [near] the node beside which new ones appear
   * @returns the number of new nodes and relationships
   */
  add(nodes, relationships, near) {
    const before = this.size;
    for (const { id, labels, properties, isGroup, count } of nodes) {
      const known = this.nodes.get(id);
      if (known) Object.assign(known, { labels, properties });
      else
        this.nodes.set(id, {
          id,
          labels,
          properties,
          isGroup,
          count,
          vx: 0,
          vy: 0,
          links: [],
          ...this.#place(near),
        });
    }
    for (const { id, type, properties, startNode, endNode, count } of relationships) {
      const [source, target] = [this.nodes.get(startNode), this.nodes.get(endNode)];
      if (!source || !target) continue;
      const known = this.links.get(id);
      if (known) Object.assign(known, { properties });
      else this.links.set(id, { id, type, properties, source, target, count, bend: 0 });
    }
    this.#arrange();
    return this.size - before;
  }

  /** Takes a node with its relationships out of the picture, or one relationship. */
  remove(element) {
    if (this.links.has(element.id) && element.source) this.links.delete(element.id);
    else {
      this.nodes.delete(element.id);
      for (const link of element.links) this.links.delete(link.id);
    }
    this.#arrange();
  }

  /** New nodes lie on a spiral, so that no two begin at the same place. */
  #place(near) {
    const index = this.nodes.size;
    const angle = index * 2.39996;
    const distance = near ? 110 + (index % 7) * 6 : 45 * Math.sqrt(index + 0.5);
    return { x: (near?.x ?? 0) + distance * Math.cos(angle), y: (near?.y ?? 0) + distance * Math.sin(angle) };
  }

  /** Lets nodes know their links, and bends links that would lie on each other. */
  #arrange() {
    applyLooks(this.nodes.values());
    for (const node of this.nodes.values()) node.links = [];
    const pairs = new Map();
    for (const link of this.links.values()) {
      link.source.links.push(link);
      if (link.target !== link.source) link.target.links.push(link);
      const isForward = link.source.id <= link.target.id;
      const key = isForward ? `${link.source.id} ${link.target.id}` : `${link.target.id} ${link.source.id}`;
      const pair = pairs.get(key) ?? [];
      pair.push([link, isForward ? 1 : -1]);
      pairs.set(key, pair);
    }
    for (const pair of pairs.values()) {
      pair.forEach(([link, direction], index) => {
        link.bend = direction * (index - (pair.length - 1) / 2) * bendStep;
        link.turn = index;
      });
    }
  }
}

/** The point in the middle of a link, and the point towards which it bends. */
export function course({ source, target, bend }) {
  const [dx, dy] = [target.x - source.x, target.y - source.y];
  const length = Math.hypot(dx, dy) || 1;
  const [x, y] = [(source.x + target.x) / 2, (source.y + target.y) / 2];
  const [sideX, sideY] = [-dy / length, dx / length];
  return {
    middle: { x: x + (sideX * bend) / 2, y: y + (sideY * bend) / 2 },
    control: { x: x + sideX * bend, y: y + sideY * bend },
  };
}

/** The circle of a link from a node to itself. It lies above the node, and each further one is larger. */
export function loopOf({ source, turn }) {
  const radius = 17 + 9 * turn;
  const hiddenPart = 8;
  return { x: source.x, y: source.y - radiusOf(source) - radius + hiddenPart, radius };
}

/** The rectangle around all nodes, with room for their loops. */
export function bounds(scene) {
  const box = { left: Infinity, top: Infinity, right: -Infinity, bottom: -Infinity };
  const include = ({ x, y }, radius) => {
    box.left = Math.min(box.left, x - radius);
    box.top = Math.min(box.top, y - radius);
    box.right = Math.max(box.right, x + radius);
    box.bottom = Math.max(box.bottom, y + radius);
  };
  for (const node of scene.nodes.values()) include(node, radiusOf(node));
  for (const link of scene.links.values()) {
    if (link.source === link.target) include(loopOf(link), loopOf(link).radius);
  }
  return { left: box.left, top: box.top, width: box.right - box.left, height: box.bottom - box.top };
}
