// Draws many elements as few: a circle for each label, a line for each type between two of them.

/** More than this are drawn as groups, until somebody wants to see them all. */
export const elementMaximum = 2000;

/** @returns `{ nodes, relationships }` as a scene takes them, each with its `count` */
export function grouped(nodes, relationships) {
  const groups = new Map();
  const groupOf = new Map();
  for (const { id, labels } of nodes) {
    const key = `group ${labels.join(":")}`;
    const group = groups.get(key) ?? { id: key, labels, properties: {}, isGroup: true, count: 0 };
    group.count += 1;
    groups.set(key, group);
    groupOf.set(id, key);
  }
  const lines = new Map();
  for (const { type, startNode, endNode } of relationships) {
    const [from, to] = [groupOf.get(startNode), groupOf.get(endNode)];
    if (!from || !to) continue;
    const key = `${type} ${from} ${to}`;
    const line = lines.get(key) ?? { id: key, type, properties: {}, startNode: from, endNode: to, count: 0 };
    line.count += 1;
    lines.set(key, line);
  }
  return { nodes: [...groups.values()], relationships: [...lines.values()] };
}
