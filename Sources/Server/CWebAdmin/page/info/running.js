// The transactions that run on this server, the oldest first, each with a button that ends it.
import { button, make, put } from "../dom.js";
import { bytes, duration } from "../format.js";
import { statementLine } from "../cypher/table.js";
import { literal } from "../cypher/text.js";
import { cypher } from "../server.js";

const own =
  "SHOW TRANSACTIONS YIELD transactionId, currentQuery, elapsedTimeMillis, status, username, clientAddress, estimatedUsedHeapMemory";
/** What runs for longer is marked. */
const slowMilliseconds = 1000;

export function runningTransactions() {
  const list = make("tbody");
  const table = make(
    "table",
    { class: "running" },
    make(
      "thead",
      {},
      make(
        "tr",
        {},
        ["Statement", "Client", "Memory", "Runs for", ""].map(title => make("th", { scope: "col" }, title)),
      ),
    ),
    list,
  );
  const said = make("p", { class: "soft", role: "status" });
  const element = make("div", { class: "scroll" }, said, table);
  const lines = new Map();

  async function look() {
    try {
      const { rows } = await cypher(own);
      const running = rows.filter(([, text]) => text !== own).sort(([, , a], [, , b]) => b - a);
      table.hidden = !running.length;
      said.textContent = running.length ? "" : "No transaction runs on this server now.";
      // Lines stay where they are while somebody aims at a button.
      const ids = new Set(running.map(([id]) => id));
      for (const [id, { line }] of lines) {
        if (ids.has(id)) continue;
        line.remove();
        lines.delete(id);
      }
      for (const [id, text, time, status, user, address, memory] of running) {
        if (!lines.has(id)) lines.set(id, makeLine(id, [user, address].filter(Boolean).join(" at ")));
        lines.get(id).show({ text, time, status, memory });
      }
    } catch (problem) {
      said.textContent = problem.message;
    }
  }

  function makeLine(id, client) {
    const statement = make("td");
    const used = make("td", { class: "number" });
    const since = make("td", { class: "number" });
    const stop = button(
      "End",
      async () => {
        stop.disabled = true;
        try {
          await cypher(`TERMINATE TRANSACTION ${literal(id)}`);
        } catch (problem) {
          said.textContent = problem.message;
        }
        await look();
      },
      { class: "harm", "aria-label": `End ${id}` },
    );
    const line = make("tr", {}, statement, make("td", {}, client), used, since, make("td", {}, stop));
    list.append(line);
    return {
      line,
      show({ text, time, status, memory }) {
        const isSlow = time >= slowMilliseconds;
        // An unchanged statement stays, so that it can be selected and copied.
        if (statement.textContent !== text) put(statement, text ? statementLine(text) : "Open, between statements");
        put(used, bytes(memory));
        put(since, make("span", { class: isSlow && "tag warning" }, status === "Terminated" ? "ends" : duration(time)));
        if (status === "Terminated") stop.disabled = true;
      },
    };
  }

  return { element, refresh: look };
}
