// Finds places for nodes, with d3-force: all repel each other, links pull, and no node may lie on another one.
//
// Repulsion spreads nodes evenly, and gravity holds them together. Gravity is weaker along the longer side of the picture, so
// the graph takes the picture's shape. Many nodes are packed more densely than few, to keep their captions large.
import { forceCollide, forceLink, forceManyBody, forceSimulation, forceX, forceY } from "../libraries/d3-force.js";
import { radiusOf } from "./looks.js";

/** The least distance between the edges of two nodes. */
const gap = 10;
const repulsion = 420;
/** Up to so many nodes have room for what is written on their links. */
const roomyNodeCount = 14;
const linkLength = { dense: 22, roomy: 110 };
const gravity = { dense: 0.15, roomy: 0.02 };
/** How much nodes move is their heat. They lose this share of it in each step, and rest when it is below `restingHeat`. */
const cooling = 0.025;
const restingHeat = 0.002;
/** Above this heat nodes may pass through each other, so that they are not caught on the way to their neighbours. */
const fluidHeat = 0.25;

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
   * @param {number} aspect the picture's width divided by its height
   */
  renew(aspect) {
    const nodes = [...this.#scene.nodes.values()];
    const links = [...this.#scene.links.values()].filter(({ source, target }) => source !== target);
    const roominess = Math.min(1, roomyNodeCount / nodes.length);
    const blend = ({ dense, roomy }) => dense + (roomy - dense) * roominess;
    const length = ({ source, target }) => radiusOf(source) + radiusOf(target) + blend(linkLength);
    this.#simulation
      .force("links", null)
      .nodes(nodes)
      .force("links", forceLink(links).distance(length))
      .force("repulsion", forceManyBody().strength(-repulsion))
      .force("x", forceX().strength(blend(gravity) / Math.sqrt(aspect)))
      .force("y", forceY().strength(blend(gravity) * Math.sqrt(aspect)));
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
