// A field for statements, with colours, completion and what was run before.
import { make, put } from "../dom.js";
import { parts } from "./text.js";
import { completions } from "./words.js";

const historyName = "martlet.statements";
const historyLength = 200;

function readHistory() {
  try {
    return JSON.parse(localStorage.getItem(historyName)) ?? [];
  } catch {
    return [];
  }
}

/** Such a statement is never kept in the browser. */
export const mayHoldPassword = text => /password/i.test(text);

/** Remembers a statement in this browser, unless it may hold a password. */
export function remember(text) {
  if (mayHoldPassword(text)) return;
  const list = [text, ...readHistory().filter(other => other !== text)].slice(0, historyLength);
  try {
    localStorage.setItem(historyName, JSON.stringify(list));
  } catch {
    // A browser that keeps nothing does without a history.
  }
}

/** A statement with its colours. */
export const coloured = text => parts(text).map(([kind, part]) => (kind ? make("span", { class: kind }, part) : part));

/**
 * Enter runs a text of one line; in a longer one it is a new line, and Ctrl-Enter runs. Shift-Enter is always a new line.
 *
 * @param {object} options `label`; `placeholder`; `run`, called with the text
 * @returns `{ element, field, value }`
 */
export function editor({ label, placeholder, run }) {
  const picture = make("pre", { "aria-hidden": "true" });
  const list = make("ul", { class: "menu", role: "listbox", id: `words-${label.replace(/\W/g, "-")}`, hidden: true });
  const field = make("textarea", {
    "aria-label": label,
    placeholder,
    rows: 1,
    spellcheck: "false",
    autocapitalize: "off",
    autocomplete: "off",
    role: "combobox",
    "aria-expanded": "false",
    "aria-autocomplete": "list",
    "aria-controls": list.id,
  });
  const element = make("div", { class: "editor" }, picture, field, list);
  let offered = { start: 0, words: [] };
  let chosen = -1;
  // The place in the history, and what stood there before somebody went back.
  let past = -1;
  let draft = "";

  function show() {
    // A line that ends the text would have no height.
    put(picture, ...coloured(field.value), "\u200b");
    picture.scrollTop = field.scrollTop;
  }

  function set(text, cursor = text.length) {
    field.value = text;
    field.setSelectionRange(cursor, cursor);
    show();
  }

  // MARK: Completion

  function close() {
    chosen = -1;
    list.hidden = true;
    field.setAttribute("aria-expanded", "false");
    field.removeAttribute("aria-activedescendant");
  }

  async function offer() {
    const before = field.value.slice(0, field.selectionStart);
    const found = await completions(before);
    if (before !== field.value.slice(0, field.selectionStart) || document.activeElement !== field) return;
    const isWorthIt = before.length - found.start >= 2 || /[:.]$/.test(before);
    if (!isWorthIt || !found.words.length) return close();
    offered = found;
    chosen = -1;
    put(
      list,
      ...found.words.map(({ text, kind }, index) =>
        make(
          "li",
          { role: "option", id: `${list.id}-${index}`, onpointerdown: event => (event.preventDefault(), take(index)) },
          make("code", {}, text),
          make("small", {}, kind),
        ),
      ),
    );
    list.hidden = false;
    field.setAttribute("aria-expanded", "true");
    placeList(found.start);
  }

  /** Puts the list below the word that it completes. */
  function placeList(offset) {
    const range = document.createRange();
    const walker = document.createTreeWalker(picture, NodeFilter.SHOW_TEXT);
    let rest = offset;
    while (walker.nextNode() && rest > walker.currentNode.length) rest -= walker.currentNode.length;
    range.setStart(walker.currentNode, Math.min(rest, walker.currentNode.length));
    const word = range.getBoundingClientRect();
    const frame = element.getBoundingClientRect();
    list.style.left = `${Math.min(word.left - frame.left, frame.width - list.offsetWidth - 4)}px`;
    list.style.top = `${word.bottom - frame.top + 4}px`;
  }

  function choose(index) {
    chosen = (index + offered.words.length) % offered.words.length;
    [...list.children].forEach((item, other) => item.setAttribute("aria-selected", other === chosen));
    list.children[chosen].scrollIntoView({ block: "nearest" });
    field.setAttribute("aria-activedescendant", `${list.id}-${chosen}`);
  }

  function take(index) {
    const { text } = offered.words[index];
    const after = field.value.slice(field.selectionStart);
    set(field.value.slice(0, offered.start) + text + after, offered.start + text.length);
    close();
  }

  // MARK: Keys

  function goBack(steps) {
    const history = readHistory();
    const next = past + steps;
    if (next < -1 || next >= history.length) return;
    if (past === -1) draft = field.value;
    past = next;
    set(past === -1 ? draft : history[past]);
  }

  field.addEventListener("keydown", event => {
    const { key } = event;
    const isOpen = !list.hidden;
    const isAtStart = !field.value.slice(0, field.selectionStart).includes("\n");
    const isAtEnd = !field.value.slice(field.selectionEnd).includes("\n");
    if (isOpen && (key === "ArrowDown" || key === "ArrowUp"))
      choose(chosen + (key === "ArrowDown" ? 1 : chosen < 0 ? 0 : -1));
    else if (isOpen && (key === "Tab" || (key === "Enter" && chosen >= 0)) && !event.shiftKey)
      take(Math.max(chosen, 0));
    else if (isOpen && key === "Escape") close();
    else if (key === "ArrowUp" && isAtStart && !event.shiftKey) goBack(1);
    else if (key === "ArrowDown" && isAtEnd && past >= 0 && !event.shiftKey) goBack(-1);
    else if (
      key === "Enter" &&
      !event.shiftKey &&
      !event.isComposing &&
      (event.ctrlKey || event.metaKey || !field.value.includes("\n"))
    ) {
      close();
      past = -1;
      run(field.value);
    } else return;
    event.preventDefault();
  });
  field.addEventListener("input", () => {
    past = -1;
    show();
    offer();
  });
  field.addEventListener("blur", close);
  field.addEventListener("scroll", () => {
    picture.scrollTop = field.scrollTop;
  });
  show();

  return {
    element,
    field,
    get value() {
      return field.value;
    },
    set value(text) {
      set(text);
    },
  };
}
