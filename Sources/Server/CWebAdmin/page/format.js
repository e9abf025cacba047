// How numbers, times and values are written for people.

const whole = new Intl.NumberFormat("en");
const short = new Intl.NumberFormat("en", { notation: "compact", maximumFractionDigits: 1 });

/** 12,345 */
export const number = value => (typeof value === "number" ? whole.format(value) : String(value ?? "–"));

/** 12.3K */
export const compact = value => (typeof value === "number" ? short.format(value) : "–");

/** 1 node, 2 nodes */
export const count = (amount, one, many = one + "s") => `${number(amount)} ${amount === 1 ? one : many}`;

export function bytes(value) {
  if (typeof value !== "number") return "–";
  const units = ["B", "KB", "MB", "GB", "TB"];
  let step = 0;
  for (; value >= 1024 && step < units.length - 1; step += 1) value /= 1024;
  return `${value >= 100 || step === 0 ? Math.round(value) : value.toFixed(1)} ${units[step]}`;
}

/** How long something took. */
export function duration(milliseconds) {
  if (typeof milliseconds !== "number") return "–";
  if (milliseconds < 1) return `${Math.round(milliseconds * 1000)} µs`;
  if (milliseconds < 1000) return `${milliseconds < 10 ? milliseconds.toFixed(1) : Math.round(milliseconds)} ms`;
  if (milliseconds < 60_000) return `${(milliseconds / 1000).toFixed(1)} s`;
  return `${Math.floor(milliseconds / 60_000)} min ${Math.round((milliseconds % 60_000) / 1000)} s`;
}

/** How long ago a moment was, as people say it: 4 minutes. */
export function since(text, now = Date.now()) {
  const seconds = Math.max(0, Math.round((now - Date.parse(text)) / 1000));
  for (const [size, name] of [
    [86_400, "day"],
    [3600, "hour"],
    [60, "minute"],
  ]) {
    if (seconds >= size) return count(Math.floor(seconds / size), name);
  }
  return count(seconds, "second");
}

/** Any value as a line of text; texts as they are. */
export function plain(value) {
  if (value === null || value === undefined) return "null";
  return typeof value === "string" ? value : notation(value);
}

/** Any value as one would write it in a query. */
export function notation(value) {
  if (Array.isArray(value)) return `[${value.map(notation).join(", ")}]`;
  if (value instanceof Exact) return value.text;
  if (value && typeof value === "object") {
    return `{${Object.entries(value)
      .map(([key, entry]) => `${key}: ${notation(entry)}`)
      .join(", ")}}`;
  }
  return typeof value === "string" ? JSON.stringify(value) : String(value);
}

/** A number that JavaScript would write in another way than the server did: 9007199254740993, 1.0. */
export class Exact {
  constructor(text) {
    this.text = text;
  }
  toString() {
    return this.text;
  }
  toJSON() {
    return JSON.rawJSON ? JSON.rawJSON(this.text) : Number(this.text);
  }
}

export const shortened = (text, length) => (text.length > length ? text.slice(0, length - 1) + "…" : text);
