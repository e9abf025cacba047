// The field for statements: CodeMirror, with Cypher's colours, completion, and what was run before.
import { make } from "../dom.js";
import { CodeMirror } from "../libraries/codemirror.js";
import { completions } from "./completion.js";
import { readHistory } from "./history.js";
import { parts } from "./text.js";

// CodeMirror's own mode for Cypher knows neither escapes nor comments of several lines. This one colours the parts by which
// scripts are split. `opening` is the quote or the beginning of a comment that earlier lines have left open.
CodeMirror.defineMode("cypher", () => ({
  startState: () => ({ opening: "", rest: [] }),
  token(stream, state) {
    if (stream.sol()) Object.assign(state, partsOfLine(stream.string, state.opening));
    const { kind, length } = state.rest.shift();
    stream.pos = Math.min(stream.pos + length, stream.string.length);
    return kind || null;
  },
}));

function partsOfLine(line, opening) {
  const found = parts(`${opening}${line}\n`);
  const rest = found.map(([kind, text]) => ({ kind, length: text.length }));
  rest[0].length -= opening.length;
  // Only what is still open takes the line's end into itself.
  const [lastKind, lastText] = found.at(-1);
  return { rest, opening: lastKind ? /^(\/\*|.)/.exec(lastText)[0] : "" };
}

/**
 * Enter runs a text of one line; in a longer one it is a new line, and Ctrl-Enter runs. Shift-Enter is always a new line.
 *
 * @param {{ label: string, placeholder: string, run: (text: string) => void }} options
 * @returns {{ element: HTMLElement, value: string, focus: () => void, refresh: () => void }} `refresh` is for when the element
 *   has come into the page
 */
export function editor({ label, placeholder, run }) {
  const element = make("div", { class: "editor" });
  const field = CodeMirror(element, {
    mode: "cypher",
    theme: "martlet",
    screenReaderLabel: label,
    placeholder,
    inputStyle: "textarea",
    lineWrapping: true,
    matchBrackets: true,
    extraKeys: {
      Enter: enter,
      "Ctrl-Enter": submit,
      "Cmd-Enter": submit,
      "Shift-Enter": "newlineAndIndent",
      "Ctrl-Space": () => offer({ isAsked: true }),
      Up: () => (field.getCursor().line === 0 ? goBack(1) : CodeMirror.Pass),
      Down: () => (field.getCursor().line === field.lastLine() ? goBack(-1) : CodeMirror.Pass),
      // Tab leaves the field, as everywhere in the page.
      Tab: false,
      "Shift-Tab": false,
    },
  });

  function enter() {
    return field.lineCount() === 1 ? submit() : CodeMirror.Pass;
  }

  function submit() {
    field.closeHint();
    run(field.getValue());
  }

  function set(text) {
    field.setValue(text);
    field.execCommand("goDocEnd");
  }

  // MARK: History

  // The place in the history, and what stood in the field before somebody went back.
  let past = -1;
  let draft = "";

  function goBack(steps) {
    const history = readHistory();
    const next = past + steps;
    if (next < -1 || next >= history.length) return CodeMirror.Pass;
    if (past === -1) draft = field.getValue();
    set(next === -1 ? draft : history[next]);
    past = next;
  }

  // MARK: Completion

  function offer({ isAsked }) {
    // Enter takes a word only when somebody has asked for one, or gone to it. Otherwise a finished statement could not be run.
    let isChoosing = isAsked;
    const move = steps => (_, menu) => {
      isChoosing = true;
      menu.moveFocus(steps);
    };
    field.showHint({
      hint: () => wordsAtCursor(field, isAsked),
      completeSingle: false,
      updateOnCursorActivity: false,
      customKeys: {
        Up: move(-1),
        Down: move(1),
        Tab: "Tab",
        Esc: "Esc",
        Enter: (_, menu) => (isChoosing ? menu.pick() : CodeMirror.Pass),
      },
    });
  }

  let isTyping = false;
  field.on("change", (_, { origin }) => {
    if (origin !== "setValue") past = -1;
    isTyping = ["+input", "+delete", "*compose"].includes(origin);
  });
  field.on("cursorActivity", () => {
    if (isTyping) offer({ isAsked: false });
    else field.closeHint();
    isTyping = false;
  });

  return {
    element,
    focus: () => field.focus(),
    refresh: () => field.refresh(),
    get value() {
      return field.getValue();
    },
    set value(text) {
      past = -1;
      set(text);
    },
  };
}

/** The completions in the form that CodeMirror's menu takes. */
async function wordsAtCursor(field, isAsked) {
  const cursor = field.getCursor();
  const before = field.getRange(CodeMirror.Pos(0, 0), cursor);
  const { start, words } = await completions(before, isAsked);
  if (!field.hasFocus()) return null;
  const list = words.map(({ text, kind, description }) => ({
    text,
    render(item) {
      item.title = description ?? "";
      item.append(make("code", {}, text), make("small", {}, kind));
    },
  }));
  return { list, from: field.posFromIndex(start), to: cursor };
}
