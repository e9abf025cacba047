// Queries that the browser keeps. A comment in the first line is the title.
import { mayHoldPassword } from "../cypher/history.js";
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
  const element = make("section", { class: "saved", "aria-label": "Saved queries" });
  const complaint = make("p", { class: "note bad", role: "alert", hidden: true });

  function show(queries) {
    element.hidden = !queries.length;
    complaint.hidden = true;
    put(element, make("h3", {}, "Saved queries"), queries.map(entry));
  }

  function entry(text) {
    const title = text
      .replace(/^\/\/\s*/, "")
      .split("\n")[0]
      .slice(0, 40);
    const choose = () => {
      input.value = text;
      input.focus();
    };
    return make(
      "div",
      {},
      button(make("span", { class: "grow" }, title), choose, { class: "label", title: text }),
      iconButton("close", `Remove ${title}`, () => store(load().filter(other => other !== text))),
    );
  }

  function store(queries) {
    try {
      localStorage.setItem(key, JSON.stringify(queries));
      show(queries);
    } catch (problem) {
      complain(`The browser does not save it: ${problem.message}`);
    }
  }

  function complain(text) {
    complaint.textContent = text;
    complaint.hidden = false;
  }

  function add(text) {
    if (mayHoldPassword(text)) complain("It is not saved: the browser keeps no statement that mentions a password.");
    else if (text.trim()) store([...new Set([...load(), text.trim()])]);
  }

  show(load());
  return { element, complaint, add };
}
