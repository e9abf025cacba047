// The choice of the database, at the top of the page. It shows only on a server that has several.
import { make, put } from "./dom.js";
import { ask, database } from "./server.js";

const choice = make("select", { "aria-label": "Database", hidden: true, onchange: openChosen, onfocus: listDatabases });

export const databaseChoice = choice;

/** The page's own database may be stopped or dropped, so this asks `system`. */
async function databases() {
  const statement = "SHOW DATABASES YIELD name, default, type, currentStatus WHERE type = 'standard' RETURN *";
  const { results } = await ask("db/system/tx/commit", { method: "POST", body: { statements: [{ statement }] } });
  const byName = new Map(results[0].data.map(({ row }) => [row[0], row]));
  return [...byName.values()].map(([name, isDefault, , status]) => ({ name, isDefault, status }));
}

/** Asks the server which there are. Without an answer, the choice stays as it is. */
export async function listDatabases() {
  const found = await databases().catch(() => null);
  if (!found) return;
  const own = found.find(({ name, isDefault }) => (database ? name === database.toLowerCase() : isDefault));
  const listed = own ? found : [...found, { name: database, status: "missing" }];
  const options = listed.map(({ name, isDefault, status }) =>
    make("option", { value: isDefault ? "" : name }, status === "online" ? name : `${name} (${status})`),
  );
  const texts = elements => [...elements].map(option => option.textContent).join();
  // A list that is open would close.
  if (texts(options) === texts(choice.options)) return;
  put(choice, options);
  choice.selectedIndex = own ? found.indexOf(own) : found.length;
  choice.hidden = listed.length < 2;
}

const remarks = /\/\/.*|\/\*[^]*?\*\//g;
const use = /^\s*(?:(?:explain|profile|cypher|[\d.]+|\w+\s*=\s*\S+)\s+)*use\b\s*((?:`[^`]*`|[\w.])+)/i;

/** Throws for a statement that USE takes to another graph. Changing a node of its result would hit the one with the same id here. */
export async function requireOwnDatabase(text) {
  const used = use.exec(text.replace(remarks, " "))?.[1].replaceAll("`", "").toLowerCase();
  if (!used || used === "system" || used === database?.toLowerCase()) return;
  const isOfOther = database || (await databases()).some(({ name, isDefault }) => name === used && !isDefault);
  if (isOfOther) throw new Error(`This page is for one database: choose ${used} in the list at the top.`);
}

function openChosen() {
  const address = new URL(location);
  address.search = choice.value && new URLSearchParams({ database: choice.value });
  // The rest of the address may have the id of a node.
  address.hash = address.hash.split("/").slice(0, 2).join("/");
  location.assign(address);
}
