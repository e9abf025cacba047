// Requests to this server as one writes them: method, address, body.
import { button, make, put } from "../dom.js";
import { duration } from "../format.js";
import { send } from "../server.js";

const examples = [
  ["GET", "/db/data/"],
  ["GET", "/hastatus"],
  ["POST", "/db/data/node", '{"name": "Ada"}'],
  ["GET", "/metrics"],
];

export function httpConsole() {
  const method = make(
    "select",
    { "aria-label": "Method" },
    ["GET", "POST", "PUT", "DELETE"].map(name => make("option", {}, name)),
  );
  const path = make("input", {
    class: "grow mono",
    value: "/db/data/",
    "aria-label": "Address",
    spellcheck: "false",
    autocapitalize: "off",
  });
  const body = make("textarea", {
    class: "mono",
    rows: 5,
    "aria-label": "Body",
    placeholder: '{"name": "Ada"}',
    spellcheck: "false",
  });
  const bodyField = make("label", { class: "field", hidden: true }, "Body, in JSON", body);
  const answer = make("section", { class: "stack", "aria-live": "polite" });
  method.addEventListener("change", () => {
    bodyField.hidden = !["POST", "PUT"].includes(method.value);
  });

  async function run(event) {
    event?.preventDefault();
    const start = performance.now();
    try {
      const takesBody = !bodyField.hidden && body.value.trim();
      const { status, text, headers } = await send(path.value, {
        method: method.value,
        body: takesBody ? body.value : undefined,
      });
      const bookmark = headers.get("X-HA-Tx");
      put(
        answer,
        make(
          "p",
          {},
          make("span", { class: `tag ${status < 400 ? "good" : "bad"}` }, status),
          ` in ${duration(performance.now() - start)}`,
          bookmark && `, transaction ${bookmark}`,
        ),
        text ? make("pre", { class: "card result", tabindex: 0 }, text) : make("p", { class: "soft" }, "No content"),
      );
    } catch (problem) {
      put(answer, make("p", { class: "note bad" }, problem.message));
    }
  }

  const take = ([name, address, content = ""]) => {
    method.value = name;
    path.value = address;
    body.value = content;
    method.dispatchEvent(new Event("change"));
    path.focus();
  };

  const element = make(
    "div",
    { class: "stack" },
    make(
      "form",
      { class: "stack", onsubmit: run },
      make("div", { class: "row" }, method, path, make("button", { class: "main" }, "Send")),
      bodyField,
    ),
    make(
      "div",
      { class: "row" },
      make("small", {}, "For example"),
      examples.map(example => button(`${example[0]} ${example[1]}`, () => take(example), { class: "link mono" })),
    ),
    answer,
  );
  return { element };
}
