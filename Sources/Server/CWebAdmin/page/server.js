// Requests to the server that the page came from.
import { Exact } from "./format.js";

// The page may lie behind a proxy that puts something before its path.
const root = new URL("..", document.baseURI);

/**
 * The database that the address names, as in `?database=sales`; null for the default one. A page keeps it for its whole life,
 * so the ids in its results never reach another database.
 */
export const database = new URLSearchParams(location.search).get("database") || null;

/** Where its statements go. */
export const commitPath = `db/${encodeURIComponent(database ?? "neo4j")}/tx/commit`;

/** What went wrong, in the server's words. */
export class Refusal extends Error {
  constructor(message, code, status) {
    super(message);
    this.code = code;
    this.status = status;
  }
}

/** JSON as the server means it: numbers that JavaScript would change are kept as they were written. */
function parse(text) {
  if (!/\d{16}|\d\.0\b|\de/i.test(text)) return JSON.parse(text);
  return JSON.parse(text, (key, value, context) => {
    const source = typeof value === "number" ? context?.source : undefined;
    return source === undefined || String(value) === source ? value : new Exact(source);
  });
}

function exactly(key, value) {
  return this[key] instanceof Exact ? JSON.rawJSON(this[key].text) : value;
}

/** The value of the header Authorization, which goes with every request; and what requests wait for while that changes. */
export const signOn = { authorization: null, pause: null };

/** Sends a request and gives back `{ status, type, text, headers }`, whatever the status is. */
export async function send(path, { method = "GET", body, headers = {}, signal } = {}) {
  if (signOn.pause) await signOn.pause;
  const options = { method, signal, headers: { Accept: "application/json", ...headers } };
  const address = new URL(path.replace(/^\/+/, ""), root);
  if (address.origin === root.origin) {
    if (signOn.authorization) options.headers.Authorization ??= signOn.authorization;
    // Without it, a refusal would have the browser ask for a password.
    options.headers["X-Requested-With"] = "XMLHttpRequest";
  }
  if (body !== undefined) {
    options.headers["Content-Type"] ??= "application/json";
    options.body = typeof body === "string" ? body : JSON.stringify(body, exactly);
  }
  let answer;
  try {
    answer = await fetch(address, options);
  } catch (problem) {
    if (problem.name === "AbortError") throw problem;
    throw new Refusal("The server does not answer.", "NoAnswer", 0);
  }
  return { status: answer.status, ok: answer.ok, headers: answer.headers, text: await answer.text() };
}

/** Sends a request whose answer is JSON; an answer without a body is null. Throws a ``Refusal`` for an error. */
export async function ask(path, options) {
  const answer = await send(path, options);
  let value = null;
  try {
    value = answer.text ? parse(answer.text) : null;
  } catch {
    if (answer.ok) return answer.text;
  }
  if (!answer.ok) {
    throw new Refusal(
      value?.message ?? `The server answers ${answer.status}.`,
      value?.code ?? answer.headers.get("X-Error-Code"),
      answer.status,
    );
  }
  return value;
}

/**
 * Runs one statement.
 *
 * @param {string} text the statement
 * @param {object} options `parameters`; `signal`, which ends the statement on the server, too; `limit`, the longest time
 *   it may run, in milliseconds; `maxRows`
 * @returns `{ columns, rows, nodes, relationships, statistics, plan, milliseconds }`. `rows` has a list of values for each row,
 *   in which entities are `Entity` objects. `nodes` and `relationships` are all that occur, by id.
 */
export async function cypher(text, { parameters = {}, signal, limit, maxRows } = {}) {
  const start = performance.now();
  const answer = await ask(commitPath, {
    method: "POST",
    signal,
    headers: limit ? { "Max-Execution-Time": String(limit) } : {},
    body: {
      statements: [
        {
          statement: text,
          parameters,
          resultDataContents: ["row", "graph"],
          includeStats: true,
          includeNotifications: true,
          maxRows,
        },
      ],
    },
  });
  const milliseconds = performance.now() - start;
  const [problem] = answer.errors;
  if (problem) throw new Refusal(problem.message, problem.code, 200);
  return { ...reading(answer.results[0]), milliseconds };
}

function reading(result) {
  const nodes = new Map();
  const relationships = new Map();
  for (const { graph } of result.data) {
    for (const node of graph.nodes) nodes.set(node.id, node);
    for (const relationship of graph.relationships) relationships.set(relationship.id, relationship);
  }
  const rows = result.data.map(({ row, meta }) => {
    const marks = [...meta];
    return row.map(value => identified(value, marks, nodes, relationships));
  });
  return {
    columns: result.columns,
    rows,
    nodes,
    relationships,
    statistics: result.stats ?? {},
    plan: result.plan,
    notifications: result.notifications ?? [],
    omittedRows: result.omittedRows,
  };
}

/** A node or a relationship within a row. */
export class Entity {
  constructor(kind, id, properties, details) {
    Object.assign(this, { kind, id, properties, ...details });
  }
}

export class Path {
  constructor(parts) {
    this.parts = parts;
  }
}

/** A value with its entities. `marks` says what each value within a row is, in order; lists and maps have none of their own. */
function identified(value, marks, nodes, relationships) {
  const mark = marks[0];
  if (Array.isArray(value)) {
    if (Array.isArray(mark)) {
      marks.shift();
      return new Path(value.map((part, index) => entity(part, mark[index], nodes, relationships)));
    }
    return value.map(element => identified(element, marks, nodes, relationships));
  }
  if (value === null || typeof value !== "object" || value instanceof Exact) {
    marks.shift();
    return value;
  }
  // An empty map has no mark: the next one may belong to an entity behind it.
  const known = mark?.type && (mark.type === "node" ? nodes : relationships).get(String(mark.id));
  const isEmptyMap = known && !Object.keys(value).length && Object.keys(known.properties).length;
  if (mark?.type && !isEmptyMap) return entity(value, marks.shift(), nodes, relationships);
  // A point has one mark, though it is written as a map.
  if (value.crs && value.coordinates) {
    marks.shift();
    return value;
  }
  return Object.fromEntries(
    Object.entries(value).map(([key, part]) => [key, identified(part, marks, nodes, relationships)]),
  );
}

function entity(properties, mark, nodes, relationships) {
  const known = (mark.type === "node" ? nodes : relationships).get(String(mark.id));
  const details = mark.type === "node" ? { labels: known?.labels ?? [] } : { type: known?.type ?? "" };
  return new Entity(mark.type, String(mark.id), properties, details);
}
