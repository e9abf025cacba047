// The words that one can write at a place of a statement.
import { keywords, name, parts } from "./text.js";
import { graphNames, routines } from "./words.js";

const wordCountMaximum = 50;
/** Without being asked, words are offered from so many letters on, and after a colon or a dot. */
const letterCountMinimum = 2;

const identifier = String.raw`[\p{L}_][\p{L}\p{N}_]*`;
const lastWord = new RegExp(`${identifier}$`, "u");
const lastDottedName = new RegExp(String.raw`(?:${identifier}\.)*(?:${identifier})?$`, "u");
const variable = new RegExp(String.raw`(?:[([]|\bAS\s)\s*(${identifier})`, "giu");
/** Only the end of a long script is looked at. */
const contextLength = 500;

/** @typedef {{ text: string, kind: string, description?: string }} Word */

/**
 * @param {string} before the text before the cursor
 * @param {boolean} isAsked whether somebody has pressed the keys for it
 * @returns {Promise<{ start: number, words: Word[] }>} `start` is where the text begins that a word replaces
 */
export async function completions(before, isAsked) {
  const context = before.slice(-contextLength);
  const word = lastWord.exec(context)?.[0] ?? "";
  const ahead = context.slice(0, context.length - word.length);
  const isWorthIt = isAsked || word.length >= letterCountMinimum || /[:.|]$/.test(ahead);
  if (!isWorthIt || isWithinText(before)) return { start: before.length, words: [] };

  const offer = (written, words) => ({ start: before.length - written.length, words: fitting(written, words) });
  const dotted = lastDottedName.exec(context)[0];
  if (/\bCALL\s+$/i.test(context.slice(0, context.length - dotted.length))) {
    return offer(dotted, called((await routines()).procedures, "procedure"));
  }

  const { labels, types, keys } = await graphNames();
  if (/\[[^\]{(]*[:|]$/.test(ahead)) return offer(word, named(types, "type"));
  if (/[^\s][:|&]$/.test(ahead) && !/\{[^{}(]*$/.test(ahead)) return offer(word, named(labels, "label"));
  if (/\{\s*$|\{[^{}]*,\s*$/.test(ahead) && !/(CALL|COUNT|COLLECT|EXISTS|\))\s*\{[^{}]*$/i.test(ahead)) {
    return offer(word, named(keys, "property"));
  }

  const functions = called((await routines()).functions, "function");
  const variables = new Set(
    [...before.slice(0, before.length - word.length).matchAll(variable)].map(match => match[1]),
  );
  if (/[\p{L}_][\p{N}]*\.$|[`)\]]\.$/u.test(ahead)) {
    const inNamespace = offer(dotted, functions);
    const isNamespace = dotted.includes(".") && inNamespace.words.length && !variables.has(dotted.split(".")[0]);
    return isNamespace ? inNamespace : offer(word, named(keys, "property"));
  }
  if (!word && !isAsked) return offer(word, []);
  return offer(word, [
    ...[...variables].map(text => ({ text, kind: "variable" })),
    ...keywords.map(text => ({ text, kind: "keyword" })),
    ...functions,
  ]);
}

const named = (names, kind) => names.toSorted().map(text => ({ text: name(text), kind }));

const called = (list, kind) => list.map(({ name, description }) => ({ text: `${name}(`, kind, description }));

function fitting(written, words) {
  const wanted = written.toLowerCase();
  const fits = ({ text }) => text.replace("`", "").toLowerCase().startsWith(wanted) && text !== written;
  return words.filter(fits).slice(0, wordCountMaximum);
}

/** Whether a space that is written next would belong to a string, a comment or a quoted name. */
function isWithinText(before) {
  const [kind] = parts(`${before} `).at(-1);
  return Boolean(kind);
}
