// The members of the cluster, and what an operator can do with them.
import { button, make, put } from "../dom.js";
import { bytes, number, since } from "../format.js";
import { pageOf } from "../overview/overview.js";
import { distance, masterOf } from "../overview/assessment.js";
import { ask } from "../server.js";
import { refreshStatus, watchStatus } from "../status.js";
import { databaseList } from "./databases.js";

const path = "db/manage/server/ha";

/** What a comparison of graphs has found wrong; null when every member has the same checksum. */
function faultOf({ members }) {
  const faults = members
    .filter(({ differs, checksum }) => differs || !checksum)
    .map(({ id, differs }) => (differs ? `The graph of member ${id} differs.` : `Member ${id} gave no checksum.`));
  return faults.join(" ") || null;
}

export function create() {
  const said = make("p", { class: "note", role: "status", hidden: true });
  const members = make("section", { class: "card scroll" });
  const databases = databaseList();
  const coordinators = make("section", { class: "card stack", hidden: true });
  const comparison = make("section", { class: "card stack" });
  const branches = make("section", { class: "card stack" });
  const element = make(
    "div",
    { class: "page" },
    make("h1", {}, "Cluster"),
    said,
    members,
    databases.element,
    coordinators,
    comparison,
    branches,
  );
  let end;
  let shown = "";

  /** Carries out a command, says what came of it, and looks again. */
  async function command(doing, work) {
    said.hidden = false;
    said.className = "note";
    said.textContent = doing;
    try {
      said.textContent = await work();
      said.className = "note good";
    } catch (problem) {
      said.textContent = problem.message;
      said.className = "note bad";
    }
    refreshStatus();
  }

  const post = (name, body = {}) => ask(`${path}/${name}`, { method: "POST", body });

  function switchMaster(id) {
    command("Another member takes over. Writes wait meanwhile…", async () => {
      const { master } = await post("switch-master", id ? { to: id } : {});
      return `Member ${master} is master now.`;
    });
  }

  function remove(id) {
    if (
      !confirm(
        `Take member ${id} out of the cluster for good? One that is only down for a while can stay: it catches up by itself.`,
      )
    )
      return;
    command(`Member ${id} is taken out…`, async () => {
      await post("remove-member", { id });
      return `Member ${id} is out of the cluster.`;
    });
  }

  /** What the server said last is no longer known to hold. */
  function showWithoutContact(status) {
    shown = "";
    for (const part of [comparison, branches, coordinators, databases.element]) part.hidden = true;
    const others = status.members.filter(member => member.id !== status.server_id && member.http_address);
    put(
      members,
      make("p", { class: "note bad" }, "This server does not answer, so the state of the cluster is unknown here."),
      others.map(({ id, http_address }) =>
        make("p", {}, make("a", { href: `${pageOf(http_address)}#/cluster` }, `Open the page of member ${id}`)),
      ),
    );
  }

  function showCoordinators(status) {
    coordinators.hidden = !status.coordinators?.length;
    const row = ({ address, answers, leader }) =>
      make(
        "tr",
        {},
        make("td", { class: "mono" }, address),
        make("td", {}, answers ? (leader ? "leads" : "answers") : make("span", { class: "tag bad" }, "no response")),
      );
    put(coordinators, make("h2", {}, "Coordinators"), make("table", {}, status.coordinators?.map(row)));
  }

  function show(status, problem) {
    if (!status) return;
    if (problem) return showWithoutContact(status);
    const isSingle = status.mode !== "HA";
    for (const part of [comparison, branches]) part.hidden = isSingle || Boolean(status.standby);
    if (isSingle) {
      put(
        members,
        make("h2", {}, "This server stands alone"),
        make(
          "p",
          { class: "soft" },
          "It is no member of a cluster. With ha.server_id, ha.server and ha.coordinators in its configuration, and org.neo4j.server.database.mode=HA, it founds one.",
        ),
      );
      return;
    }
    showCoordinators(status);
    databases.show(status);
    // Nothing is drawn anew that says the same: somebody may be about to press a button.
    const next = JSON.stringify([
      status.members.map(member => ({
        ...member,
        silence_ms: null,
        unreachable_since: member.unreachable_since && since(member.unreachable_since),
      })),
      status.epoch,
      status.last,
      status.lag_tx,
      status.standby?.leader,
      status.graph_comparison,
    ]);
    if (next === shown) return;
    shown = next;
    const master = masterOf(status);
    const isOnMaster = master?.id === status.server_id;
    put(
      members,
      table(status, isOnMaster),
      make("p", { class: "soft" }, `Epoch ${status.epoch}. This server runs Martlet ${status.version}.`),
      !isOnMaster &&
        master?.http_address &&
        make(
          "p",
          {},
          "To make another member master, to remove one, or to compare the graphs, open the page of ",
          make("a", { href: `${pageOf(master.http_address)}#/cluster` }, `the master, member ${master.id}`),
          ".",
        ),
    );
    if (!status.standby) showComparison(status);
  }

  function table(status, isOnMaster) {
    const master = masterOf(status);
    return make(
      "table",
      {},
      make(
        "tr",
        {},
        ["Member", "Role", "State", "HTTP", "Bolt", "Backups from", "Protocol", ""].map(title =>
          make("th", { scope: "col" }, title),
        ),
      ),
      status.members.map(member => {
        const isAway = member.role === "unreachable";
        const step = distance(member, status);
        const state =
          isAway && member.unreachable_since
            ? `away for ${since(member.unreachable_since)}`
            : (step ?? (member === master ? `${number(status.last.tx)} transactions` : "follows"));
        return make(
          "tr",
          {},
          make(
            "td",
            {},
            make("strong", {}, member.id),
            member.id === status.server_id && make("small", {}, " this server"),
          ),
          make(
            "td",
            {},
            make("span", { class: `tag ${member === master ? "master" : isAway ? "bad" : ""}` }, member.role),
          ),
          make(
            "td",
            {},
            state,
            member.slave_only
              ? make("small", {}, " never master")
              : !member.in_sync_set && member.role === "slave" && make("small", {}, " catching up"),
          ),
          make("td", {}, member.http_address && make("a", { href: pageOf(member.http_address) }, member.http_address)),
          make("td", { class: "mono" }, member.bolt_address),
          make("td", { class: "mono" }, member.backup_address),
          make("td", {}, member.protocol_version),
          make(
            "td",
            {},
            make(
              "div",
              { class: "row" },
              isOnMaster &&
                member.role === "slave" &&
                !member.slave_only &&
                button("Make master", () => switchMaster(member.id)),
              isOnMaster && isAway && button("Remove", () => remove(member.id), { class: "harm" }),
              member.id === status.server_id &&
                member !== master &&
                button("Fetch updates", () =>
                  command("Fetching…", async () => (await post("update"), "This member has what the master had.")),
                ),
            ),
          ),
        );
      }),
    );
  }

  function showComparison({ graph_comparison: last, role }) {
    const outcome = !last
      ? "The members' graphs have not been compared since this server started."
      : last.running
        ? "The members compute their graph checksums…"
        : (faultOf(last) ??
          `All ${last.members.length} graphs were equal ${since(last.started)} ago, at transaction ${number(last.transaction)}.`);
    put(
      comparison,
      make("h2", {}, "Are all graphs equal?"),
      make("p", {}, outcome),
      role === "master" &&
        make(
          "div",
          {},
          button("Compare now", () => command("The members compare their graphs…", compare), {
            disabled: last?.running,
          }),
        ),
    );
  }

  async function compare() {
    await post("checksums");
    let last;
    do last = await ask(`${path}/checksums?wait=true`);
    while (last?.running);
    const fault = faultOf(last);
    if (fault) throw new Error(fault);
    return `All ${last.members.length} graphs are equal.`;
  }

  async function showBranches() {
    let list = [];
    try {
      list = await ask(`${path}/branched-stores`);
    } catch {
      // A server that stands alone has none.
    }
    put(
      branches,
      make("h2", {}, "Stores that were set aside"),
      list.length
        ? make(
            "table",
            {},
            make(
              "tr",
              {},
              ["Directory", "Since", "Last transaction", "Size"].map(title => make("th", { scope: "col" }, title)),
            ),
            list.map(branch =>
              make(
                "tr",
                {},
                [branch.directory, branch.creation_time, number(branch.largest_tx), bytes(branch.bytes)].map(text =>
                  make("td", { class: "mono" }, text),
                ),
              ),
            ),
          )
        : make("p", { class: "soft" }, "None: this member never had to give up transactions of its own."),
    );
  }

  return {
    element,
    enter(path, isNew) {
      if (!isNew) return;
      shown = "";
      end = watchStatus(show);
      showBranches();
    },
    leave() {
      end?.();
    },
  };
}
