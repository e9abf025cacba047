// The consoles for what is not Cypher: Gremlin scripts, and requests over HTTP.
import { button, make, put } from "../dom.js";
import { ask } from "../server.js";
import { gremlinConsole } from "./gremlin.js";
import { httpConsole } from "./http.js";

export function create() {
  const parts = {
    gremlin: { title: "Gremlin", engine: "gremlin", part: gremlinConsole() },
    http: { title: "HTTP", part: httpConsole() },
  };
  const links = Object.fromEntries(
    Object.entries(parts).map(([name, { title }]) => [
      name,
      button(title, () => {
        location.hash = `#/consoles/${name}`;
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
      make("h1", {}, "Consoles"),
      make("div", { class: "choice", role: "group", "aria-label": "Console" }, Object.values(links)),
    ),
    place,
  );

  return {
    element,
    async enter([wanted]) {
      const engines = await enginesOn();
      if (!element.isConnected) return;
      const isOn = name => Object.hasOwn(parts, name) && (!parts[name].engine || engines.includes(parts[name].engine));
      const name = [wanted, ...Object.keys(parts)].find(isOn);
      const open = parts[name].part;
      for (const [other, link] of Object.entries(links)) {
        link.hidden = !isOn(other);
        link.setAttribute("aria-pressed", other === name);
      }
      put(place, open.element);
      open.enter?.();
    },
  };
}

/** The consoles that the server's configuration leaves on. */
async function enginesOn() {
  try {
    return (await ask("db/manage/server/console")).engines;
  } catch {
    return [];
  }
}
