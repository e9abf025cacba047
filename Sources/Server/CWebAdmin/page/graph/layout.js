// Finds places for nodes: all repel each other, links pull, and everything drifts to the middle.
//
// Distant nodes count as one, at their centre of mass (Barnes and Hut), so that thousands take milliseconds.

const repulsion = 900;
const drift = 0.05;
// Few nodes have room for what is written on their links.
const linkLength = nodeCount => 80 + 90 / Math.max(1, nodeCount / 12);
// A square of nodes counts as one when it is seen under less than this angle.
const angle = 0.9;
const depthMaximum = 24;

export class Layout {
  /** How much nodes still move; they rest when it is below ``rest``. */
  heat = 0;
  static rest = 0.006;

  constructor(scene) {
    this.scene = scene;
  }

  warm(heat = 1) {
    this.heat = Math.max(this.heat, heat);
  }

  get isAtRest() {
    return this.heat < Layout.rest;
  }

  /** Moves the nodes for at most so many milliseconds. */
  run(milliseconds) {
    const end = performance.now() + milliseconds;
    while (!this.isAtRest && performance.now() < end) this.step();
  }

  step() {
    this.heat *= 0.965;
    const nodes = [...this.scene.nodes.values()];
    if (!nodes.length) return;
    this.#pull();
    this.#repel(nodes);
    for (const node of nodes) {
      node.vx = (node.vx - node.x * drift * this.heat) * 0.6;
      node.vy = (node.vy - node.y * drift * this.heat) * 0.6;
      if (node.held) continue;
      node.x += node.vx;
      node.y += node.vy;
    }
  }

  #pull() {
    const wanted = linkLength(this.scene.nodes.size);
    for (const { source, target } of this.scene.links.values()) {
      if (source === target) continue;
      const [dx, dy] = [target.x + target.vx - source.x - source.vx, target.y + target.vy - source.y - source.vy];
      const length = Math.hypot(dx, dy) || 1;
      // A node with many links is pulled less by each, and moves less than one with few.
      const strength = this.heat / Math.min(source.links.length, target.links.length);
      const pull = ((length - wanted) / length) * strength;
      const share = source.links.length / (source.links.length + target.links.length);
      target.vx -= dx * pull * share;
      target.vy -= dy * pull * share;
      source.vx += dx * pull * (1 - share);
      source.vy += dy * pull * (1 - share);
    }
  }

  #repel(nodes) {
    const tree = new Tree(nodes);
    for (const node of nodes) tree.push(node, repulsion * this.heat);
  }
}

/** Squares in squares. Each knows how many nodes it holds and where their centre is. */
class Tree {
  constructor(nodes) {
    let [left, top, right, bottom] = [Infinity, Infinity, -Infinity, -Infinity];
    for (const { x, y } of nodes) {
      left = Math.min(left, x);
      right = Math.max(right, x);
      top = Math.min(top, y);
      bottom = Math.max(bottom, y);
    }
    this.root = {
      x: left,
      y: top,
      size: Math.max(right - left, bottom - top, 1),
      mass: 0,
      sumX: 0,
      sumY: 0,
      parts: null,
      node: null,
    };
    for (const node of nodes) this.#insert(node);
  }

  #insert(node) {
    let square = this.root;
    for (let depth = 0; ; depth += 1) {
      const resident = square.node;
      square.mass += 1;
      square.sumX += node.x;
      square.sumY += node.y;
      if (square.mass === 1) {
        square.node = node;
        return;
      }
      if (depth === depthMaximum) return;
      if (resident) {
        // The one that was alone here goes down a level first.
        square.node = null;
        const part = this.#part(square, resident);
        part.mass = 1;
        part.sumX = resident.x;
        part.sumY = resident.y;
        part.node = resident;
      }
      square = this.#part(square, node);
    }
  }

  #part(square, { x, y }) {
    const size = square.size / 2;
    const index = (x >= square.x + size ? 1 : 0) + (y >= square.y + size ? 2 : 0);
    square.parts ??= [null, null, null, null];
    square.parts[index] ??= {
      x: square.x + (index & 1) * size,
      y: square.y + (index >> 1) * size,
      size,
      mass: 0,
      sumX: 0,
      sumY: 0,
      parts: null,
      node: null,
    };
    return square.parts[index];
  }

  /** Changes the speed of a node as all others repel it. */
  push(node, strength) {
    const open = [this.root];
    while (open.length) {
      const square = open.pop();
      if (!square || !square.mass || square.node === node) continue;
      let dx = node.x - square.sumX / square.mass;
      let dy = node.y - square.sumY / square.mass;
      let distance = dx * dx + dy * dy;
      if (square.parts && square.size * square.size > angle * angle * distance) {
        open.push(...square.parts);
        continue;
      }
      if (distance < 1) {
        // Two at one place leave it in directions that follow from their ids.
        dx = Number(node.id) % 2 ? 1 : -1;
        dy = 0.5;
        distance = 1.25;
      }
      const push = (strength * square.mass) / Math.max(distance, 60);
      node.vx += dx * push;
      node.vy += dy * push;
    }
  }
}
