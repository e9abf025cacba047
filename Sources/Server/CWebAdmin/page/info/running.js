// The statements that run on this server, each with a button that ends it.
import { button, make } from "../dom.js";
import { duration } from "../format.js";
import { statementLine } from "../cypher/table.js";
import { literal } from "../cypher/text.js";
import { cypher } from "../server.js";
import { regularly } from "../status.js";

const own = "SHOW TRANSACTIONS YIELD transactionId, currentQuery, elapsedTimeMillis, status";

export function runningQueries() {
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
        ["Statement", "Runs for", ""].map(title => make("th", { scope: "col" }, title)),
      ),
    ),
    list,
  );
  const said = make("p", { class: "soft", role: "status" });
  const element = make("div", { class: "card stack" }, said, table);
  const lines = new Map();
  let end;

  async function look() {
    try {
      const { rows } = await cypher(own);
      const running = rows.filter(([, text]) => text !== own);
      table.hidden = !running.length;
      said.textContent = running.length
        ? "These statements run on this server now."
        : "No statement runs on this server now.";
      // Lines stay where they are while somebody aims at a button.
      const ids = new Set(running.map(([id]) => id));
      for (const [id, { line }] of lines) {
        if (ids.has(id)) continue;
        line.remove();
        lines.delete(id);
      }
      for (const [id, text, time, status] of running) {
        if (!lines.has(id)) lines.set(id, makeLine(id, text));
        lines.get(id).show(time, status);
      }
    } catch (problem) {
      said.textContent = problem.message;
    }
  }

  function makeLine(id, text) {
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
    const line = make("tr", {}, make("td", {}, statementLine(text)), since, make("td", {}, stop));
    list.append(line);
    return {
      line,
      show(time, status) {
        since.textContent = status === "Terminated" ? "ends" : duration(time);
        if (status === "Terminated") stop.disabled = true;
      },
    };
  }

  return {
    element,
    enter() {
      end = regularly(1500, look);
    },
    leave() {
      end?.();
    },
  };
}
