// The cards that tell how loaded the server is: its memory budget, its checkpoints, and the times of its queries.
import { make } from "../dom.js";
import { bytes, count, duration, number, since } from "../format.js";

/** @typedef {import("./metrics.js").Metrics} Metrics */
/** @typedef {Record<string, string>} Settings values by key; none for a user who may not see them */

const memoryUses = {
  requests: "Requests being read",
  queries: "Queries",
  transactions: "Open transactions",
  results: "Results on their way",
  caches: "Caches",
  graphs: "Named graphs",
  decoded_columns: "Decoded columns",
  unmerged_changes: "Changes since the last checkpoint",
  old_snapshots: "Old snapshots still being read",
  maintenance: "Indexes being built",
};

/** Limits of the buckets of the server's histograms, in seconds. */
const slowSeconds = [0.1, 1, 5, 30];
/** The routes that run Cypher. */
const cypherRoute = /\/(tx|transaction|query|cypher)\b/;

const line = (title, ...values) =>
  make(
    "tr",
    {},
    make("th", { scope: "row" }, title),
    values.map(value => make("td", { class: "number" }, value)),
  );

const facts = (...lines) => make("table", { class: "facts" }, lines);

/** @param {Metrics} metrics */
export function memoryBudget(metrics) {
  const budget = metrics.sum("martlet_memory_budget_bytes");
  const used = metrics.sum("martlet_memory_reserved_bytes");
  const refusals = metrics.sum("martlet_memory_refusals_total");
  const uses = metrics.all("martlet_memory_reserved_bytes");
  return [
    make("p", {}, make("span", { class: "figure" }, bytes(used)), ` of ${bytes(budget)} in use`),
    make("meter", { value: used, max: budget, "aria-label": "Share of the budget in use" }),
    refusals > 0 && make("p", { class: "note warning" }, `The budget had no room for ${count(refusals, "request")}.`),
    facts(
      uses.map(({ labels, value }) => line(memoryUses[labels.use] ?? labels.use, bytes(value))),
      line("Spilled to disk", bytes(metrics.sum("martlet_spill_bytes"))),
    ),
  ];
}

/**
 * @param {Metrics} metrics
 * @param {Settings} settings
 */
export function checkpoints(metrics, settings) {
  const applied = metrics.sum("martlet_applied_transaction");
  const merged = metrics.sum("martlet_checkpointed_transaction");
  const waiting = Math.max(0, applied - merged);
  const setting = (title, key) => key in settings && line([title, " ", make("code", {}, key)], settings[key]);
  return [
    make("p", {}, make("span", { class: "figure" }, count(waiting, "transaction")), " since the last checkpoint"),
    make("p", { class: "soft" }, "They are safe in the log. A checkpoint merges their changes into the store files."),
    facts(
      line("Their changes in memory", bytes(metrics.sum("martlet_overlay_bytes"))),
      line("Last transaction", number(applied)),
      line("Last transaction in the store files", number(merged)),
      line("Checkpoints since the start", number(metrics.sum("martlet_checkpoints_total"))),
      lastCheckpoint(metrics),
      setting("Due at the latest with", "martlet.checkpoint.threshold"),
      setting("Due at the latest after", "martlet.checkpoint.interval"),
    ),
  ];
}

/** @param {Metrics} metrics */
function lastCheckpoint(metrics) {
  const endSeconds = metrics.sum("martlet_last_checkpoint_timestamp_seconds");
  if (!endSeconds) return null;
  return [
    line("The last one ended", since(new Date(endSeconds * 1000).toISOString())),
    line("It took", duration(metrics.sum("martlet_last_checkpoint_seconds") * 1000)),
  ];
}

/**
 * @param {Metrics} metrics
 * @param {Settings} settings
 */
export function queryTimes(metrics, settings) {
  const histograms = [
    { name: "martlet_bolt_statement_seconds", isCounted: () => true },
    { name: "martlet_http_request_seconds", isCounted: ({ route }) => cypherRoute.test(route) },
  ];
  const total = ({ name, isCounted }) => metrics.sum(`${name}_count`, isCounted) ?? 0;
  const within = ({ name, isCounted }, seconds) =>
    metrics.sum(`${name}_bucket`, labels => isCounted(labels) && Number(labels.le) === seconds) ?? 0;
  const slowerThan = seconds => histograms.map(histogram => number(total(histogram) - within(histogram, seconds)));
  const head = make(
    "tr",
    {},
    make("th", { scope: "col" }, "Since the server started"),
    ["Bolt statements", "HTTP requests"].map(title => make("th", { scope: "col", class: "number" }, title)),
  );
  return [
    facts(
      head,
      line("All", ...histograms.map(histogram => number(total(histogram)))),
      slowSeconds.map(seconds => line(`Over ${seconds} s`, ...slowerThan(seconds))),
    ),
    logAdvice(settings["martlet.query.log_threshold"]),
  ];
}

function logAdvice(threshold) {
  if (threshold === undefined) return null;
  const key = make("code", {}, "martlet.query.log_threshold");
  if (Number.parseFloat(threshold) === 0) {
    return make(
      "p",
      { class: "soft" },
      "Queries that take a second or longer are listed below. Set ",
      key,
      " to choose that time, and to have them in the server's log with their plans.",
    );
  }
  const withUnit = /\d$/.test(threshold) ? `${threshold} ms` : threshold;
  return make(
    "p",
    { class: "soft" },
    `Queries that take ${withUnit} or longer are listed below, and in the server's log with their plans (`,
    key,
    ").",
  );
}
