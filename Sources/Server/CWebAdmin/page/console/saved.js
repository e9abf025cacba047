// Queries that the browser keeps. A comment in the first line is the title.
import { mayHoldPassword } from "../cypher/editor.js";
import { button, iconButton, make, put } from "../dom.js";

const key = "martlet.saved";

function load() {
  try {
    return JSON.parse(localStorage.getItem(key)) ?? [];
  } catch {
    return [];
  }
}

/** @param input the editor that gets a chosen query */
export function savedQueries(input) {
  const element = make("div", { class: "row", role: "group", "aria-label": "Saved queries" });

  function entry(text) {
    const title = text
      .replace(/^\/\/\s*/, "")
      .split("\n")[0]
      .slice(0, 40);
    const choose = () => {
      input.value = text;
      input.field.focus();
    };
    return make(
      "span",
      { class: "choice" },
      button(title, choose, { title: text }),
      iconButton("close", `Remove ${title}`, () => store(load().filter(other => other !== text))),
    );
  }

  function store(queries) {
    try {
      localStorage.setItem(key, JSON.stringify(queries));
      put(element, queries.map(entry));
    } catch (problem) {
      complain(`The browser does not save it: ${problem.message}`);
    }
  }

  function complain(text) {
    put(element, [...load().map(entry), make("p", { class: "note bad", role: "alert" }, text)]);
  }

  function add(text) {
    if (mayHoldPassword(text)) complain("It is not saved: the browser keeps no statement that mentions a password.");
    else if (text.trim()) store([...new Set([...load(), text.trim()])]);
  }

  put(element, load().map(entry));
  return { element, add };
}
