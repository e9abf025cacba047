// What the server is busy with, and below that the management beans. `#/info/org.neo4j/High%20Availability/` opens one of those.
import { make, put } from "../dom.js";
import { cypher } from "../server.js";
import { regularly } from "../status.js";
import { beanBrowser } from "./attributes.js";
import { checkpoints, memoryBudget, queryTimes } from "./load.js";
import { Metrics } from "./metrics.js";
import { runningTransactions } from "./running.js";
import { latestSlowQueries } from "./slow.js";

const refreshMilliseconds = 2000;

export function create() {
  const running = runningTransactions();
  const slow = latestSlowQueries();
  const cards = [
    { title: "Memory budget", describe: memoryBudget, content: make("div", { class: "stack" }) },
    { title: "Checkpoints", describe: checkpoints, content: make("div", { class: "stack" }) },
    { title: "Query times", describe: queryTimes, content: make("div", { class: "stack" }) },
  ];
  const said = make("p", { class: "note bad", role: "alert", hidden: true });
  const beans = beanBrowser();
  const background = make(
    "details",
    { class: "background", ontoggle: () => background.open && beans.refresh() },
    make("summary", {}, "Management beans of Neo4j 1.8, with the configuration"),
    beans.element,
  );
  const element = make(
    "div",
    { class: "page" },
    make("h1", {}, "Server"),
    said,
    make(
      "div",
      { class: "loads" },
      cards.map(({ title, content }) => card(title, content)),
    ),
    card("Running transactions", running.element),
    card("Slow queries", slow.element),
    background,
  );
  let settings = {};
  let end;

  async function showLoad() {
    try {
      const metrics = await Metrics.read();
      for (const { describe, content } of cards) put(content, describe(metrics, settings));
      said.hidden = true;
    } catch (problem) {
      said.textContent = problem.message;
      said.hidden = false;
    }
  }

  return {
    element,
    async enter([domain, bean], isNew) {
      if (isNew) {
        const known = readSettings().then(values => (settings = values));
        end = regularly(refreshMilliseconds, () =>
          Promise.all([known.then(showLoad), running.refresh(), slow.refresh()]),
        );
      }
      if (domain !== "org.neo4j") return;
      beans.choose(bean);
      background.open = true;
      await beans.refresh();
      background.scrollIntoView({ block: "nearest" });
    },
    leave() {
      end?.();
    },
  };
}

const card = (title, content) =>
  make("section", { class: "card", "aria-label": title }, make("h2", {}, title), content);

/** @returns {Promise<Record<string, string>>} none for a user who may not see them */
async function readSettings() {
  try {
    return Object.fromEntries((await cypher("SHOW SETTINGS YIELD name, value")).rows);
  } catch {
    return {};
  }
}
