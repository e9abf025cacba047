// The figures over time: from the server's history where it keeps one, otherwise from what this page has seen.
import { Metrics } from "../info/metrics.js";
import { ask, send } from "../server.js";

const kept = 720;
const seen = [];
let hasHistory = true;

/** Looks at the server once and remembers what it found. */
export async function sample() {
  const answer = await send("metrics");
  if (!answer.ok) return;
  const metrics = new Metrics(answer.text);
  seen.push({
    time: Date.now(),
    node_count: metrics.sum("martlet_nodes"),
    relationship_count: metrics.sum("martlet_relationships"),
    request_count: metrics.sum("martlet_http_requests_total"),
    transaction_count: metrics.sum("martlet_last_transaction"),
    memory_bytes: metrics.sum("process_resident_memory_bytes"),
    store_bytes: null,
  });
  if (seen.length > kept) seen.shift();
}

/**
 * The figures of a span: `hour`, `day` or `month`.
 *
 * @returns `{ isKept, times, data }`: `isKept` tells whether the server has a history; times are in milliseconds; `data` has a list
 *   of values, or null, by name
 */
export async function figures(span) {
  if (hasHistory) {
    try {
      const history = await ask(`db/manage/server/monitor/fetch?span=${span}`);
      return { isKept: true, times: history.timestamps.map(time => time * 1000), data: history.data };
    } catch (problem) {
      if (problem.status !== 404) throw problem;
      hasHistory = false;
    }
  }
  const data = {};
  for (const name of Object.keys(seen[0] ?? {})) data[name] = seen.map(entry => entry[name]);
  return { isKept: false, times: seen.map(entry => entry.time), data };
}

/** Counters as rates a second. A counter that begins anew, as after a restart, leaves a gap. */
export function rates(times, counters = []) {
  return counters.map((value, index) => {
    const before = counters[index - 1];
    const seconds = (times[index] - times[index - 1]) / 1000;
    return value === null || before === null || before === undefined || value < before || seconds <= 0
      ? null
      : (value - before) / seconds;
  });
}
