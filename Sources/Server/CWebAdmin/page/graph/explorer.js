// The picture of one result, with the details beside it: people look around from there, and change what they see.
import { outcome } from "../cypher/table.js";
import { button, make, put } from "../dom.js";
import { count, number, shortened } from "../format.js";
import { board } from "./board.js";
import { save, savePNG, toJSON, toSVG } from "./export.js";
import { addRelationship, editEntity, eraseEntity } from "./forms.js";
import { elementMaximum, grouped } from "./groups.js";
import { inspector } from "./inspector.js";
import { nameOf } from "./looks.js";
import { Scene } from "./scene.js";
import { neighbours, relationshipsAmong, someNodes } from "./search.js";

/** Up to so many nodes that come without relationships are drawn with those between them. */
const connectedNodeCountMaximum = 300;

/**
 * @param {object} context
 * @param {HTMLElement} context.said the line that tells what has happened
 * @param {(text: string) => void} context.run runs a statement, as a result of its own
 */
export function explorer({ said, run }) {
  const scene = new Scene();
  const picture = board(scene, { select: entity => side.show(entity), expand, connect, erase });
  const side = inspector(scene, {
    expand,
    connect,
    erase,
    edit,
    visit,
    sample,
    hide,
    select: picture.select,
    redraw: picture.refresh,
    rearrange: picture.arrange,
  });
  const element = make("div", { class: "stage" }, picture.element, side.element);

  // MARK: Looking

  /** @param {{ nodes: object[], relationships: object[] }} graph */
  async function show({ nodes, relationships }) {
    const elementCount = nodes.length + relationships.length;
    if (elementCount > elementMaximum) {
      const drawAll = () => {
        note.remove();
        draw({ nodes, relationships });
      };
      const note = make(
        "span",
        {},
        `${number(elementCount)} elements, drawn as groups. `,
        button("Draw all", drawAll, { class: "link" }),
      );
      said.append(note);
      return draw(grouped(nodes, relationships));
    }
    draw({ nodes, relationships: relationships.length ? relationships : await connections(nodes) });
  }

  async function connections(nodes) {
    if (nodes.length < 2 || nodes.length > connectedNodeCountMaximum || nodes[0].isGroup) return [];
    const among = await relationshipsAmong(nodes.map(({ id }) => id)).catch(() => null);
    return among?.relationships.values() ?? [];
  }

  function draw({ nodes, relationships }) {
    scene.clear();
    scene.add(nodes, relationships);
    picture.select(null);
    picture.arrange({ isNew: true });
  }

  async function expand(node) {
    if (node.isGroup) return sample(node.labels);
    const result = await attempt(neighbours([node.id]));
    if (!result) return;
    const added = scene.add(result.nodes.values(), result.relationships.values(), node);
    const name = shortened(nameOf(node), 40);
    put(
      said,
      added ? `Added ${count(added, "element")} around ${name}` : `All neighbours of ${name} are in the picture`,
    );
    picture.arrange();
    if (picture.selected === node) side.show(node);
  }

  /** Goes to a neighbour, which may not be in the picture yet. */
  function visit(result, id) {
    if (!scene.nodes.has(id)) {
      const relationships = [...result.relationships.values()].filter(
        ({ startNode, endNode }) => startNode === id || endNode === id,
      );
      scene.add([result.nodes.get(id)], relationships, side.shown);
      picture.arrange();
    }
    picture.select(scene.nodes.get(id));
  }

  function sample(labels) {
    run(someNodes(labels));
  }

  function hide(entity) {
    scene.remove(entity);
    picture.select(null);
    picture.arrange();
  }

  /** @param {{ kind: string, id: string }} entity a node that is drawn within a group gets a result of its own */
  function select({ kind, id }) {
    const drawn = (kind === "node" ? scene.nodes : scene.links).get(id);
    if (!drawn && kind === "node") run(`MATCH (n) WHERE id(n) = ${id} RETURN n`);
    else picture.select(drawn ?? null);
  }

  // MARK: Changes

  /** Shows what a change came to. `result` is null when nobody wanted it. */
  function changed(result, near) {
    if (!result) return;
    const added = scene.add(result.nodes.values(), result.relationships.values(), near);
    put(said, outcome(result));
    if (added) picture.arrange({ isNew: scene.nodes.size <= 2 });
    const [relationship] = result.relationships.keys();
    const [node] = result.nodes.keys();
    picture.select(scene.links.get(relationship) ?? scene.nodes.get(node) ?? null);
  }

  async function connect(from, to) {
    changed(await addRelationship(from, to), from);
  }

  async function edit(entity) {
    changed(await attempt(editEntity(entity)));
  }

  async function erase(entity) {
    if ((entity.source ?? entity).isGroup) return;
    const result = await eraseEntity(entity);
    if (!result) return;
    hide(entity);
    put(said, outcome(result));
  }

  async function attempt(work) {
    try {
      return await work;
    } catch (problem) {
      put(said, problem.message);
      return null;
    }
  }

  const exports = {
    "Picture (PNG)": () => savePNG(scene, picture.canvas),
    "Drawing (SVG)": () => save("graph.svg", "image/svg+xml", toSVG(scene)),
    "Nodes and relationships (JSON)": () => save("graph.json", "application/json", toJSON(scene)),
  };

  return { element, show, select, exports };
}
