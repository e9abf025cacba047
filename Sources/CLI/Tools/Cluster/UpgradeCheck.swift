internal import GraphModel
internal import Replication
internal import Storage

/// Whether a cluster that runs can be brought to this program, one member after the other: `martlet cluster upgrade-check`.
package enum UpgradeCheck {
    package struct Report: Sendable {
        /// For people: what is well, what stands in the way, and in which order to go.
        package fileprivate(set) var lines: [String] = []
        /// Whether nothing stands in the way.
        package fileprivate(set) var isReady = true

        fileprivate mutating func note(_ isWell: Bool, _ text: String, otherwise: String) {
            lines.append(isWell ? "ok   \(text)" : "NO   \(otherwise)")
            if !isWell { isReady = false }
        }
    }

    /// The versions of the members' messages that this program speaks.
    private static let spoken =
        Int64(ReplicationMessage.oldestProtocolVersion)...Int64(ReplicationMessage.protocolVersion)

    /// - Parameter views: what the members say of themselves.
    package static func report(_ views: [ClusterTool.MemberView]) -> Report {
        var report = Report()
        report.lines.append(
            "this program: \(martletBuild), messages \(spoken.lowerBound) to \(spoken.upperBound), stores \(Store.formatVersions.lowerBound) to \(Store.formatVersions.upperBound)"
        )
        if views.count == 1, text(views[0], "mode") == "SINGLE" {
            report.lines.append("a single server: make a backup, stop the server, replace the program, start it")
            return report
        }
        for view in views {
            let commit = text(view, "commit")
            let build = text(view, "version") + (commit == "-" ? "" : " (\(commit))")
            report.lines.append("member \(name(view)): \(view.status == nil ? "does not answer" : build)")
        }
        let answering = views.filter { $0.status != nil }
        let silent = views.filter { $0.status == nil }
        report.note(
            silent.isEmpty, "every member answers", otherwise: "\(names(silent)) does not answer: start it first")
        let master = ClusterTool.master(views)
        let isStandby = views.contains(where: \.isStandby)
        if !isStandby {
            report.note(master != nil, "there is a master", otherwise: "no member takes writes")
            let counted = syncSet(master)
            let late = answering.filter { !isSlaveOnly($0, views) && !counted.contains($0.id ?? -1) }
            report.note(
                late.isEmpty, "every member has what is written",
                otherwise: "\(names(late)) is behind: wait until it is in the sync set")
        }
        for view in answering where text(view, "problem") != "-" && !isOnlyReadOnly(view) {
            report.note(false, "", otherwise: "member \(name(view)): \(text(view, "problem"))")
        }
        let foreign = answering.filter { view in
            let version = ClusterTool.number(ClusterTool.member(view.status, "protocol_version"))
            return version ?? 0 < spoken.lowerBound
        }
        report.note(
            foreign.isEmpty, "this program speaks with all of them",
            otherwise: "\(names(foreign)) speaks older messages than this program: go by a release between")
        if isStandby, report.isReady {
            report.lines.append("a standby: replace the program of one member after the other, and then its primary's")
        }
        order(views, master, &report)
        return report
    }

    /// Who comes when: the master last, so that mastership moves once.
    private static func order(
        _ views: [ClusterTool.MemberView], _ master: ClusterTool.MemberView?, _ report: inout Report
    ) {
        guard report.isReady, let master else { return }
        let slaves = views.filter { $0.id != master.id }
        if slaves.isEmpty {
            report.lines.append("the only member: clients wait while it is replaced")
            return
        }
        let first = slaves.map(name).joined(separator: ", ")
        report.lines.append("make a backup; then replace the program of member \(first), one after the other")
        if let next = slaves.first(where: { !isSlaveOnly($0, views) }) {
            report.lines.append(
                "then martlet cluster switch-master --to \(name(next)), and replace that of \(name(master))")
        } else {
            report.lines.append("then that of \(name(master)): no other can be master, so writes wait for it")
        }
        // Not the cluster's version, which may be lower: that would switch off what the members use already.
        let version = views.compactMap { ClusterTool.number($0["protocol_version"]) }.min() ?? spoken.lowerBound
        guard version < spoken.upperBound else { return }
        report.lines.append(
            "to be able to go back, set ha.protocol_version=\(version) on every member that you replace: otherwise users or change data capture raise the cluster version, and older programs are refused for good"
        )
        if version < 4 {
            report.lines.append(
                "below 4, locks of statements hold only on their own member, and a failover leaves more outcomes unknown: raise it when all are upgraded"
            )
        }
    }

    /// An operator may well upgrade in that mode.
    static func isOnlyReadOnly(_ view: ClusterTool.MemberView) -> Bool {
        ClusterTool.member(view["obstacle"], "code") == .string("read_only")
            && ClusterTool.member(view["obstacle"], "description") == view["problem"]
    }

    private static func text(_ view: ClusterTool.MemberView, _ field: String) -> String {
        ClusterTool.text(ClusterTool.member(view.status, field))
    }

    private static func name(_ view: ClusterTool.MemberView) -> String { view.id.map { "\($0)" } ?? view.httpAddress }

    private static func names(_ views: [ClusterTool.MemberView]) -> String {
        "member " + views.map(name).joined(separator: ", ")
    }

    private static func syncSet(_ master: ClusterTool.MemberView?) -> [Int64] {
        guard case .list(let list)? = ClusterTool.member(master?.status, "sync_set") else { return [] }
        return list.elements.compactMap { ClusterTool.number($0) }
    }

    /// As the members tell of each other: one does not say it of itself.
    private static func isSlaveOnly(_ view: ClusterTool.MemberView, _ views: [ClusterTool.MemberView]) -> Bool {
        views.contains { other in
            guard case .list(let list)? = ClusterTool.member(other.status, "members") else { return false }
            return list.elements.contains { entry in
                ClusterTool.number(ClusterTool.member(entry, "id")) == view.id
                    && ClusterTool.member(entry, "slave_only") == .boolean(true)
            }
        }
    }
}
