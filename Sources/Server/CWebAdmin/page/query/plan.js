// The plan of a query as a tree, with what each step cost, and with what would help.
import { button, make } from "../dom.js";
import { duration, number } from "../format.js";
import { statementLine } from "../cypher/table.js";
import { routines } from "../cypher/words.js";
import { cypher } from "../server.js";
import { advise, meaning, steps } from "./advice.js";

const withoutPrefix = text => text.replace(/^\s*(?:explain|profile)\b/i, "");

/**
 * Runs a statement and measures each step. A statement that may write is only explained: it would write once more.
 *
 * @param {string} text
 * @param {boolean} isMeasured false to explain it without running it
 * @param {object} options those of `cypher`
 * @returns what `cypher` gives; for a statement that was not run, also `isOnlyExplained`, and whether it `writes`
 */
export async function planOf(text, isMeasured, options) {
  const statement = withoutPrefix(text);
  const explained = await cypher(`EXPLAIN ${statement}`, options);
  const { procedures } = await routines();
  const writes = steps(explained.plan.operators).some(step => mayWrite(step, procedures));
  if (!isMeasured || writes) return { ...explained, isOnlyExplained: true, writes };
  return cypher(`PROFILE ${statement}`, options);
}

/** A procedure counts as writing unless the server says that it only reads. */
function mayWrite({ operator, details }, procedures) {
  if (operator !== "ProcedureCall") return /^(Create|Merge|Set|Delete|Detach|Remove|Foreach)|Change$/.test(operator);
  if (/^(SHOW|LOAD CSV)\b/.test(details)) return false;
  const called = /^[\w.]*/.exec(details)[0];
  return !procedures.some(({ name, mode }) => name === called && mode === "READ");
}

/**
 * @param {object} result what `planOf` gives
 * @param {() => void} again called after an index was made that may help
 */
export function planView({ plan, isOnlyExplained, writes }, again) {
  const isMeasured = !isOnlyExplained && plan.operators.some(({ rows }) => rows !== undefined);
  const all = steps(plan.operators);
  const longest = Math.max(1, ...all.map(({ own }) => own));
  const total = Math.max(
    1,
    all.reduce((sum, { own }) => sum + own, 0),
  );
  const head = make(
    "div",
    { class: "step soft" },
    make("span", {}, "Step, the first one at the top"),
    make("span", {}, "estimated rows"),
    isMeasured && [
      make("span", {}, "rows"),
      make("span", { class: "reads" }, "records read"),
      make("span", {}, "time"),
    ],
  );

  const item = operator => {
    const { own } = steps([operator])[0];
    const isSlowest = isMeasured && own === longest;
    return make(
      "li",
      { class: isSlowest && "slowest" },
      make(
        "div",
        { class: "step" },
        make(
          "span",
          {},
          make("strong", {}, operator.operator),
          " ",
          make("code", {}, operator.details),
          make("small", {}, sentence(meaning(operator) ?? "")),
        ),
        make("span", { class: "estimate" }, estimate(operator.estimatedRows)),
        isMeasured && [
          make("span", { class: "rows" }, number(operator.rows)),
          make("span", { class: "reads" }, number(operator.dbHits)),
          make(
            "span",
            { class: "time" },
            duration(own / 1000),
            make("span", { class: "share" }, make("span", { style: { width: `${(own / total) * 100}%` } })),
          ),
        ],
      ),
      (operator.inside ?? []).map(tree),
    );
  };
  const tree = operators => make("ol", {}, operators.map(item));

  return make(
    "div",
    { class: "stack" },
    isMeasured
      ? advise(plan).map(advice => note(advice, again))
      : make(
          "p",
          { class: "note" },
          writes
            ? "The query may write, so it was not run to measure it. This is what it would do."
            : "This is what the query would do. It was not run.",
        ),
    make("div", { class: isMeasured ? "plan measured" : "plan" }, head, tree(plan.operators)),
  );
}

const sentence = text => text && text.charAt(0).toUpperCase() + text.slice(1).replace(/\.?$/, ".");

/** Rounded up, as in the shell. */
const estimate = rows => (rows === undefined ? "–" : number(Math.ceil(Number(rows))));

function note({ text, statement }, again) {
  if (!statement) return make("p", { class: "note" }, text);
  const outcome = make("span", { role: "status" });
  const create = button(
    "Create this index",
    async () => {
      create.disabled = true;
      try {
        await cypher(statement);
        outcome.textContent = "It is being built.";
        await untilOnline();
        again();
      } catch (problem) {
        outcome.textContent = problem.message;
      }
    },
    { class: "main" },
  );
  return make(
    "div",
    { class: "note warning stack" },
    make("p", {}, text),
    statementLine(statement),
    make("div", { class: "row" }, create, outcome),
  );
}

/** Waits until every index serves, for at most half a minute. */
async function untilOnline() {
  for (let turn = 0; turn < 60; turn += 1) {
    const { rows } = await cypher("SHOW INDEXES YIELD state");
    if (rows.every(([state]) => state !== "POPULATING")) return;
    await new Promise(resolve => setTimeout(resolve, 500));
  }
}
