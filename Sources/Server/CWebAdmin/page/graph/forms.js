// Dialogs that change the graph. Each shows the statement that it will run, while people write.
import { button, make, put } from "../dom.js";
import { shortened } from "../format.js";
import { coloured } from "../cypher/table.js";
import { forgetNames, graphNames } from "../cypher/words.js";
import { cypher } from "../server.js";
import { createNode, createRelationship, erase, update } from "./changes.js";
import { nameOf } from "./looks.js";
import { nodePicker } from "./picker.js";
import { propertyRows, typesOf } from "./values.js";

/**
 * @param {object} form `title`; `content(changed)`, which makes the fields and gets a function to call after each change;
 *   `statement()`, which throws what is still wrong, and gives null while there is nothing to do; `submit`, the text of the button;
 *   `isHarmful`, for what cannot be undone
 * @returns the statement's result, or null when nobody wanted it
 */
export function ask({ title, content, statement, submit, isHarmful = false }) {
  return new Promise(resolve => {
    const preview = make("pre", { class: "statement", "aria-label": "Cypher that will be run" });
    const problem = make("p", { class: "note bad", role: "alert", hidden: true });
    const send = make("button", { class: isHarmful ? "main harm" : "main" }, submit);
    let text = null;

    const changed = () => {
      problem.hidden = true;
      try {
        text = statement();
        put(preview, ...(text ? coloured(text) : ["Nothing to do yet"]));
      } catch (error) {
        text = null;
        put(preview, error.message);
      }
      preview.classList.toggle("soft", !text);
      send.disabled = !text;
    };

    const run = async event => {
      event.preventDefault();
      if (!text) return;
      send.disabled = true;
      try {
        const result = await cypher(text);
        forgetNames();
        resolve(result);
        dialog.close();
      } catch (error) {
        problem.textContent = error.message;
        problem.hidden = false;
        send.disabled = false;
      }
    };

    const fields = content(changed);
    const dialog = make(
      "dialog",
      { "aria-label": title, onclose: () => (resolve(null), dialog.remove()) },
      make(
        "form",
        { onsubmit: run },
        make("h2", {}, title),
        fields,
        nameLists(),
        make("div", { class: "field" }, make("small", {}, "The change in Cypher, once the form is complete:"), preview),
        problem,
        make(
          "div",
          { class: "end" },
          button("Cancel", () => dialog.close()),
          send,
        ),
      ),
    );
    changed();
    document.body.append(dialog);
    dialog.showModal();
    dialog.querySelector("[autofocus]")?.focus();
  });
}

/** Names that are in the graph, for the fields to offer. */
function nameLists() {
  const lists = ["labels", "types", "keys"].map(id => make("datalist", { id }));
  graphNames().then(names => {
    for (const list of lists) list.append(...names[list.id].map(value => make("option", { value })));
  });
  return lists;
}

const field = (title, input) => make("label", { class: "field" }, title, input);

/** Labels with commas between. One that would be split, trimmed or lose a line break is written as a JSON string. */
const joinLabels = labels =>
  labels.map(label => (/^\s|\s$|[,:"\r\n]/.test(label) ? JSON.stringify(label) : label)).join(", ");
const splitLabels = text =>
  [...text.matchAll(/("(?:[^"\\]|\\.)*")|[^,:\s][^,:]*/g)].map(([part, quoted]) =>
    quoted ? JSON.parse(quoted) : part.trim(),
  );

export function addNode() {
  let label;
  let properties;
  return ask({
    title: "Add a node",
    submit: "Add node",
    content(changed) {
      label = make("input", { list: "labels", placeholder: "Person", autofocus: true, oninput: changed });
      properties = propertyRows({}, {}, changed);
      properties.add("name");
      return [field("Label", label), properties.element];
    },
    statement: () => createNode(splitLabels(label.value), properties.all()),
  });
}

/** @param {object} [to] the other node, where it is known already */
export function addRelationship(from, to) {
  let [source, target] = [from, to];
  let type;
  let properties;
  return ask({
    title: `Add a relationship of ${shortened(nameOf(from), 40)}`,
    submit: "Add relationship",
    content(changed) {
      type = make("input", {
        list: "types",
        placeholder: "write one, such as KNOWS",
        autofocus: Boolean(to),
        oninput: changed,
      });
      properties = propertyRows({}, {}, changed);
      const text = make("p", { class: "ends" });
      const show = () => {
        put(
          text,
          make("strong", {}, source ? nameOf(source) : "…"),
          " → ",
          make("strong", {}, target ? nameOf(target) : "…"),
        );
        changed();
      };
      const turn = button("Turn around", () => {
        [source, target] = [target, source];
        show();
      });
      const picker = to
        ? null
        : nodePicker(node => {
            if (source === from) target = node;
            else source = node;
            show();
          });
      queueMicrotask(show);
      return [
        picker && field("Other node", picker),
        make("div", { class: "row spread" }, text, turn),
        field("Type", type),
        properties.element,
      ];
    },
    statement() {
      if (!source || !target) throw new Error("Choose the other node.");
      if (!type.value.trim()) throw new Error("Say what the relationship is called, such as KNOWS.");
      return createRelationship(source.id, target.id, type.value.trim(), properties.all());
    },
  });
}

export async function editEntity(entity) {
  const types = await typesOf(entity);
  let labels;
  let properties;
  return ask({
    title: entity.source ? `Edit ${entity.type}` : `Edit ${shortened(nameOf(entity), 40)}`,
    submit: "Save",
    content(changed) {
      labels = entity.source
        ? null
        : make("input", { value: joinLabels(entity.labels), list: "labels", oninput: changed });
      properties = propertyRows(entity.properties, types, changed);
      return [labels && field("Labels, separated by commas", labels), properties.element];
    },
    statement() {
      const names = labels ? splitLabels(labels.value) : [];
      const before = entity.labels ?? [];
      return update(entity, {
        ...properties.changes(),
        addLabels: names.filter(name => !before.includes(name)),
        removeLabels: before.filter(name => !names.includes(name)),
      });
    },
  });
}

export function eraseEntity(entity) {
  const what = entity.source ? `the relationship ${entity.type}` : `${shortened(nameOf(entity), 40)}`;
  return ask({
    title: `Delete ${what}?`,
    submit: "Delete",
    isHarmful: true,
    content: () =>
      make(
        "p",
        {},
        entity.source
          ? "Its nodes stay."
          : "All its relationships are deleted, too, also those that the picture does not show.",
      ),
    statement: () => erase(entity),
  });
}
