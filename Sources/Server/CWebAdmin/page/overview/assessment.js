// What the state of a server or a cluster means for somebody who looks after it, in words.
import { count, duration, number, since } from "../format.js";

const words = ["no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"];
const worded = amount => words[amount] ?? String(amount);
const gravity = { good: 0, warning: 1, bad: 2 };
/** As for the alert. */
const standbyLagMaximum = 60_000;

/** The server's state in a few words, for the top of every view. */
export function brief(status, problem) {
  if (problem?.code?.endsWith("CredentialsExpired")) return { level: "warning", text: "New password needed" };
  if (problem) return { level: "bad", text: problem.status ? problem.message : "No response" };
  const { level } = assess(status);
  if (status.mode !== "HA") return { level, text: status.standby ? "Standby" : "Single server" };
  if (status.standby) return { level, text: `Member ${status.server_id} · standby` };
  return { level, text: `Member ${status.server_id} · ${status.role === "pending" ? "no master" : status.role}` };
}

/**
 * @param {object} status what `/hastatus` answers
 * @param {number} [coordinatorCount] the number of coordinators, where the members host them
 * @returns `{ level, headline, notes }`: `notes` are `{ level, text }`, the gravest first
 */
export function assess(status, coordinatorCount, now = Date.now()) {
  const notes = [];
  const note = (level, text) => notes.push({ level, text });
  const isStopped = isObstructed(status);
  if (status.problem) note(isStopped ? "bad" : "warning", sentence(status.problem));
  if (isStopped || status.obstacle?.code === "read_only")
    note("warning", sentence(`Next: ${status.obstacle.next_step}`));
  if (masterless(status)) {
    const next = status.mode === "HA" ? "Start the members that are down" : "SHOW DATABASES says why";
    note("bad", `No write commits in ${masterless(status)}. ${next}.`);
  }
  if (status.draining) note("warning", "This server is about to stop and wants no new work.");
  if (!status.readable) note("bad", "This server answers no queries now.");
  if (status.standby) noteStandbyMembers(status, note);
  else if (status.mode === "HA") noteMembers(status, coordinatorCount, now, note);
  if (status.standby) noteLag("This standby", status.standby, note);
  if (status.standby?.delay_ms) noteDelay(status.standby, note);
  for (const standby of status.standbys ?? []) noteLag(`The standby ${standby.name}`, standby, note);

  notes.sort((a, b) => gravity[b.level] - gravity[a.level]);
  const level = notes[0]?.level ?? "good";
  // The operator may have chosen these, so they do not change how well the server is.
  if (status.warning) note("warning", sentence(capital(status.warning)));
  if (status.authentication === false) {
    note("warning", "Nobody is asked for a password. The setting dbms.security.auth_enabled=true changes that.");
  }
  return { level, headline: headline(status, level), notes };
}

function noteLag(subject, { lag_tx, lag_ms }, note) {
  const level = lag_ms > standbyLagMaximum ? "warning" : "good";
  note(level, `${subject} is behind by ${count(lag_tx, "transaction")}, and ${duration(lag_ms)} at most.`);
}

function noteStandbyMembers({ members, standby }, note) {
  for (const { id, role } of members) {
    if (role === "unreachable") note("warning", `Member ${id} is away.`);
    else if (id === standby.leader) note("good", `Member ${id} follows the primary, and the others follow it.`);
  }
}

function noteDelay({ delay_ms, waiting_tx }, note) {
  note(
    "good",
    `It delays each transaction by ${duration(delay_ms)}, and has ${count(waiting_tx, "transaction")} waiting.`,
  );
}

function headline(status, level) {
  if (status.standby) return level === "good" ? "This standby follows its primary" : "This standby needs attention";
  if (status.mode !== "HA") return level === "good" ? "All is well" : "This server needs attention";
  const master = masterOf(status);
  if (!master) return "The cluster has no master";
  if (status.obstacle && status.problem) return `Writes are stopped here: ${status.obstacle.summary}`;
  if (masterless(status)) return `Writes are stopped in ${masterless(status)}`;
  return `Member ${master.id} is master`;
}

/** The first few of the other databases that should be online and have no master; empty if there are none. */
function masterless(status) {
  const namedCountMaximum = 3;
  const names = (status.databases_without_master ?? []).map(({ name }) => name);
  const more = names.length > namedCountMaximum ? ` and ${names.length - namedCountMaximum} more` : "";
  return names.slice(0, namedCountMaximum).join(", ") + more;
}

/** Whether something keeps writes from committing here that nobody has asked for. A quick change of master is no problem. */
const isObstructed = status =>
  Boolean(status.problem && status.obstacle && !status.standby && !status.obstacle.code.startsWith("read_only"));

const sentence = text => `${text}.`.replace(/\.\.$/, ".");

/** The member that takes the writes, as far as this one knows. */
export function masterOf(status) {
  return status.members.find(member => member.role === "master");
}

function noteMembers(status, coordinatorCount, now, note) {
  const { members } = status;
  if (!masterOf(status)) note("bad", "Writes wait until the members have elected a master.");
  const away = members.filter(member => member.role === "unreachable");
  for (const member of away) {
    const time = member.unreachable_since ? ` for ${since(member.unreachable_since, now)}` : "";
    note("warning", `Member ${member.id} has been away${time}.${sparing(members, away, coordinatorCount)}`);
  }
  for (const member of members) {
    if (member.drained) note("warning", `Member ${member.id} is drained: clients avoid it.`);
    if (member.role === "unknown") {
      note("warning", `This server has not heard from member ${member.id}.`);
      continue;
    }
    if (member.role === "pending" && masterOf(status)) {
      note("warning", `Member ${member.id} does not follow the master.`);
      continue;
    }
    if (away.includes(member) || member.slave_only || member.in_sync_set) continue;
    note("warning", `Member ${member.id} is catching up: writes do not wait for it yet.`);
  }
  if (status.slave && status.lag_ms > 5000) {
    note("warning", `This member is behind: ${count(status.lag_tx, "transaction")}, ${duration(status.lag_ms)}.`);
  }
  for (const member of status.graph_comparison?.members ?? []) {
    if (member.differs) note("bad", `The graph of member ${member.id} differs from the others'.`);
  }
}

/** How many more losses the cluster bears. A master needs most coordinators, which usually run inside the members. */
function sparing(members, away, coordinatorCount) {
  const hosts = members.filter(member => !member.slave_only);
  if (coordinatorCount !== hosts.length) return "";
  const alive = hosts.filter(member => !away.includes(member)).length;
  const losses = alive - Math.floor(coordinatorCount / 2);
  if (losses <= 0) return "";
  return losses === 1 ? " One more failure stops writes." : ` ${capital(worded(losses))} more failures stop writes.`;
}

const capital = text => text[0].toUpperCase() + text.slice(1);

/** How far a member is from the master, in words; null when the member that was asked does not know. */
export function distance(member, status) {
  if (member.role === "master") return null;
  if (member.role === "unreachable") return "away";
  if (member.role === "unknown") return "not heard";
  if (status.standby && member.role === "pending") return "copies";
  if (status.standby) return member.id === status.standby.leader ? "follows the primary" : "follows the leader";
  if (member.role === "pending" || !masterOf(status)) return "follows no master";
  const own = member.id === status.server_id;
  const missing = own
    ? status.lag_tx
    : member.acknowledged_tx === null
      ? null
      : status.last.tx - member.acknowledged_tx;
  if (missing === null) return null;
  return missing <= 0 ? "in step" : `${number(missing)} behind`;
}
