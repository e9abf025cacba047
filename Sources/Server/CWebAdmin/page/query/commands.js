// The commands of Neo4j Browser that scripts use.
import { make } from "../dom.js";
import { literal } from "../cypher/text.js";
import { cypher } from "../server.js";

const help = `:param name => value   sets a parameter; also :param {name: value, …}
:params                shows them; :params clear removes them
:schema                draws labels and relationship types
:clear                 removes all results

Enter                  runs a statement of one line
Ctrl-Enter             runs any statement
Shift-Enter            begins a new line
Ctrl-Space             offers words, and Tab takes one
Up                     brings back an earlier statement`;

/** Runs a command, and gives the element that shows its outcome. */
export async function runCommand(text, session) {
  const [, command, rest] = /^:(\w*)\s*([^]*)/.exec(text);
  switch (command) {
    case "param":
    case "params":
      if (rest === "clear") session.parameters = {};
      else if (rest) session.parameters = { ...session.parameters, ...(await evaluate(rest, session.parameters)) };
      return make("pre", {}, literal(session.parameters));
    case "clear":
      session.clear();
      return "";
    case "help":
      return make("pre", {}, help);
    default:
      throw new Error(`:${command} is no command: :help lists them`);
  }
}

async function evaluate(assignment, parameters) {
  const map = assignment.startsWith("{") ? assignment : `{${assignment.replace(/^(\S+?)\s*=>/, "$1:")}\n}`;
  const { rows } = await cypher(`WITH ${map}\nAS m UNWIND keys(m) AS key RETURN key, m[key], valueType(m[key])`, {
    parameters,
  });
  const lossy = rows.find(([, , type]) => /DATE|TIME|DURATION|POINT/.test(type));
  if (lossy)
    throw new Error(`${lossy[0]} would lose its type in JSON: pass a string or a map, and convert it in the query`);
  return Object.fromEntries(rows);
}
