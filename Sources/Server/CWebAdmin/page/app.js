// The frame of the page: the views, their addresses, and the state at the top right.
import { databaseChoice, listDatabases } from "./databases.js";
import { make, put } from "./dom.js";
import { logIn } from "./login.js";
import { brief } from "./overview/assessment.js";
import { watchStatus } from "./status.js";

// A view is made when somebody first opens it, and keeps what it shows while others are open. `enter` gets the parts of the
// address behind the view's name.
const views = {
  overview: { title: "Overview", load: () => import("./overview/overview.js") },
  query: { title: "Query", load: () => import("./query/query.js") },
  indexes: { title: "Indexes", load: () => import("./indexes/indexes.js") },
  info: { title: "Server", load: () => import("./info/info.js") },
  cluster: { title: "Cluster", load: () => import("./cluster/cluster.js") },
  users: { title: "Users", load: () => import("./users/users.js") },
  consoles: { title: "Consoles", load: () => import("./console/console.js") },
};
// Addresses that people have in their notes, of Neo4j's page and of earlier releases: a view's name, or one with its first part.
const formerNames = new Map([
  ["data", "query"],
  ["graph", "query"],
  ["index", "indexes"],
  ["console", "query"],
  ["console/gremlin", "consoles"],
  ["console/http", "consoles"],
  ["console/running", "info"],
]);

const main = document.getElementById("main");
const links = Object.entries(views).map(([name, { title }]) => make("a", { href: `#/${name}` }, title));
document.getElementById("views").append(...links);

let shown;
let openingCount = 0;

async function open() {
  openingCount += 1;
  const opening = openingCount;
  const [first, ...path] = location.hash
    .replace(/^#?\/?/, "")
    .split("/")
    .map(decoded);
  const former = formerNames.get(`${first}/${path[0]}`) ?? formerNames.get(first);
  const name = Object.hasOwn(views, first) ? first : (former ?? "overview");
  const view = views[name];
  for (const link of links) {
    if (link.hash === `#/${name}`) link.setAttribute("aria-current", "page");
    else link.removeAttribute("aria-current");
  }
  document.title = `${view.title} – Martlet`;
  const { create } = await view.load();
  // Somebody may have gone on to another address meanwhile.
  if (opening !== openingCount) return;
  view.made ??= create();
  const isNew = shown !== view.made;
  if (isNew) {
    shown?.leave?.();
    shown = view.made;
    put(main, shown.element);
  }
  shown.enter?.(path, isNew);
}

function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

await logIn(main);

const state = document.getElementById("state");
state.before(databaseChoice);
listDatabases();
watchStatus((status, problem) => {
  // Nothing else works until the password is changed.
  if (problem?.code?.endsWith("CredentialsExpired")) location.hash = "#/users";
  const { level, text } = brief(status, problem);
  put(state, make("span", { class: `dot ${level}` }), text);
});

document.querySelector(".skip").addEventListener("click", event => {
  event.preventDefault();
  main.focus();
});
addEventListener("hashchange", open);
open();
// People go on to the editor.
setTimeout(() => views.query.load().catch(() => {}), 1500);
