// The words that one can write at a place of a statement.
import { ask } from "../server.js";
import { keywords, name } from "./text.js";

const functions =
  "abs avg ceil coalesce collect count date datetime duration elementId exists floor head id keys labels last length max min nodes " +
  "properties rand range relationships round size split substring sum tail toFloat toInteger toLower toString toUpper trim type";
const lifetime = 30_000;
let names;
let asked = 0;

/** Labels, types and names of properties as they are in the graph, at most half a minute old. */
export function graphNames() {
  if (!names || Date.now() - asked > lifetime) {
    asked = Date.now();
    names = Promise.all(["labels", "relationship/types", "propertykeys"].map(path => ask(`db/data/${path}`))).then(
      ([labels, types, keys]) => ({ labels: labels ?? [], types: types ?? [], keys: keys ?? [] }),
      () => {
        asked = 0;
        return { labels: [], types: [], keys: [] };
      },
    );
  }
  return names;
}

/** Forgets them, after a change that may have added some. */
export const forgetNames = () => {
  asked = 0;
};

/**
 * What can stand where somebody writes.
 *
 * @param {string} before the text before the cursor
 * @returns `{ start, words }`: `start` is where the word begins; `words` are `{ text, kind }`, the likeliest first
 */
export async function completions(before) {
  const word = /[\p{L}_][\p{L}\p{N}_]*$/u.exec(before)?.[0] ?? "";
  const start = before.length - word.length;
  const ahead = before.slice(0, start);
  if (isWithinText(ahead)) return { start, words: [] };
  const { labels, types, keys } = await graphNames();
  const named = (list, kind) => list.map(text => ({ text: name(text), kind }));
  let all;
  if (/\[[^\]]*[:|]$/.test(ahead)) all = named(types, "type");
  else if (ahead.endsWith(":")) all = named(labels, "label");
  else if (/[\p{L}\p{N}_`)]\.$/u.test(ahead) || /\{\s*$|\{[^{}]*,\s*$/.test(ahead)) all = named(keys, "property");
  else if (!word) all = [];
  else {
    const variables = new Set([...ahead.matchAll(/[([]\s*([\p{L}_][\p{L}\p{N}_]*)/gu)].map(match => match[1]));
    all = [
      ...[...variables].map(text => ({ text, kind: "variable" })),
      ...keywords.map(text => ({ text, kind: "keyword" })),
      ...functions.split(" ").map(text => ({ text: `${text}(`, kind: "function" })),
    ];
  }
  const wanted = word.toLowerCase();
  const fits = ({ text }) => text.replace("`", "").toLowerCase().startsWith(wanted) && text !== word;
  return { start, words: all.filter(fits).slice(0, 12) };
}

const isWithinText = text => {
  const quotes = text.replace(/\\./g, "").replace(/"[^"]*"|'[^']*'/g, "");
  return /["']/.test(quotes);
};
