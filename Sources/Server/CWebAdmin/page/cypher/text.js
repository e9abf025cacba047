// Cypher as text: its parts for colouring, and names and values as one writes them.
import { Exact } from "../format.js";

export const keywords = (
  "ALL AND AS ASC ASCENDING BY CALL CASE CONSTRAINT CONTAINS CREATE CYPHER DELETE DESC DESCENDING DETACH DISTINCT DROP ELSE END ENDS " +
  "CSV EACH EXISTS EXPLAIN FALSE FOR FOREACH FROM FULLTEXT HEADERS IF IN INDEX INDEXES IS LIMIT LOAD MATCH MERGE NODE NOT NULL " +
  "ON OPTIONAL OPTIONS OR ORDER PROFILE RELATIONSHIP TRANSACTIONS VECTOR " +
  "REMOVE REQUIRE RETURN SET SHOW SKIP START STARTS TERMINATE THEN TRUE UNION UNIQUE UNWIND USING WHEN WHERE WITH XOR YIELD"
).split(" ");
const known = new Set(keywords);

const pattern =
  /(\/\/[^\n]*|\/\*[^]*?(?:\*\/|$))|("(?:\\[^]|[^"\\])*"?|'(?:\\[^]|[^'\\])*'?)|(`[^`]*`?|[:$][\p{L}_][\p{L}\p{N}_]*(?:[|&][\p{L}_][\p{L}\p{N}_]*)*)|(\b\d[\d.]*(?:e[+-]?\d+)?\b)|([\p{L}_][\p{L}\p{N}_]*)/giu;

/** The parts of a statement in order: `[kind, text]`. The kind is empty for what has no colour. */
export function parts(text) {
  const found = [];
  let end = 0;
  for (const match of text.matchAll(pattern)) {
    if (match.index > end) found.push(["", text.slice(end, match.index)]);
    const [whole, remark, string, name, digits] = match;
    const isKeyword = known.has(whole.toUpperCase()) && text[match.index - 1] !== ".";
    const kind = remark ? "remark" : string ? "text" : name ? "name" : digits ? "digits" : isKeyword ? "keyword" : "";
    found.push([kind, whole]);
    end = match.index + whole.length;
  }
  if (end < text.length) found.push(["", text.slice(end)]);
  return found;
}

/** The statements of a script. A command such as `:param` also ends with its line, unless a bracket is open. */
export function splitScript(script) {
  const statements = [];
  let [current, depth] = ["", 0];
  for (const [kind, text] of parts(script)) {
    if (kind === "remark" && !current) continue;
    for (const piece of kind ? [text] : text) {
      depth += "([{".includes(piece) - ")]}".includes(piece);
      if (piece === ";" || (piece === "\n" && !depth && /^:(?!auto)/.test(current))) {
        statements.push(current);
        [current, depth] = ["", 0];
      } else if (current || piece.trim()) current += piece;
    }
  }
  return [...statements, current].map(text => text.trim()).filter(Boolean);
}

const beginning =
  /^\s*(?:\/\/|\/\*|:|(?:use|alter|grant|deny|revoke|rename|match|optional\s+match|start|create|merge|return|with|unwind|call|show|profile|explain|cypher|drop|foreach|load|terminate|(?:stop|undrop)\s+database|detach\s+delete)(?=[\s({*'"`]|$))/i;

/** Whether somebody who wrote this means a statement, and not a text to search for. */
export const isStatement = text => beginning.test(text) || /[\n;]/.test(text.trim());

/** A label, a type, the name of a property or of a variable. */
export const name = text =>
  /^[\p{L}_][\p{L}\p{N}_]*$/u.test(text) && !known.has(text.toUpperCase()) ? text : `\`${text.replaceAll("`", "``")}\``;

const escapes = { "\\": "\\\\", "'": "\\'", "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/** A value as a literal. */
export function literal(value) {
  if (value === null || value === undefined) return "null";
  if (value instanceof Exact) return value.text;
  if (typeof value === "string") return `'${value.replace(/[\\'\n\r\t]/g, character => escapes[character])}'`;
  if (Array.isArray(value)) return `[${value.map(literal).join(", ")}]`;
  if (typeof value === "object") return map(Object.entries(value).map(([key, entry]) => [key, literal(entry)]));
  return String(value);
}

/** A map whose values are already written. */
export const map = entries => `{${entries.map(([key, text]) => `${name(key)}: ${text}`).join(", ")}}`;

export const labels = list => list.map(label => `:${name(label)}`).join("");
