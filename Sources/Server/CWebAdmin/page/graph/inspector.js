// The side of the picture: what the selected element holds, or what the colours mean.
import { button, icon, iconButton, make, put } from "../dom.js";
import { count, number } from "../format.js";
import { abbreviated } from "../cypher/abbreviation.js";
import {
  applyLooks,
  captionKeyOf,
  colourKeyOf,
  colourOf,
  fillOf,
  nameOf,
  palette,
  setLook,
  sizeKeyOf,
} from "./looks.js";
import { neighbours } from "./search.js";

const listed = 100;

/**
 * @param {object} calls `expand(node)`, `connect(node)`, `edit(element)`, `erase(element)`, `hide(element)`, `select(element)`,
 *   `visit(result, id)`, which puts a neighbour into the picture; `redraw()`; `rearrange()`, after sizes have changed
 */
export function inspector(scene, calls) {
  const element = make("aside", { class: "inspector", "aria-label": "Details" });
  let shown = null;

  function show(selected) {
    shown = selected;
    put(element, ...(selected ? (selected.links ? node(selected) : link(selected)) : legend()));
  }

  const close = () => iconButton("close", "Close", () => calls.select(null));

  const properties = ({ properties }) => {
    const entries = Object.entries(properties);
    if (!entries.length) return make("p", { class: "soft" }, "No properties");
    return make(
      "dl",
      { class: "properties" },
      entries.map(([key, value]) => [make("dt", {}, key), make("dd", {}, abbreviated(value))]),
    );
  };

  // MARK: A node

  function node(selected) {
    if (selected.isGroup) return group(selected);
    const relations = make("section", { class: "stack" }, make("p", { class: "soft" }, "…"));
    listRelations(selected, relations);
    return [
      make(
        "div",
        { class: "row spread" },
        make(
          "h2",
          { class: "grow" },
          make("span", { class: "dot", style: { background: fillOf(selected) } }),
          " ",
          nameOf(selected),
        ),
        close(),
      ),
      make(
        "div",
        { class: "row" },
        selected.labels.map(label => make("span", { class: "tag" }, label)),
        make("small", {}, `id ${selected.id}`),
      ),
      properties(selected),
      make(
        "div",
        { class: "row" },
        button([icon("spread"), "Show neighbours"], () => calls.expand(selected), { class: "main" }),
        button([icon("link"), "Add relationship"], () => calls.connect(selected)),
        button([icon("edit"), "Edit"], () => calls.edit(selected)),
        button("Hide", () => calls.hide(selected)),
        button([icon("bin"), "Delete"], () => calls.erase(selected), { class: "harm" }),
      ),
      relations,
    ];
  }

  async function listRelations(selected, place) {
    let result;
    try {
      result = await neighbours([selected.id], { most: listed });
    } catch (problem) {
      put(place, make("p", { class: "soft" }, problem.message));
      return;
    }
    if (shown !== selected) return;
    const groups = new Map();
    const byType = [...result.relationships.values()].sort((a, b) => a.type.localeCompare(b.type));
    for (const { id, type, startNode, endNode } of byType) {
      const isOutgoing = startNode === selected.id;
      const key = isOutgoing ? `${type} →` : `← ${type}`;
      const other = result.nodes.get(isOutgoing ? endNode : startNode);
      groups.set(key, [...(groups.get(key) ?? []), { id, other }]);
    }
    const isCut = result.rows.length === listed;
    put(
      place,
      make("h3", {}, isCut ? `The first ${listed} relationships` : groups.size ? "Relationships" : "No relationships"),
      ...[...groups].map(([key, list]) =>
        make(
          "div",
          {},
          make("div", { class: "row spread" }, make("code", {}, key), make("small", {}, list.length)),
          make(
            "ul",
            { class: "others" },
            list.map(({ other }) =>
              make(
                "li",
                {},
                button(nameOf(other), () => calls.visit(result, other.id), { class: "link" }),
              ),
            ),
          ),
        ),
      ),
    );
  }

  const group = selected => [
    make("div", { class: "row spread" }, make("h2", {}, selected.labels.join(":") || "Without a label"), close()),
    make("p", {}, `${selected.count ? count(selected.count, "node") : "All nodes of this label"}, drawn as one.`),
    button("Show some of them", () => calls.sample(selected.labels), { class: "main" }),
  ];

  // MARK: A relationship

  const link = selected => [
    make("div", { class: "row spread" }, make("h2", {}, selected.type), close()),
    make(
      "p",
      {},
      button(nameOf(selected.source), () => calls.select(selected.source), { class: "link" }),
      " → ",
      button(nameOf(selected.target), () => calls.select(selected.target), { class: "link" }),
    ),
    selected.source.isGroup
      ? make(
          "p",
          {},
          `${selected.count ? count(selected.count, "relationship") : "All such relationships"}, drawn as one.`,
        )
      : [
          properties(selected),
          make(
            "div",
            { class: "row" },
            button([icon("edit"), "Edit"], () => calls.edit(selected)),
            button("Hide", () => calls.hide(selected)),
            button([icon("bin"), "Delete"], () => calls.erase(selected), { class: "harm" }),
          ),
        ],
  ];

  // MARK: What the colours mean

  function legend() {
    const counts = new Map();
    for (const { labels, isGroup, count = isGroup ? 0 : 1 } of scene.nodes.values())
      counts.set(labels[0] ?? "", (counts.get(labels[0] ?? "") ?? 0) + count);
    if (!counts.size) return [];
    return [
      make("h2", {}, "In the picture"),
      make(
        "div",
        { class: "legend" },
        [...counts].map(([label, amount]) =>
          make(
            "details",
            { name: "look" },
            make(
              "summary",
              {},
              make("span", { class: "dot", style: { background: colourOf(label) } }),
              make("span", { class: "grow" }, label || "without a label"),
              amount > 0 && make("small", {}, number(amount)),
            ),
            looks(label),
          ),
        ),
      ),
      make(
        "p",
        { class: "soft" },
        "Click a node to see what it holds, double-click to see its neighbours. Drag a node to where it should stay. After a click into the picture the wheel zooms.",
      ),
    ];
  }

  /** The colour of a label, and the properties that name, colour and size its nodes. */
  function looks(label) {
    const change = look => {
      setLook(label, look);
      applyLooks(scene.nodes.values());
      if ("sizeKey" in look) calls.rearrange();
      calls.redraw();
      show(null);
    };
    const keys = new Set(
      [...scene.nodes.values()]
        .filter(({ labels }) => (labels[0] ?? "") === label)
        .slice(0, 200)
        .flatMap(({ properties }) => Object.keys(properties)),
    );
    const choice = (title, field, current, unset, more = []) =>
      make(
        "label",
        { class: "field" },
        title,
        make(
          "select",
          { onchange: event => change({ [field]: event.target.value || undefined }) },
          [["", unset], ...[...keys].map(key => [key, key]), ...more].map(([value, text]) =>
            make("option", { value, selected: value === (current ?? "") }, text),
          ),
        ),
      );
    return make(
      "div",
      { class: "stack look" },
      make(
        "div",
        { class: "row" },
        palette.map(colour =>
          make("button", {
            type: "button",
            class: "colour",
            "aria-label": `Colour ${colour}`,
            "aria-pressed": colour === colourOf(label),
            style: { background: colour },
            onclick: () => change({ colour, colourKey: undefined }),
          }),
        ),
      ),
      choice("Name in the node", "caption", captionKeyOf(label), "chosen by itself", [["#", "its id"]]),
      choice("Colour by", "colourKey", colourKeyOf(label), "its label"),
      choice("Size by", "sizeKey", sizeKeyOf(label), "its relationships"),
    );
  }

  return {
    element,
    show,
    get shown() {
      return shown;
    },
  };
}
