// The button that loads the sample graph.
import { button } from "../dom.js";
import { ask, cypher } from "../server.js";

const firstLook = "MATCH (bird:Bird)-->(:Family {name: 'Falcons'}) MATCH (bird)-[r]->(other) RETURN bird, r, other";
const question = "Add the sample's birds to this graph? Your own nodes stay as they are.";

/**
 * @param {import("./results.js").Results} results
 * @param {{ asksFirst: boolean }} options `asksFirst` is for a graph that holds something
 */
export function sampleButton(results, { asksFirst }) {
  async function load() {
    if (asksFirst && !confirm(question)) return;
    element.disabled = true;
    const loading = ask("webadmin/sample/graph.cypher", { headers: { Accept: "text/plain" } }).then(cypher);
    const isLoaded = await results.show("Load the sample graph", loading);
    element.disabled = false;
    if (isLoaded) await results.run(firstLook);
  }

  const element = button("Load the sample graph", load, { class: "sample" });
  return element;
}
