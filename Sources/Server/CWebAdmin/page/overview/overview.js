// Who is master, whether all is well, and how much the server does.
import { button, icon, make, put } from "../dom.js";
import { bytes, compact, number } from "../format.js";
import { beanValues } from "../info/beans.js";
import { regularly, watchStatus } from "../status.js";
import { assess, distance, masterOf } from "./assessment.js";
import { chart } from "./chart.js";
import { figures, rates, sample } from "./figures.js";

const perSecond = value => `${value < 10 ? value.toFixed(1) : compact(value)} /s`;

export function create() {
  const head = make("section", { class: "assessment" });
  const members = make("section", { class: "members", "aria-label": "Members" });
  const search = searchForm();
  const charts = {
    node_count: chart("Nodes", number),
    relationship_count: chart("Relationships", number),
    requests: chart("Requests", perSecond, { startsAtZero: true }),
    writes: chart("Transactions that wrote", perSecond, { startsAtZero: true }),
    memory_bytes: chart("Memory", bytes),
    store_bytes: chart("Files on disk", bytes),
  };
  let span = "hour";
  const spans = ["hour", "day", "month"].map(name =>
    button(`Last ${name}`, () => {
      span = name;
      showFigures();
    }),
  );
  const choice = make("div", { class: "choice", role: "group", "aria-label": "Time" }, spans);
  const origin = make("small", { hidden: true }, "Since this page was opened");
  const element = make(
    "div",
    { class: "page" },
    head,
    members,
    search,
    make("div", { class: "row spread" }, make("h2", {}, "Activity of this server"), choice, origin),
    make(
      "div",
      { class: "charts" },
      Object.values(charts).map(chart => chart.element),
    ),
  );

  let settings = {};
  let ends = [];

  function showStatus(status, problem) {
    if (problem || !status) {
      put(head, make("h1", {}, "This server does not answer"), make("p", { class: "soft" }, problem?.message ?? ""));
      members.hidden = true;
      return;
    }
    const { level, headline, notes } = assess(status, settings.coordinatorCount);
    put(
      head,
      make("h1", {}, make("span", { class: `dot ${level}` }), headline),
      make("p", { class: "soft" }, summary(status, notes)),
      notes.map(({ level, text }) => make("p", { class: `note ${level}`, role: "status" }, text)),
    );
    put(members, ...status.members.map(member => card(member, status)));
    members.hidden = !status.members.length;
  }

  async function showFigures() {
    const { isKept, times, data } = await figures(span);
    choice.hidden = !isKept;
    origin.hidden = isKept;
    spans.forEach((button, index) => button.setAttribute("aria-pressed", ["hour", "day", "month"][index] === span));
    const shown = { ...data, requests: rates(times, data.request_count), writes: rates(times, data.transaction_count) };
    for (const [name, chart] of Object.entries(charts)) {
      const values = shown[name] ?? [];
      // What nobody knows needs no place.
      chart.element.hidden = !values.some(value => value !== null);
      chart.show(times, values);
    }
  }

  return {
    element,
    enter(path, isNew) {
      if (!isNew) return;
      beanValues("Configuration").then(
        values => {
          const isEmbedded = (values["ha.coordination"] ?? "embedded") === "embedded";
          const coordinators = values["ha.coordinators"]?.split(",").filter(Boolean).length;
          settings = { coordinatorCount: isEmbedded ? coordinators : undefined };
        },
        () => {},
      );
      ends = [
        watchStatus(showStatus),
        regularly(5000, async () => {
          try {
            await sample();
            await showFigures();
          } catch {
            // The head of the page says that the server does not answer.
          }
        }),
      ];
    },
    leave() {
      for (const end of ends) end();
    },
  };
}

function summary(status, notes) {
  const version = `Martlet ${status.version}.`;
  if (status.standby) return `This server is a standby: it serves reads, and its primary takes the writes. ${version}`;
  if (status.mode !== "HA") return `This server stands alone and takes reads and writes. ${version}`;
  const master = masterOf(status);
  const well = notes.some(({ level }) => level !== "good") ? "" : `All ${status.members.length} members work. `;
  const own =
    master?.id === status.server_id ? "You are on its page." : `You are on the page of member ${status.server_id}.`;
  return `${well}Writes sent to any member go to the master. ${own} ${version}`;
}

function card(member, status) {
  const isOwn = member.id === status.server_id;
  const step = distance(member, status);
  const isStopped = member.role === "master" && status.obstacle && status.problem;
  const ofMaster = isStopped ? status.obstacle.summary : "takes the writes";
  const counts = ["master", "slave"].includes(member.role) && (member.in_sync_set || member.slave_only);
  const isWell = counts && !member.drained && !isStopped;
  const level = member.role === "unreachable" ? "bad" : isWell ? "good" : "warning";
  const name = `Member ${member.id}`;
  const address = member.http_address;
  const title = isOwn || !address ? name : make("a", { href: pageOf(address) }, name);
  return make(
    "article",
    { class: `card member${isOwn ? " own" : ""}` },
    make(
      "div",
      { class: "row spread" },
      make("h2", {}, title),
      make("span", { class: `tag ${member.role === "master" ? "master" : ""}` }, member.role),
    ),
    make(
      "div",
      { class: "row" },
      make("span", { class: `dot ${level}` }),
      member.drained ? "drained" : (step ?? (member.role === "master" ? ofMaster : "its page shows its lag")),
    ),
    make("small", {}, isOwn ? "this page" : (address ?? member.address)),
  );
}

/** The same page at another member. */
export const pageOf = address => `${location.protocol}//${address}/webadmin/`;

function searchForm() {
  const field = make("input", {
    class: "grow",
    type: "search",
    placeholder: "Find a node by a name or any other text",
    "aria-label": "Find a node",
  });
  return make(
    "form",
    {
      class: "row",
      role: "search",
      onsubmit(event) {
        event.preventDefault();
        if (field.value.trim()) location.hash = `#/query/find/${encodeURIComponent(field.value.trim())}`;
        field.value = "";
      },
    },
    field,
    make("button", { class: "main" }, icon("search"), "Show in the graph"),
  );
}
