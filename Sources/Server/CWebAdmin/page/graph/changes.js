// The statements that change the graph. People see them before they are run, and they are run as they are seen.
import { labels, map, name } from "../cypher/text.js";

/** The properties of a new entity: `[key, text]`, the value as a literal. */
const withProperties = properties => (properties.length ? ` ${map(properties)}` : "");

export const createNode = (names, properties) => {
  const content = `${labels(names)}${withProperties(properties)}`.trim();
  return `CREATE (n${content.startsWith("{") ? " " : ""}${content})\nRETURN n`;
};

export const createRelationship = (from, to, type, properties) =>
  `MATCH (a), (b)\nWHERE id(a) = ${from} AND id(b) = ${to}\nCREATE (a)-[r:${name(type)}${withProperties(properties)}]->(b)\nRETURN r`;

// A relationship is found through its node: there is no way to its id alone that does not read them all.
const matching = ({ id, source }) =>
  source ? `MATCH (a)-[r]->()\nWHERE id(a) = ${source.id} AND id(r) = ${id}` : `MATCH (n)\nWHERE id(n) = ${id}`;

/**
 * @param {object} change `set`: `[key, text]` for each property; `remove`: keys; `addLabels`, `removeLabels`: names
 * @returns the statement; null when nothing changes
 */
export function update(entity, { set = [], remove = [], addLabels = [], removeLabels = [] }) {
  const variable = entity.source ? "r" : "n";
  const added = set.map(([key, text]) => `${variable}.${name(key)} = ${text}`);
  const removed = remove.map(key => `${variable}.${name(key)}`);
  if (addLabels.length) added.push(variable + labels(addLabels));
  if (removeLabels.length) removed.push(variable + labels(removeLabels));
  if (!added.length && !removed.length) return null;
  const lines = [matching(entity)];
  // First what goes: a property may come back under another name.
  if (removed.length) lines.push(`REMOVE ${removed.join(", ")}`);
  if (added.length) lines.push(`SET ${added.join(", ")}`);
  return `${lines.join("\n")}\nRETURN ${variable}`;
}

export const erase = entity => `${matching(entity)}\n${entity.source ? "DELETE r" : "DETACH DELETE n"}`;
