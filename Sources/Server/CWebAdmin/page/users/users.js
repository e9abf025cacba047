// One's own password, and for administrators all users and roles. Names and passwords travel as parameters.
import { button, make, put } from "../dom.js";
import { withNewPassword } from "../login.js";
import { ask, cypher } from "../server.js";
import { builtInRoles, createRoles } from "./roles.js";

const field = (title, name, attributes) =>
  make("label", { class: "row" }, title, make("input", { name, required: true, ...attributes }));
const secret = (title, name, autocomplete = "new-password") => field(title, name, { type: "password", autocomplete });
const card = (title, ...content) => make("section", { class: "card stack" }, make("h2", {}, title), content);
const run = (text, parameters) => cypher(text, { parameters });

export function create() {
  const said = make("p", { role: "status", hidden: true });
  const list = make("div", { class: "scroll" });
  const everybody = card(
    "All users",
    list,
    make(
      "p",
      { class: "soft" },
      "Each built-in role may do all that those before it may. A new user chooses a password at the first login.",
    ),
    form("Add user", [field("Name", "name"), secret("First password", "password")], async values => {
      await run("CREATE USER $name SET PASSWORD $password", values);
      await showUsers();
      say("good", `${values.name} is added, and needs a role.`);
    }),
  );
  const own = card(
    "Your password",
    form(
      "Change password",
      [secret("Present", "old", "current-password"), secret("New", "next"), secret("Once more", "again")],
      changePassword,
    ),
  );
  const custom = createRoles(say, () => showUsers().catch(() => {}));
  everybody.hidden = own.hidden = true;

  function say(level, text) {
    Object.assign(said, { hidden: false, className: `note ${level}`, textContent: text });
  }

  function form(action, fields, work) {
    const onsubmit = event => {
      event.preventDefault();
      work(Object.fromEntries(new FormData(event.target))).then(
        () => event.target.reset(),
        problem => say("bad", problem.message),
      );
    };
    return make("form", { class: "row", onsubmit }, fields, make("button", { class: "main" }, action));
  }

  async function changePassword({ old, next, again }) {
    if (next !== again) throw new Error("The two new passwords differ.");
    await withNewPassword(next, () => run("ALTER CURRENT USER SET PASSWORD FROM $old TO $next", { old, next }));
    await showAll();
    say("good", "Your password is changed.");
  }

  async function change(text, name, role) {
    said.hidden = true;
    await run(text, { name, role }).catch(problem => say("bad", problem.message));
    await showUsers().catch(problem => say("bad", problem.message));
  }

  function row([name, held, isSuspended], roles) {
    const box = (title, checked, on, off) =>
      make("input", {
        type: "checkbox",
        checked,
        "aria-label": `${name}: ${title}`,
        onchange: event => change(event.target.checked ? on : off, name, title),
      });
    const cells = [
      ...roles.map(role => box(role, held.includes(role), "GRANT ROLE $role TO $name", "REVOKE ROLE $role FROM $name")),
      box("suspended", isSuspended, "ALTER USER $name SET STATUS SUSPENDED", "ALTER USER $name SET STATUS ACTIVE"),
      button("Delete", () => confirm(`Delete the user ${name}?`) && change("DROP USER $name", name), { class: "harm" }),
    ];
    return make(
      "tr",
      {},
      make("th", { scope: "row" }, name),
      cells.map(cell => make("td", {}, cell)),
    );
  }

  async function showUsers() {
    const { rows } = await run("SHOW USERS YIELD user, roles, suspended");
    const focused = document.activeElement.ariaLabel;
    const roles = [...new Set([...builtInRoles, ...custom.names(), ...rows.flatMap(([, held]) => held)])];
    const head = ["User", ...roles, "suspended", ""].map(title => make("th", { scope: "col" }, title));
    put(
      list,
      make(
        "table",
        {},
        make("tr", {}, head),
        rows.map(user => row(user, roles)),
      ),
    );
    [...list.querySelectorAll("input")].find(box => box.ariaLabel === focused)?.focus();
    everybody.hidden = false;
  }

  /** Whatever of it the user may see. */
  async function showAll() {
    for (const show of [custom.show, showUsers]) {
      try {
        await show();
      } catch (problem) {
        if (problem.code?.endsWith("CredentialsExpired")) say("warning", "Choose a password of your own first.");
        else if (!problem.code?.endsWith("Forbidden")) say("bad", problem.message);
      }
    }
  }

  return {
    element: make("div", { class: "page" }, make("h1", {}, "Users"), said, everybody, custom.element, own),
    async enter() {
      if ((await ask("hastatus").catch(() => null))?.authentication === false) {
        return say("warning", "Nobody has to log in here. The setting dbms.security.auth_enabled=true changes that.");
      }
      await showAll();
      own.hidden = false;
    },
  };
}
