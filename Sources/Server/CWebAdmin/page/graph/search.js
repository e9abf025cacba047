// Finds nodes by any text that they hold.
import { labels as written, name } from "../cypher/text.js";
import { cypher } from "../server.js";

const limit = 25;
const timeMaximum = 4000;

/**
 * Looks into indexes first, whose hits are whole values, then at every node until enough are found.
 *
 * @returns `{ nodes, best, isComplete }`: `nodes` has the best hits first, `best` is there when one is better than all others, and
 *   `isComplete` is false when the graph was too large to be read in a few seconds
 */
export async function findNodes(text, signal) {
  const nodes = new Map();
  const options = { parameters: { text }, signal, limit: timeMaximum };
  const { rows } = await cypher("SHOW INDEXES YIELD state, type, entityType, labelsOrTypes, properties", { signal });
  const seeks = rows
    .filter(
      ([state, type, entity, labels, keys]) =>
        state === "ONLINE" && type === "RANGE" && entity === "NODE" && labels.length === 1 && keys.length === 1,
    )
    .map(([, , , [label], [key]]) => `MATCH (n:${name(label)}) WHERE n.${name(key)} = $text RETURN n LIMIT ${limit}`);
  for (const seek of seeks) for (const node of (await cypher(seek, options)).nodes.values()) nodes.set(node.id, node);

  let isComplete = true;
  if (nodes.size < limit) {
    try {
      const found = await cypher(
        `MATCH (n) WHERE any(key IN keys(n) WHERE toLower(toStringOrNull(n[key])) CONTAINS toLower($text)) RETURN n LIMIT ${limit}`,
        options,
      );
      for (const node of found.nodes.values()) nodes.set(node.id, node);
    } catch (problem) {
      if (problem.code !== "Neo.ClientError.Transaction.TransactionTimedOut") throw problem;
      isComplete = false;
    }
  }
  const graded = [...nodes.values()]
    .map(node => ({ node, grade: gradeOf(node, text.toLowerCase()) }))
    .sort((a, b) => b.grade - a.grade);
  const best = graded.filter(({ grade }) => grade === graded[0].grade && grade > 0);
  // Who looks for Ada does not mean Faraday, unless there is nobody else.
  const meant = graded.filter(({ grade }) => grade > 0 || graded[0].grade === 0);
  return { nodes: meant.map(({ node }) => node), best: best.length === 1 ? best[0].node : null, isComplete };
}

/** 3: a value is the text, 2: it begins with it, 1: a word in it does, 0: the text is within a word. */
function gradeOf({ properties }, text) {
  return Math.max(
    ...Object.values(properties).map(value => {
      const whole = String(value).toLowerCase();
      if (whole === text) return 3;
      if (whole.startsWith(text)) return 2;
      return whole.split(/[^\p{L}\p{N}]+/u).some(word => word.startsWith(text)) ? 1 : 0;
    }),
  );
}

/** The neighbours of some nodes, and the relationships between them. */
export const neighbours = (ids, { type, direction = "", most = 300 } = {}) =>
  cypher(
    `MATCH (n)${direction === "in" ? "<" : ""}-[r${type ? `:${name(type)}` : ""}]-${direction === "out" ? ">" : ""}(other) WHERE id(n) IN $ids RETURN r, other LIMIT ${most}`,
    { parameters: { ids: ids.map(Number) } },
  );

/** The relationships among nodes that are in the picture already. */
export const relationshipsAmong = ids =>
  cypher("MATCH (a)-[r]->(b) WHERE id(a) IN $ids AND id(b) IN $ids RETURN r LIMIT 2000", {
    parameters: { ids: ids.map(Number) },
    limit: timeMaximum,
  });

/**
 * Some nodes with the relationships among them, and the neighbours of one of them.
 *
 * @param {{ id: string }[]} found
 * @param {{ id: string } | null} centre
 * @returns {Promise<{ nodes: Map<string, object>, relationships: Map<string, object> }>}
 */
export async function surroundings(found, centre) {
  const among = await relationshipsAmong(found.map(({ id }) => id));
  const around = centre ? await neighbours([centre.id], { most: 60 }) : among;
  return {
    nodes: new Map([...found.map(node => [node.id, node]), ...around.nodes]),
    relationships: new Map([...among.relationships, ...around.relationships]),
  };
}

/**
 * The statement that shows some nodes with these labels.
 *
 * @param {string[]} labels
 */
export const someNodes = labels => `MATCH (n${written(labels)}) RETURN n LIMIT 50`;
