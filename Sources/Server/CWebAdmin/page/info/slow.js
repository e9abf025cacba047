// The latest slow queries on this server, the newest first.
import { make, put } from "../dom.js";
import { duration } from "../format.js";
import { statementLine } from "../cypher/table.js";
import { cypher } from "../server.js";

const listing = "CALL martlet.slowQueries() YIELD query, elapsedTimeMillis, endTime, username, clientAddress";

export function latestSlowQueries() {
  const list = make("tbody");
  const titles = ["Statement", "Client", "Ended", "Took"].map(title => make("th", { scope: "col" }, title));
  const table = make("table", { class: "running" }, make("thead", {}, make("tr", {}, titles)), list);
  const said = make("p", { class: "soft", role: "status" });
  const element = make("div", { class: "scroll" }, said, table);
  let shown;

  async function look() {
    try {
      const { rows } = await cypher(listing);
      table.hidden = !rows.length;
      said.textContent = rows.length ? "" : "No query has been slow since this server started.";
      // An unchanged list stays, so that a statement can be selected and copied.
      const latest = JSON.stringify(rows);
      if (latest !== shown) put(list, rows.map(line));
      shown = latest;
    } catch (problem) {
      said.textContent = problem.message;
    }
  }

  return { element, refresh: look };
}

function line([text, milliseconds, end, user, address]) {
  return make(
    "tr",
    {},
    make("td", {}, statementLine(text)),
    make("td", {}, [user, address].filter(Boolean).join(" at ")),
    make("td", { class: "number" }, make("time", { datetime: end }, new Date(end).toLocaleString())),
    make("td", { class: "number" }, duration(milliseconds)),
  );
}
