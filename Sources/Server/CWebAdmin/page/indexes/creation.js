// The form that makes an index or a constraint. Its statement can be seen while somebody fills it in.
import { statementLine } from "../cypher/table.js";
import { literal, map, name } from "../cypher/text.js";
import { make, put } from "../dom.js";
import { cypher } from "../server.js";

const kinds = {
  range: { title: "Range", purpose: "Queries use it by themselves to find a value, a range or a prefix." },
  fulltext: {
    title: "Full-text",
    purpose: "Finds words in texts: CALL db.index.fulltext.queryNodes('name', 'words').",
  },
  vector: {
    title: "Vector",
    purpose: "Finds the nearest vectors: CALL db.index.vector.queryNodes('name', 10, $vector).",
  },
};
const dimensionCountMaximum = 4096;

const option = (value, text = value) => make("option", { value }, text);
const field = (title, input) => {
  input.setAttribute("aria-label", title);
  return make("label", { class: "field" }, title, input);
};

/**
 * @param {(work: () => Promise<void>) => void} attempt runs some work, shows what went wrong, and renews the view
 * @returns {HTMLFormElement}
 */
export function creationForm(attempt) {
  const kind = make(
    "select",
    {},
    Object.entries(kinds).map(([value, { title }]) => option(value, title)),
  );
  const entity = make("select", {}, option("node", "nodes"), option("relationship", "relationships"));
  const label = make("input", { list: "labels", placeholder: "Person" });
  const type = make("input", { list: "types", placeholder: "KNOWS" });
  const key = make("input", { list: "keys", placeholder: "name" });
  const title = make("input", { placeholder: "optional" });
  const isUnique = make("input", { type: "checkbox" });
  const analyzer = make("select", {}, option("", "default"));
  const dimensions = make("input", { type: "number", min: 1, max: dimensionCountMaximum, placeholder: "any" });
  const similarity = make("select", {}, option("cosine"), option("euclidean"));
  const fieldsByEntity = { node: field("Label", label), relationship: field("Relationship type", type) };
  const fieldsByKind = {
    range: make("label", { class: "row" }, isUnique, "each value only once"),
    fulltext: field("Analyzer", analyzer),
    vector: make("div", { class: "row" }, field("Dimensions", dimensions), field("Similarity", similarity)),
  };
  const purpose = make("p", { class: "soft" });
  const preview = make("div");
  const submit = make("button", { class: "main" }, "Create");
  const form = make(
    "form",
    { class: "card stack", "aria-label": "New index", oninput: show, onsubmit: create },
    make("h2", {}, "New index"),
    make(
      "div",
      { class: "row fields-in-row" },
      field("Kind", kind),
      field("On", entity),
      Object.values(fieldsByEntity),
      field("Property", key),
      field("Name of the index", title),
      Object.values(fieldsByKind),
      submit,
    ),
    purpose,
    preview,
  );

  /** @returns {string | null} null while the form is not complete */
  function statement() {
    const isOfNodes = entity.value === "node";
    const variable = isOfNodes ? "n" : "r";
    const token = (isOfNodes ? label : type).value.trim();
    const keys = key.value
      .split(",")
      .map(part => part.trim())
      .filter(Boolean);
    if (!token || !keys.length) return null;
    const properties = keys.map(part => `${variable}.${name(part)}`).join(", ");
    const named = title.value.trim() ? `${name(title.value.trim())} ` : "";
    const place = named + (isOfNodes ? `FOR (n:${name(token)})` : `FOR ()-[r:${name(token)}]-()`);
    if (kind.value === "fulltext") {
      const config = { "fulltext.analyzer": analyzer.value };
      return `CREATE FULLTEXT INDEX ${place} ON EACH [${properties}]${options(config)}`;
    }
    if (kind.value === "vector") {
      const config = { "vector.dimensions": dimensions.valueAsNumber, "vector.similarity_function": similarity.value };
      return `CREATE VECTOR INDEX ${place} ON (${properties})${options(config)}`;
    }
    if (isUnique.checked) return `CREATE CONSTRAINT ${place} REQUIRE (${properties}) IS UNIQUE`;
    return `CREATE INDEX ${place} ON (${properties})`;
  }

  function show() {
    for (const [value, element] of Object.entries(fieldsByEntity)) element.hidden = value !== entity.value;
    for (const [value, element] of Object.entries(fieldsByKind)) element.hidden = value !== kind.value;
    // A field that is not seen must not keep the form from being sent.
    dimensions.disabled = kind.value !== "vector";
    const text = statement();
    const procedure = entity.value === "node" ? "queryNodes" : "queryRelationships";
    purpose.textContent = kinds[kind.value].purpose.replace("queryNodes", procedure);
    submit.disabled = !text;
    preview.hidden = !text;
    put(preview, text && statementLine(text));
  }

  function create(event) {
    event.preventDefault();
    const text = statement();
    attempt(async () => {
      await cypher(text);
      form.reset();
      show();
    });
  }

  analyzerNames().then(names => analyzer.append(...names.map(text => option(text))));
  show();
  return form;
}

/** The OPTIONS clause for the settings that have a value. */
function options(config) {
  const entries = Object.entries(config).filter(([, value]) => value);
  if (!entries.length) return "";
  return `\nOPTIONS {indexConfig: ${map(entries.map(([key, value]) => [key, literal(value)]))}}`;
}

async function analyzerNames() {
  try {
    const { rows } = await cypher("CALL db.index.fulltext.listAvailableAnalyzers() YIELD analyzer RETURN analyzer");
    return rows.flat().sort();
  } catch {
    return [];
  }
}
