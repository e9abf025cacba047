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

/**
 * What `db.schema.visualization()` gives, as groups.
 *
 * @param {{ columns: string[], rows: unknown[][] }} result
 * @returns {{ nodes: object[], relationships: object[] } | null} null for any other result
 */
export function schemaGraph({ columns, rows }) {
  if (columns.join() !== "nodes,relationships" || rows.length !== 1) return null;
  const [[labels, connections]] = rows;
  const allHave = (list, keys) =>
    Array.isArray(list) && list.every(map => keys.every(key => typeof map?.[key] === "string"));
  if (!allHave(labels, ["name"]) || !allHave(connections, ["from", "type", "to"])) return null;
  return {
    nodes: labels.map(({ name }) => ({ id: `group ${name}`, labels: [name], properties: {}, isGroup: true })),
    relationships: connections.map(({ from, type, to }, index) => ({
      id: `line ${index}`,
      type,
      properties: {},
      startNode: `group ${from}`,
      endNode: `group ${to}`,
    })),
  };
}
