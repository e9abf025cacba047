internal import GraphModel

/// What the members' reports come to for the whole cluster: `martlet cluster status` on a terminal, and its `--check`.
package struct ClusterVerdict {
    typealias View = ClusterTool.MemberView

    /// Something that an operator should look at.
    private struct Finding {
        let text: String
        let nextStep: String?
    }

    private static let width = 100

    private let views: [View]

    package init(_ views: [ClusterTool.MemberView]) { self.views = views }

    /// Writes commit, every member and coordinator does its part, and no maintenance is left. A standby has to
    /// serve reads instead of writes.
    package var isWell: Bool { (takesWrites || isServingStandby) && findings.isEmpty }

    /// The verdict, the tables, the findings, and the next step.
    package var text: String {
        let warnings = (memberWarnings + ClusterTool.failedConstraints(views)).map { "warning: \($0)" }
        let nextStep =
            (takesWrites || isServingStandby ? nil : stop.nextStep) ?? findings.lazy.compactMap(\.nextStep).first
        let parts = [
            [writes, reads],
            isSingle ? [] : memberLines,
            ClusterTool.coordinatorTable(views).map { [$0] } ?? [],
            Array(StandbyTool.tables(views).map { [$0] }.joined(separator: [""])),
            (findings.map(\.text) + warnings).map(Self.wrapped),
            nextStep.map { [Self.wrapped("next: \($0)")] } ?? [],
        ]
        return parts.filter { !$0.isEmpty }.map { $0.joined(separator: "\n") }.joined(separator: "\n\n")
    }

    // MARK: The verdict

    private var isSingle: Bool { views.first?.string("mode") == "SINGLE" }

    private var isServingStandby: Bool { views.contains { $0.isStandby && $0.flag("readable") == true } }

    private var master: View? { ClusterTool.master(views) }

    /// Members of earlier releases say only whether they are the master.
    private var takesWrites: Bool { views.contains { $0.flag("writable") ?? $0.flag("master") ?? false } }

    private var writes: String {
        guard takesWrites else { return "writes: stopped, \(stop.text)" }
        let accepted =
            masterless.isEmpty
            ? "writes: accepted" : "writes: stopped in \(Self.list(masterless)); accepted in the rest"
        return isSingle || !masterless.isEmpty ? accepted : accepted + (master.map { ", \($0.name) is master" } ?? "")
    }

    /// The databases beside the default one of which no member knows a master. Members of earlier releases do not say.
    private var masterless: [String] {
        let lists = views.filter { $0["databases_without_master"] != nil }.map { view in
            view.list("databases_without_master").map { ClusterTool.text(ClusterTool.member($0, "name")) }
        }
        return (lists.first ?? []).filter { name in lists.allSatisfy { $0.contains(name) } }
    }

    private static func list(_ names: [String]) -> String {
        let namedCountMaximum = 3
        let more = names.count > namedCountMaximum ? " and \(names.count - namedCountMaximum) more" : ""
        return names.prefix(namedCountMaximum).joined(separator: ", ") + more
    }

    private var reads: String {
        let count = views.count { $0.flag("readable") == true }
        if isSingle { return count > 0 ? "reads: served by this server, which is not in a cluster" : "reads: stopped" }
        return count > 0 ? "reads: served by \(count) of \(views.count) members" : "reads: stopped"
    }

    /// Why no write commits. A master knows best, also one without its quorum.
    private var stop: Finding {
        let rulers = views.filter { $0.id != nil && $0.id == ClusterTool.number($0["master_id"]) }
        let causes: [Value] = [.string("no_voters"), .string("not_founded")]
        let others =
            views.filter { view in causes.contains { ClusterTool.member(view["obstacle"], "code") == $0 } } + views
        if let obstacle = (rulers + others).lazy.compactMap({ $0["obstacle"] }).first(where: { $0 != .null }) {
            return Finding(
                text: ClusterTool.text(ClusterTool.member(obstacle, "summary")),
                nextStep: nextStep(against: obstacle))
        }
        return Finding(text: master == nil ? "no master" : "no member serves", nextStep: nil)
    }

    /// A member's advice, corrected by what the coordinators show.
    private func nextStep(against obstacle: Value) -> String {
        let own = ClusterTool.text(ClusterTool.member(obstacle, "next_step"))
        switch ClusterTool.text(ClusterTool.member(obstacle, "code")) {
        case "no_master" where 2 * silentCoordinators.count < coordinators.count:
            return "ask again in a few seconds: a majority of the coordinators answers, so a master can be elected. "
                + "If none is, \(own)"
        case "no_store" where master == nil && !silentCoordinators.isEmpty:
            return "start the coordinator at \(silentCoordinators[0]): a new cluster begins once all of them answer"
        default:
            return own
        }
    }

    private var coordinators: [Value] { views.lazy.map { $0.list("coordinators") }.first { !$0.isEmpty } ?? [] }

    /// Their addresses.
    private var silentCoordinators: [String] {
        coordinators.filter { ClusterTool.member($0, "answers") != .boolean(true) }
            .map { ClusterTool.text(ClusterTool.member($0, "address")) }
    }

    // MARK: Findings

    private var findings: [Finding] {
        findingsOfDatabases + views.flatMap(findings(of:))
            + silentCoordinators.map { address in
                Finding(text: "coordinator \(address) does not answer", nextStep: "start the coordinator at \(address)")
            }
    }

    /// While the default database has no master either, its advice holds for all.
    private var findingsOfDatabases: [Finding] {
        guard takesWrites, !masterless.isEmpty else { return [] }
        let nextStep =
            isSingle
            ? "SHOW DATABASES says why. Mend that, and run START DATABASE"
            : "start the members that are down. If none is, or they are gone for good: docs/operating/databases.md, \"A database has no master\""
        return [Finding(text: "these databases have no master: \(Self.list(masterless))", nextStep: nextStep)]
    }

    /// That of the master, and what the other members say beyond it.
    private var memberWarnings: [String] {
        let common = (master ?? views.first { $0.status != nil })?.string("warning")
        let separator = "; "
        let known = Set(common?.split(separator: separator) ?? [])
        let further = views.compactMap { view -> String? in
            let own = (view.string("warning") ?? "").split(separator: separator).filter { !known.contains($0) }
            return own.isEmpty ? nil : "\(view.name): \(own.joined(separator: separator))"
        }
        return [common].compactMap(\.self) + further
    }

    private func findings(of view: View) -> [Finding] {
        guard view.status != nil else {
            let text = "\(view.name) does not answer" + (view.problem.map { ": \($0)" } ?? "")
            return [Finding(text: text, nextStep: "start \(view.name), or mend the network to it")]
        }
        var findings: [Finding] = []
        if let problem = view.string("problem") {
            var nextStep = "look up the problem of \(view.name) in docs/operating/repair.md"
            if case .string(let own)? = ClusterTool.member(view["obstacle"], "next_step") { nextStep = own.text }
            findings.append(Finding(text: "\(view.name): \(problem)", nextStep: nextStep))
        } else if !isSingle, !view.isStandby, !isInSyncSet(view), !has("slave_only", view) {
            findings.append(
                Finding(text: "\(view.name) is not in the sync set", nextStep: "wait until it has caught up"))
        } else if view.string("role") == "pending" {
            findings.append(Finding(text: "\(view.name) follows no master", nextStep: "ask again in a few seconds"))
        }
        if has("drained", view), let id = view.id {
            let nextStep = "when its maintenance is over: martlet cluster drain \(id) --undo"
            findings.append(Finding(text: "\(view.name) is drained", nextStep: nextStep))
        }
        return findings
    }

    /// A member's entry in its own list of members, or else in that of another one.
    private func entry(of view: View) -> Value? {
        ([view] + views).lazy.flatMap { $0.list("members") }.first {
            ClusterTool.number(ClusterTool.member($0, "id")) == view.id
        }
    }

    private func has(_ key: String, _ view: View) -> Bool { ClusterTool.member(entry(of: view), key) == .boolean(true) }

    private func isInSyncSet(_ view: View) -> Bool {
        (master ?? views.first { $0.status != nil })?.list("sync_set").contains(.integer(view.id ?? -1)) ?? false
    }

    // MARK: Layout

    /// Long addresses get lines of their own.
    private var memberLines: [String] {
        let head = ["member", "role", "zone", "mode", "in sync set", "lag ms", "version"]
        let addresses = views.map {
            [$0.httpAddress, ClusterTool.text(ClusterTool.member(entry(of: $0), "bolt_address"))]
        }
        let whole = ClusterTool.aligned([head + ["HTTP", "Bolt"]] + zip(views, addresses).map { row(of: $0) + $1 })
        if whole.split(separator: "\n").allSatisfy({ $0.count <= Self.width }) { return [whole] }
        return [ClusterTool.aligned([head] + views.map(row(of:))), ""]
            + zip(views, addresses).map { Self.wrapped("\($0.name): HTTP \($1[0]), Bolt \($1[1])") }
    }

    private func row(of view: View) -> [String] {
        let modes = [
            has("drain_held", view) ? "drain held" : has("drained", view) ? "drained" : nil,
            view.flag("read_only") == true && !view.isStandby ? "read-only" : nil,
            has("slave_only", view) ? "slave-only" : nil,
            has("chosen", view) ? "chosen" : nil, view.leadsStandby ? "leader" : nil,
        ].compactMap(\.self)
        return [
            view.id.map { "\($0)" } ?? "?", view.string("role") ?? "unreachable",
            ClusterTool.text(ClusterTool.member(entry(of: view), "zone")),
            modes.isEmpty ? "-" : modes.joined(separator: ", "),
            view.isStandby ? "-" : isInSyncSet(view) ? "yes" : "no",
            ClusterTool.text(view["lag_ms"]), ClusterTool.text(view["version"]),
        ]
    }

    private static func wrapped(_ text: String) -> String {
        var lines = [""]
        for word in text.split(separator: " ") {
            let line = lines.removeLast()
            if line.isEmpty {
                lines.append(String(word))
            } else if line.count + 1 + word.count <= width {
                lines.append(line + " " + word)
            } else {
                lines += [line, "  " + word]
            }
        }
        return lines.joined(separator: "\n")
    }
}
