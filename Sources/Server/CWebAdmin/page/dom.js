// Elements are made here. Every text becomes a text node: nothing that comes from the graph is read as markup.

/** An HTML element. `attributes` may hold listeners (`onclick`) and styles (`style: { width: "2em" }`). */
export function make(name, attributes, ...children) {
  return furnish(document.createElement(name), attributes, children);
}

/** The same for pictures within the page. */
export function draw(name, attributes, ...children) {
  return furnish(document.createElementNS("http://www.w3.org/2000/svg", name), attributes, children);
}

function furnish(element, attributes, children) {
  for (const [key, value] of Object.entries(attributes ?? {})) {
    if (value === undefined || value === null || value === false) continue;
    if (key.startsWith("on")) element.addEventListener(key.slice(2), value);
    else if (key === "style") for (const [name, text] of Object.entries(value)) element.style.setProperty(name, text);
    else element.setAttribute(key, value === true ? "" : value);
  }
  element.append(...present(children));
  return element;
}

/** Lists of children may hold lists, and what is not to be there. */
const present = children =>
  children.flat(Infinity).filter(child => child !== undefined && child !== null && child !== false);

/** Exchanges what an element holds. */
export function put(element, ...children) {
  element.replaceChildren(...present(children));
}

/** A button that does not send a form. */
export function button(text, onclick, attributes) {
  return make("button", { type: "button", onclick, ...attributes }, text);
}

const paths = {
  close: "M5 5l10 10M15 5L5 15",
  plus: "M10 4v12M4 10h12",
  minus: "M4 10h12",
  fit: "M4 8V4h4M12 4h4v4M16 12v4h-4M8 16H4v-4",
  enlarge: "M12 4h4v4M16 4l-5 5M8 16H4v-4M4 16l5-5",
  search: "M9 4a5 5 0 100 10A5 5 0 009 4zM13 13l4 4",
  play: "M6 4l10 6-10 6z",
  link: "M4 10h11M11 6l4 4-4 4",
  edit: "M4 16l1-4 8-8 3 3-8 8z",
  bin: "M5 6h10M8 6V4h4v2M6 6l1 10h6l1-10",
  spread: "M10 10L4 5M10 10l6-5M10 10v7",
  save: "M10 4v9M6 9l4 4 4-4M4 16h12",
  clock: "M10 3a7 7 0 100 14 7 7 0 000-14zM10 6v4l3 2",
};

/** A small picture that goes with a text, or has a label of its own. */
export function icon(name) {
  return draw("svg", { class: "icon", viewBox: "0 0 20 20", "aria-hidden": "true" }, draw("path", { d: paths[name] }));
}

/** A button with a picture only. Its name is said by screen readers and shown on hovering. */
export function iconButton(name, label, onclick, attributes) {
  return make(
    "button",
    { type: "button", class: "quiet", title: label, "aria-label": label, onclick, ...attributes },
    icon(name),
  );
}
