// Finds places for nodes, with d3-force: all repel each other, links pull, and no node may lie on another one.
//
// Repulsion spreads nodes evenly, and gravity holds them together. A frame in the shape of the picture closes in on them while they
// cool, until they cover a certain share of it. So the graph fills the picture, and its captions are as large as they can be.
import { forceCollide, forceLink, forceManyBody, forceSimulation, forceX, forceY } from "../libraries/d3-force.js";
import { radiusOf } from "./looks.js";

/** The least distance between the edges of two nodes. */
const gap = 10;
const repulsion = 420;
/** Up to so many nodes have room for what is written on their links. */
const roomyNodeCount = 20;
const linkLength = { dense: 22, roomy: 110 };
const gravity = { dense: 0.15, roomy: 0.02 };
/** How much nodes move is their heat. They lose this share of it in each step, and rest when it is below `restingHeat`. */
const cooling = 0.03;
const restingHeat = 0.002;
/** Above this heat nodes may pass through each other, so that they are not caught on the way to their neighbours. */
const fluidHeat = 0.25;
/** The share of the frame that nodes cover. Beyond `captionedNodeCount` captions are lost anyway, and room shows clusters. */
const coverage = { captioned: 0.47, crowded: 0.28 };
const captionedNodeCount = 400;

export class Layout {
  #scene;
  #simulation = forceSimulation().stop().alpha(0).alphaDecay(cooling);
  #collision = forceCollide(node => radiusOf(node) + gap / 2).iterations(3);

  /** @param {import("./scene.js").Scene} scene */
  constructor(scene) {
    this.#scene = scene;
  }

  /**
   * Takes up the nodes and links that the scene has now.
   *
   * @param {{ width: number, height: number }} picture its size; a smaller frame would gain nothing
   */
  renew(picture) {
    const aspect = picture.width / picture.height;
    const nodes = [...this.#scene.nodes.values()];
    const links = [...this.#scene.links.values()].filter(({ source, target }) => source !== target);
    const roominess = Math.min(1, roomyNodeCount / nodes.length);
    const blend = ({ dense, roomy }) => dense + (roomy - dense) * roominess;
    const length = ({ source, target }) => radiusOf(source) + radiusOf(target) + blend(linkLength);
    const covered = nodes.reduce((sum, node) => sum + Math.PI * radiusOf(node) ** 2, 0);
    const share = nodes.length > captionedNodeCount ? coverage.crowded : coverage.captioned;
    const height = Math.max(picture.height, Math.sqrt(covered / share / aspect));
    this.#simulation
      .force("collision", null)
      .force("links", null)
      .nodes(nodes)
      .force("links", forceLink(links).distance(length))
      .force("repulsion", forceManyBody().strength(-repulsion))
      .force("x", forceX().strength(blend(gravity) / aspect))
      .force("y", forceY().strength(blend(gravity) * aspect))
      .force("frame", forceFrame(nodes, height * aspect, height));
  }

  /** @param {number} heat between 0 and 1 */
  warm(heat) {
    this.#simulation.alpha(Math.max(this.#simulation.alpha(), heat));
  }

  get isAtRest() {
    return this.#simulation.alpha() < restingHeat;
  }

  /** @param {number} milliseconds for how long the nodes are moved at most */
  run(milliseconds) {
    const end = performance.now() + milliseconds;
    while (!this.isAtRest && performance.now() < end) {
      const isFluid = this.#simulation.alpha() > fluidHeat;
      this.#simulation.force("collision", isFluid ? null : this.#collision);
      this.#simulation.tick();
    }
  }
}

/** A force that pushes nodes into a rectangle with round corners around the origin. It grows as they cool. */
function forceFrame(nodes, width, height) {
  const squareness = 6;
  const strength = 0.3;
  return heat => {
    for (const node of nodes) {
      const across = node.x / (width / 2 - radiusOf(node));
      const down = node.y / (height / 2 - radiusOf(node));
      // 1 on the frame, more outside.
      const reach = (across ** squareness + down ** squareness) ** (1 / squareness);
      if (reach <= 1) continue;
      const pull = (1 - 1 / reach) * strength * (1 - heat) ** 2;
      node.vx -= node.x * pull;
      node.vy -= node.y * pull;
    }
  };
}
