// The panel beside the editor: the graph's labels, types and keys, each a button that shows some of its elements.
import { name } from "../cypher/text.js";
import { graphNames, labelCounts, watchNames } from "../cypher/words.js";
import { button, make, put } from "../dom.js";
import { compact } from "../format.js";
import { colourOf } from "../graph/looks.js";
import { someNodes } from "../graph/search.js";
import { sampleButton } from "./sample.js";

/** So many names of a kind are listed until somebody asks for all. */
const listedCount = 30;

const someRelationships = type => `MATCH (a)-[r:${name(type)}]->(b) RETURN a, r, b LIMIT 50`;

function someValues(key) {
  const rows = (pattern, entity) =>
    `MATCH ${pattern} WHERE e.${name(key)} IS NOT NULL RETURN ${entity} AS of, e.${name(key)} AS value LIMIT 25`;
  return `${rows("(e)", "labels(e)")}\nUNION ALL\n${rows("()-[e]->()", "type(e)")}`;
}

/**
 * @param {import("./results.js").Results} results
 * @param {HTMLElement} saved the list of saved queries
 */
export function sidePanel(results, saved) {
  const names = make("div", { class: "stack" });
  const element = make("aside", { class: "side", "aria-label": "In this graph" }, names, saved);
  let latest;

  async function refresh() {
    const own = (latest = graphNames());
    const { labels, types, keys } = await own;
    const counts = await labelCounts(labels);
    if (own !== latest) return;
    const present = labels.filter(label => counts.get(label) !== 0);
    const labelButton = label =>
      button(
        [
          make("span", { class: "dot", style: { background: colourOf(label) } }),
          make("span", { class: "grow" }, label),
          counts.has(label) && make("small", {}, compact(counts.get(label))),
        ],
        () => results.run(someNodes([label])),
        { class: "label" },
      );
    const chip = statementFor => text => button(text, () => results.run(statementFor(text)), { class: "chip mono" });
    put(
      names,
      section("Labels", present, labelButton),
      section("Relationship types", types, chip(someRelationships)),
      section("Property keys", keys, chip(someValues)),
      present.length > 0 && button("Draw the schema", () => results.run(":schema")),
      sampleButton(results, { asksFirst: present.length > 0 }),
    );
  }

  watchNames(refresh);
  return { element, refresh };
}

function section(title, names, buttonFor) {
  const sorted = names.toSorted((a, b) => a.localeCompare(b));
  const showAll = button(`Show all ${sorted.length}`, () => put(list, sorted.map(buttonFor)), { class: "link" });
  const list = make(
    "div",
    { class: "names" },
    sorted.slice(0, listedCount).map(buttonFor),
    sorted.length > listedCount && showAll,
    !sorted.length && make("small", {}, "None yet"),
  );
  return make("section", { "aria-label": title }, make("h3", {}, title), list);
}
