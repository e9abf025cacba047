// The server's metrics, read from Prometheus' text.
import { ask } from "../server.js";

/** @typedef {{ name: string, labels: Record<string, string>, value: number }} Sample */

export class Metrics {
  /** @type {Sample[]} */
  #samples = [];

  /** Asks the server. */
  static async read() {
    return new Metrics(await ask("metrics", { headers: { Accept: "text/plain" } }));
  }

  /** @param {string} text */
  constructor(text) {
    for (const [, name, labelText = "", value] of text.matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)) {
      const pairs = [...labelText.matchAll(/(\w+)="((?:\\.|[^"\\])*)"/g)].map(([, key, label]) => [key, label]);
      this.#samples.push({ name, labels: Object.fromEntries(pairs), value: Number(value) });
    }
  }

  /**
   * @param {string} name
   * @returns {Sample[]}
   */
  all(name) {
    return this.#samples.filter(sample => sample.name === name);
  }

  /**
   * The values of a name added up; null if the server has none.
   *
   * @param {string} name
   * @param {(labels: Record<string, string>) => boolean} [isCounted]
   * @returns {number | null}
   */
  sum(name, isCounted = () => true) {
    const counted = this.all(name).filter(({ labels }) => isCounted(labels));
    return counted.length ? counted.reduce((sum, { value }) => sum + value, 0) : null;
  }
}
