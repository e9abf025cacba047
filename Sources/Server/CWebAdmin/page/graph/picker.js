// A field in which people choose a node by writing a part of any text that it holds.
import { make, put } from "../dom.js";
import { nameOf } from "./looks.js";
import { findNodes } from "./search.js";

const pause = 250;

/** @param {function} choose called with the node */
export function nodePicker(choose) {
  const list = make("ul", { class: "menu", role: "listbox", id: "picked-nodes", hidden: true });
  const field = make("input", {
    type: "search",
    placeholder: "Write a part of its name",
    autofocus: true,
    autocomplete: "off",
    role: "combobox",
    "aria-controls": list.id,
    "aria-expanded": "false",
  });
  let found = [];
  let chosen = 0;
  let timer;
  let request = new AbortController();

  function show(nodes, note) {
    found = nodes;
    chosen = 0;
    put(
      list,
      ...nodes.map((node, index) =>
        make(
          "li",
          {
            role: "option",
            "aria-selected": index === 0 && "true",
            onpointerdown: event => (event.preventDefault(), take(index)),
          },
          nameOf(node),
          make("small", {}, node.labels.join(", ")),
        ),
      ),
      ...(note ? [make("li", { class: "soft" }, note)] : []),
    );
    list.hidden = false;
    field.setAttribute("aria-expanded", "true");
  }

  function close() {
    list.hidden = true;
    field.setAttribute("aria-expanded", "false");
  }

  function take(index) {
    const node = found[index];
    if (!node) return;
    field.value = nameOf(node);
    close();
    choose(node);
  }

  async function look() {
    request.abort();
    request = new AbortController();
    const text = field.value.trim();
    if (text.length < 2) return close();
    try {
      const { nodes } = await findNodes(text, request.signal);
      show(nodes.slice(0, 8), nodes.length ? null : "No node has this text");
    } catch (problem) {
      if (problem.name !== "AbortError") show([], problem.message);
    }
  }

  field.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(look, pause);
  });
  field.addEventListener("blur", close);
  field.addEventListener("keydown", event => {
    if (list.hidden) return;
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step && found.length) {
      chosen = (chosen + step + found.length) % found.length;
      [...list.children].forEach((item, index) => item.setAttribute("aria-selected", index === chosen));
    } else if (event.key === "Enter") take(chosen);
    else if (event.key === "Escape") close();
    else return;
    event.preventDefault();
    event.stopPropagation();
  });
  return make("div", { class: "picker" }, field, list);
}
