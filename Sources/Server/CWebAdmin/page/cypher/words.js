// The names that the server knows: of the graph's labels, types and keys, and of functions and procedures.
import { ask, commitPath, cypher } from "../server.js";
import { name } from "./text.js";

/** The nodes of so many labels are counted. */
const countedLabelMaximum = 60;
const watchers = new Set();
const lifetime = 30_000;
let names;
let asked = 0;
let telling;

async function namesOf(kind) {
  const { rows } = await cypher(`CALL db.${kind}()`);
  return rows.flat();
}

/** Labels, types and names of properties as they are in the graph, at most half a minute old. */
export function graphNames() {
  if (!names || Date.now() - asked > lifetime) {
    asked = Date.now();
    names = Promise.all(["labels", "relationshipTypes", "propertyKeys"].map(namesOf)).then(
      ([labels, types, keys]) => ({ labels, types, keys }),
      () => {
        asked = 0;
        return { labels: [], types: [], keys: [] };
      },
    );
  }
  return names;
}

/** Forgets them, after a change of the graph. The watchers hear of it once for a run of changes. */
export function forgetNames() {
  const pause = 200;
  asked = 0;
  clearTimeout(telling);
  telling = setTimeout(() => watchers.forEach(watcher => watcher()), pause);
}

/** @param {() => void} watcher called after the page has changed the graph */
export function watchNames(watcher) {
  watchers.add(watcher);
}

/**
 * The number of nodes of each label, which the store knows without reading them.
 *
 * @param {string[]} labels
 * @returns {Promise<Map<string, number>>} without those that could not be counted
 */
export async function labelCounts(labels) {
  const statements = labels
    .slice(0, countedLabelMaximum)
    .map(label => ({ statement: `MATCH (n:${name(label)}) RETURN count(n)` }));
  try {
    const { results } = await ask(commitPath, { method: "POST", body: { statements } });
    return new Map(results.map(({ data }, index) => [labels[index], data[0].row[0]]));
  } catch {
    return new Map();
  }
}

/** @typedef {{ name: string, description: string, mode?: string }} Routine */

let knownRoutines;

/** @returns {Promise<{ functions: Routine[], procedures: Routine[] }>} none while the server does not tell */
export function routines() {
  knownRoutines ??= Promise.all([
    cypher("SHOW FUNCTIONS YIELD name, description"),
    cypher("SHOW PROCEDURES YIELD name, description, mode"),
  ]).then(
    ([functions, procedures]) => ({ functions: distinct(functions), procedures: distinct(procedures) }),
    () => {
      knownRoutines = null;
      return { functions: [], procedures: [] };
    },
  );
  return knownRoutines;
}

/** One routine for each name, those outside a namespace first. */
function distinct({ rows }) {
  const byName = new Map(rows.map(([name, description, mode]) => [name, { name, description, mode }]));
  return [...byName.values()].sort((a, b) => a.name.includes(".") - b.name.includes("."));
}
