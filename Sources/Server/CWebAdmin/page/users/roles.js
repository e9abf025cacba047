// Roles of one's own, and their privileges.
import { button, make, put } from "../dom.js";
import { cypher } from "../server.js";

export const builtInRoles = ["reader", "editor", "publisher", "architect", "admin"];

const quoted = name => `\`${name.replaceAll("`", "``")}\``;
const examples = [
  "ACCESS ON DATABASE *",
  "MATCH {*} ON GRAPH * NODES Label",
  "READ {key} ON GRAPH *",
  "WRITE ON GRAPH *",
  "EXECUTE PROCEDURE apoc.* ON DBMS",
];

/**
 * The card of the roles. It stays hidden until `show` has succeeded.
 *
 * @param {Function} say tells an outcome, with its level and its text
 * @param {Function} changed is called after each change
 */
export function createRoles(say, changed) {
  let names = [];
  const choice = make("select", { "aria-label": "Role", onchange: () => show().catch(complain) });
  const privileges = make("ul", { class: "privileges" });
  const drop = button("Drop role", dropChosen, { class: "harm" });
  const newName = make("input", { required: true });
  const original = make("select");
  const verb = make("select", { "aria-label": "Grant or deny" }, ["GRANT", "DENY"].map(option));
  const words = make("input", {
    class: "grow",
    "aria-label": "Privilege",
    list: "privilege-examples",
    placeholder: examples[1],
    required: true,
  });
  const preview = make("code", { class: "soft", "aria-label": "Statement" });

  const creation = form("Create role", create, [
    make("label", { class: "row" }, "New role", newName),
    make("label", { class: "row" }, "as a copy of", original),
  ]);
  const addition = form("Add privilege", add, [
    verb,
    words,
    make("datalist", { id: "privilege-examples" }, examples.map(option)),
  ]);
  addition.addEventListener("input", showStatement);
  const chosen = make("div", { class: "row" }, choice, drop);
  const parts = [make("h2", {}, "Roles of your own"), creation, chosen, privileges, addition, preview];
  const element = make("section", { class: "card stack", hidden: true }, parts);

  function option(name) {
    return make("option", { value: name }, name);
  }

  function form(action, work, fields) {
    const onsubmit = event => {
      event.preventDefault();
      work();
    };
    return make("form", { class: "row", onsubmit }, fields, make("button", { class: "main" }, action));
  }

  function complain(problem) {
    say("bad", problem.message);
  }

  function statement() {
    return `${verb.value} ${words.value.trim()} TO ${quoted(choice.value)}`;
  }

  function showStatement() {
    preview.textContent = words.value.trim() && statement();
  }

  /** Returns whether it has succeeded. */
  async function change(text, selected = choice.value) {
    try {
      const { notifications } = await cypher(text);
      await show(selected);
      await changed();
      const warnings = notifications.map(({ description }) => description);
      say(warnings.length ? "warning" : "good", [`Done: ${text}.`, ...warnings].join(" "));
      return true;
    } catch (problem) {
      complain(problem);
      return false;
    }
  }

  async function create() {
    const copy = original.value && ` AS COPY OF ${quoted(original.value)}`;
    if (await change(`CREATE ROLE ${quoted(newName.value)}${copy}`, newName.value)) creation.reset();
  }

  async function add() {
    if (await change(statement())) words.value = "";
    showStatement();
  }

  function dropChosen() {
    const warning = `Drop the role ${choice.value}? Its users lose its grants, and its denials.`;
    if (confirm(warning)) change(`DROP ROLE ${quoted(choice.value)}`);
  }

  async function show(selected = choice.value) {
    const { rows } = await cypher("SHOW ROLES");
    names = rows.flat().filter(name => !builtInRoles.includes(name) && name !== "PUBLIC");
    put(choice, [...names, "PUBLIC"].map(option));
    if (names.includes(selected) || selected === "PUBLIC") choice.value = selected;
    put(original, make("option", { value: "" }, "nothing"), [...builtInRoles, ...names].map(option));
    drop.hidden = choice.value === "PUBLIC";
    showStatement();
    await showPrivileges(choice.value).finally(() => (element.hidden = false));
  }

  async function showPrivileges(role) {
    const { rows } = await cypher("SHOW ROLE $role PRIVILEGES AS REVOKE COMMANDS", { parameters: { role } });
    // Somebody may have chosen another one meanwhile.
    if (role !== choice.value) return;
    const items = rows.flat().map(revocation => {
      const text = revocation.slice("REVOKE ".length, -` FROM ${quoted(role)}`.length);
      const revoke = button("Revoke", () => change(revocation), { "aria-label": `Revoke ${text}` });
      return make("li", { class: "row spread" }, make("code", {}, text), revoke);
    });
    put(privileges, items.length ? items : make("li", { class: "soft" }, "It has no privileges yet."));
  }

  return { element, show, names: () => names };
}
