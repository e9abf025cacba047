// Queries that the browser keeps. A comment in the first line is the title.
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
      element.append(
        make("p", { class: "note bad", role: "alert" }, `The browser does not save it: ${problem.message}`),
      );
    }
  }

  put(element, load().map(entry));
  return { element, add: text => text.trim() && store([...new Set([...load(), text.trim()])]) };
}
