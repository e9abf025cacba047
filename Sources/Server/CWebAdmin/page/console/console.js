// The consoles: statements one after the other, requests over HTTP, and what runs now.
import { button, make, put } from "../dom.js";
import { ask } from "../server.js";
import { cypherConsole } from "./cypher.js";
import { gremlinConsole } from "./gremlin.js";
import { httpConsole } from "./http.js";
import { runningQueries } from "./running.js";

export function create() {
  const parts = {
    cypher: { title: "Cypher", engine: "shell", part: cypherConsole() },
    gremlin: { title: "Gremlin", engine: "gremlin", part: gremlinConsole() },
    http: { title: "HTTP", part: httpConsole() },
    running: { title: "Running now", part: runningQueries() },
  };
  const links = Object.fromEntries(
    Object.entries(parts).map(([name, { title }]) => [
      name,
      button(title, () => {
        location.hash = `#/console/${name}`;
      }),
    ]),
  );
  const place = make("div");
  const element = make(
    "div",
    { class: "page" },
    make(
      "div",
      { class: "row spread" },
      make("h1", {}, "Console"),
      make("div", { class: "choice", role: "group", "aria-label": "Console" }, Object.values(links)),
    ),
    place,
  );
  let open = null;

  return {
    element,
    async enter([wanted]) {
      const engines = await enginesOn();
      if (!element.isConnected) return;
      const isOn = name => Object.hasOwn(parts, name) && (!parts[name].engine || engines.includes(parts[name].engine));
      const name = [wanted, ...Object.keys(parts)].find(isOn);
      open?.leave?.();
      open = parts[name].part;
      for (const [other, link] of Object.entries(links)) {
        link.hidden = !isOn(other);
        link.setAttribute("aria-pressed", other === name);
      }
      put(place, open.element);
      open.enter?.();
    },
    leave() {
      open?.leave?.();
      open = null;
    },
  };
}

/** The consoles that the server's configuration leaves on. Servers that know of none have that for Cypher. */
async function enginesOn() {
  try {
    return (await ask("db/manage/server/console")).engines;
  } catch {
    return ["shell"];
  }
}
