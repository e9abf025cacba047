// Reads a plan with its times, and says in words what takes long and what would help.
import { name } from "../cypher/text.js";
import { count, duration, number } from "../format.js";

/** Every step with the plans inside it, in the order in which they work. `own` is its time without those. */
export function steps(operators, depth = 0) {
  return operators.flatMap(operator => {
    const inside = (operator.inside ?? []).flat();
    const own = Math.max(0, (operator.timeMicros ?? 0) - inside.reduce((sum, part) => sum + (part.timeMicros ?? 0), 0));
    return [{ ...operator, own, depth }, ...steps(inside, depth + 1)];
  });
}

const scans = { NodeByLabelScan: 1, AllNodesScan: 1 };

/**
 * @returns `{ text, statement }` for each thing to know, the most important first. `statement` is there where one would help
 */
export function advise({ operators }) {
  const all = steps(operators);
  const total = all.reduce((sum, step) => sum + step.own, 0);
  const slowest = all.reduce((a, b) => (b.own > a.own ? b : a), all[0]);
  if (!slowest || (total < 1000 && !all.some(step => scans[step.operator] && step.rows >= 10_000)))
    return [{ text: `This took ${duration(total / 1000)} inside the database: nothing to gain here.` }];
  const share = Math.round((slowest.own / total) * 100);
  const found = [];
  all.forEach((step, index) => {
    const next = all[index + 1];
    if (!scans[step.operator] || !(step.rows >= 500)) return;
    const before = all[index - 1];
    if (
      before &&
      before.depth === step.depth &&
      before.rows > 1 &&
      step.rows >= 2 * before.rows &&
      scans[before.operator]
    ) {
      found.push({
        text: `Two parts of the pattern are not connected: each row of one is combined with each of the other, ${number(step.rows)} in all.`,
      });
    }
    if (next?.operator === "Filter" && next.rows * 10 <= step.rows) found.push(missingIndex(step, next));
  });
  return [...found, { text: `Of ${duration(total / 1000)}, the longest step took ${share} %: ${slowest.operator}.` }];
}

/** What would spare reading many nodes to keep a few. */
function missingIndex(scan, filter) {
  const read = `It reads ${count(scan.rows, "node")} and keeps ${number(filter.rows)}.`;
  const label = labelIn(scan.details);
  if (!label) return { text: `${read} Name a label, as in (n:Person), so that only nodes with it are read.` };
  const key = /(?:^|[\s(])[\p{L}_][\p{L}\p{N}_]*\.([\p{L}_][\p{L}\p{N}_]*) (?:=|<|>|<=|>=|IN|STARTS WITH)\s/u.exec(
    filter.details,
  )?.[1];
  if (!key) return { text: `${read} No index can help with this condition.` };
  return {
    text: `${read} With an index on the property "${key}" it would read only what it keeps.`,
    statement: `CREATE INDEX FOR (n:${name(label)}) ON (n.${name(key)})`,
  };
}

const after = (text, pattern) => pattern.exec(text)?.[1] ?? "";

/** The label or type in `n :Person`, `n:Person` or `(n:Person)`. */
const labelIn = details =>
  after(details, /:\s*(`(?:[^`]|``)+`|[^()[\]{}]+)/)
    .replace(/^`|`$/g, "")
    .replaceAll("``", "`")
    .trim();

/** The index in `n :Person(name) = 'Ada'`, with a space before it; nothing if it is not named so. */
const indexIn = details => after(details, /(:\S+\([^)]*\))/).replace(/^:/, " :");

/** For the operators whose details tell more than the server's description does. */
const sentences = {
  NodeByLabelScan: details => `read every node with the label ${labelIn(details)}`,
  NodeIndexSeek: details => `look into the index${indexIn(details)}`,
  RelationshipIndexSeek: details => `look into the index${indexIn(details)}`,
  RelationshipTypeScan: details => `read every relationship of the type ${labelIn(details)}`,
  "Expand(All)": details => `follow relationships${types(details)}`,
  "Expand(Into)": details => `look for relationships${types(details)} between nodes that are found already`,
  "VarLengthExpand(All)": details => `follow paths of relationships${types(details)}`,
  "VarLengthExpand(Into)": details => `look for paths${types(details)} between nodes that are found already`,
};

const types = details => {
  const found = /\[[^\]:]*:([^\]*{]+)/.exec(details)?.[1].trim();
  return found ? ` of the type ${found.replaceAll("|", " or ")}` : "";
};

/** What a step does, in words: the page's own, or else the server's, if it has any. */
export const meaning = ({ operator, details, description }) => sentences[operator]?.(details) ?? description;
