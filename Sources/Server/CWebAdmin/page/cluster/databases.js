// Each database with its master and its copies. It stays hidden while the server has only one.
import { make, put } from "../dom.js";
import { ask } from "../server.js";

const statement = "SHOW DATABASES YIELD name, aliases, serverID, writer, requestedStatus, currentStatus, statusMessage";

/** The databases by name, each with the rows of its copies. */
async function listed() {
  // In the default database, because the one that the page shows may be stopped.
  const { data } = await ask("db/neo4j/query/v2", { method: "POST", body: { statement } });
  const databases = new Map();
  for (const values of data.values) {
    const copy = Object.fromEntries(data.fields.map((field, index) => [field, values[index]]));
    databases.set(copy.name, [...(databases.get(copy.name) ?? []), copy]);
  }
  return databases;
}

function row(name, copies, masterless) {
  const isStopped = copies[0].requestedStatus === "offline";
  const master = copies.find(copy => copy.writer);
  const troubled = isStopped ? [] : copies.filter(copy => copy.currentStatus !== "online");
  const state = masterless.includes(name)
    ? make("span", { class: "tag bad" }, "no master")
    : isStopped
      ? "stopped"
      : "online";
  const trouble = ({ serverID, currentStatus, statusMessage }) =>
    make("div", {}, make("small", {}, `member ${serverID}: ${statusMessage || currentStatus}`));
  return make(
    "tr",
    {},
    make(
      "td",
      {},
      make("strong", {}, name),
      copies[0].aliases.map(alias => make("small", {}, ` ${alias}`)),
    ),
    make("td", {}, state, troubled.map(trouble)),
    make("td", {}, master?.serverID),
    make("td", {}, copies.map(copy => copy.serverID).join(", ")),
  );
}

/** Returns `{ element, show }`. Call `show` with each answer of `/hastatus`. */
export function databaseList() {
  const element = make("section", { class: "card scroll", "aria-label": "Databases", hidden: true });

  async function show(status) {
    let databases;
    try {
      databases = await listed();
    } catch (problem) {
      return put(element, make("p", { class: "note bad" }, problem.message));
    }
    // The default database and system are always there.
    element.hidden = databases.size <= 2;
    const masterless = (status.databases_without_master ?? []).map(({ name }) => name);
    const titles = ["Database", "State", "Master", "Held by"].map(title => make("th", { scope: "col" }, title));
    const rows = [...databases].map(([name, copies]) => row(name, copies, masterless));
    put(element, make("table", {}, make("tr", {}, titles), rows));
  }

  return { element, show };
}
