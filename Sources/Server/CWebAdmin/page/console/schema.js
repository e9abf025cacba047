// Labels on an ellipse, with an arrow for the relationship types between each two.
import { draw, make } from "../dom.js";
import { colourOf } from "../graph/looks.js";
import { cypher } from "../server.js";

export async function schemaView() {
  const [nodes, relationships] = (await cypher("CALL db.schema.visualization()")).rows[0];
  if (!nodes.length) return make("p", { class: "soft" }, "No node has a label yet.");
  const radius = Math.max(110, nodes.length * 14);
  const places = new Map(
    nodes.map(({ name }, index) => {
      const angle = (2 * Math.PI * index) / nodes.length;
      return [name, { label: name, x: -2 * radius * Math.cos(angle), y: radius * Math.sin(angle) }];
    }),
  );
  const pairs = Map.groupBy(relationships, ({ from, to }) => JSON.stringify([from, to]));
  const [width, height] = [4 * radius + 240, 2 * radius + 150];
  return draw(
    "svg",
    {
      class: "schema",
      width,
      viewBox: `${-width / 2} ${-height / 2 - 15} ${width} ${height}`,
      role: "img",
      "aria-label": "Schema",
    },
    draw(
      "marker",
      { id: "arrowhead", viewBox: "0 0 10 10", refX: 30, refY: 5, markerWidth: 8, markerHeight: 8, orient: "auto" },
      draw("polygon", { points: "0,0 10,5 0,10" }),
    ),
    [...pairs.values()].map(same =>
      arrow(places.get(same[0].from), places.get(same[0].to), same.map(({ type }) => type).join(", ")),
    ),
    [...places.values()].map(({ label, x, y }) => [
      draw("circle", { cx: x, cy: y, r: 15, fill: colourOf(label) }),
      draw("text", { x, y: y + 32 }, label),
    ]),
  );
}

/** It bends to one side, so that the arrow back has room. */
function arrow(from, to, text) {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const middle = bend => ({ x: from.x + dx / 2 + dy * bend, y: from.y + dy / 2 - dx * bend });
  const curve = from === to ? "c-55 -80 55 -80 0 0" : `Q${middle(0.12).x} ${middle(0.12).y} ${to.x} ${to.y}`;
  return [
    draw("path", { d: `M${from.x} ${from.y}${curve}`, "marker-end": "url(#arrowhead)" }),
    draw("text", { class: "mono", ...(from === to ? { x: from.x, y: from.y - 66 } : middle(0.06)) }, text),
  ];
}
