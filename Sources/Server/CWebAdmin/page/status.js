// What the server says of itself, asked anew every few seconds while somebody looks at the page.
import { ask } from "./server.js";

const interval = 3000;
// A frozen server keeps its connections open.
const patience = 5000;
const watchers = new Set();
let latest;
let timer;

async function look() {
  clearTimeout(timer);
  try {
    latest = { status: await ask("hastatus", { signal: AbortSignal.timeout(patience) }) };
  } catch (problem) {
    latest = { status: latest?.status, problem };
  }
  for (const watcher of watchers) watcher(latest.status, latest.problem);
  if (watchers.size && !document.hidden) timer = setTimeout(look, interval);
}

/**
 * Calls `watcher(status, problem)` now and whenever the server was asked again. `problem` is there while the server does not
 * answer; `status` is what it said last. Returns a function that ends this.
 */
export function watchStatus(watcher) {
  watchers.add(watcher);
  if (latest) watcher(latest.status, latest.problem);
  if (watchers.size === 1) look();
  return () => watchers.delete(watcher);
}

/** Asks at once, after something was changed. */
export const refreshStatus = look;

document.addEventListener("visibilitychange", () => {
  if (!document.hidden && watchers.size) look();
});

/** Calls `work` now and every so many milliseconds while the page can be seen. Returns a function that ends this. */
export function regularly(milliseconds, work) {
  let timer;
  let hasEnded = false;
  const turn = async () => {
    if (!document.hidden) await work();
    if (!hasEnded) timer = setTimeout(turn, milliseconds);
  };
  turn();
  return () => {
    hasEnded = true;
    clearTimeout(timer);
  };
}
