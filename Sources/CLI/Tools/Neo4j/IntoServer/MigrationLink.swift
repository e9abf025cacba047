internal import BoltClient
internal import GraphModel
internal import Storage

/// The sender's end of a ``Migration``. It knows the state in which it has last seen or left the database.
final class MigrationLink {
    /// What a comparison has found.
    struct Differences {
        var count: Int = 0
        var examples: [String] = []
        var missingRules: [String] = []
    }

    let server: TargetServer
    /// nil for a database that has never had a migration.
    private(set) var state: Migration?
    /// The constraints that were not in force yet at the last ``refresh()``.
    private(set) var pendingConstraints: [String] = []
    /// The indexes and constraints that the server has not made, each with the reason.
    private(set) var refusedRules: [String] = []

    private static let applying: String = "CALL martlet.migration.apply($batch)"

    init(_ server: TargetServer) throws(GraphError) {
        self.server = server
        try refresh()
    }

    /// Asks for the state. A slave may tell an earlier one; a batch that expects that is refused.
    func refresh() throws(GraphError) { try server.persist(refreshOnce) }

    private func refreshOnce() throws(TargetServer.Failure) {
        guard let row = try server.askOnce("CALL martlet.migration.status()").first else { return state = nil }
        let name = row[field: "phase"].string
        guard let phase = Migration.Phase.allCases.first(where: { $0.name == name }) else {
            throw .lasting(
                GraphError(.formatVersion, "the migration is in the phase \(name): use the server's release"))
        }
        var found = Migration(phase, source: row[field: "source"].string)
        found.step = UInt64(clamping: row[field: "step"].integer)
        found.position = row[field: "position"].string
        found.sourceTransactionID = UInt64(clamping: row[field: "transaction"].integer)
        if case .temporal(let time) = row[field: "committedAt"],
            case .dateTime(let seconds, let nanoseconds, _, _) = time.content
        {
            found.sourceTime = seconds &* 1000 &+ Int64(nanoseconds / 1_000_000)
        }
        state = found
        pendingConstraints = row[field: "pendingConstraints"].strings
    }

    /// Commits the parts in one transaction, once, through all passing failures.
    ///
    /// - Parameter next: the state that they leave, but for its step.
    /// - Returns: false if the database is in another state than the expected one, which is the ``state`` now.
    func send(_ parts: [MigrationBatch], leaving next: Migration) throws(GraphError) -> Bool {
        var runs: [[String: Value]] = []
        let expected = state
        var left = state
        for part in parts {
            var following = next
            following.step = (left?.step ?? 0) + 1
            runs.append(["batch": .bytes(BytesValue(part.bytes(expecting: left, leaving: following)))])
            left = following
        }
        return try server.persist { () throws(TargetServer.Failure) in
            if try apply(runs) {
                state = left
                return true
            }
            try refreshOnce()
            // An earlier try has been committed after all.
            if state?.step == left?.step, state?.position == left?.position { return true }
            if state?.step ?? 0 > expected?.step ?? 0 || state?.phase == .following { return false }
            throw .passing("the database lacks batches that it has acknowledged")
        }
    }

    private func apply(_ runs: [[String: Value]]) throws(TargetServer.Failure) -> Bool {
        var refused: [String] = []
        func accepts(_ rows: [Value]) -> Bool {
            refused += rows.flatMap { $0[field: "refusedRules"].strings }
            return rows.first?[field: "isExpected"].isTrue ?? false
        }
        let isApplied =
            if runs.count == 1 { accepts(try server.askOnce(Self.applying, runs[0])) } else {
                try server.askOnce(Self.applying, inOneTransaction: runs, accepts: accepts)
            }
        if isApplied { refusedRules += refused }
        return isApplied
    }

    /// Compares the graph in the ``state`` with what a batch would create.
    func compare(_ batch: MigrationBatch, addingTo differences: inout Differences) throws(GraphError) {
        guard let state else { return }
        let bytes = Value.bytes(BytesValue(batch.bytes(expecting: state, leaving: state)))
        let row = try server.persist { () throws(TargetServer.Failure) in
            let row = try server.askOnce("CALL martlet.migration.compare($batch)", ["batch": bytes]).first ?? .null
            guard row[field: "isExpected"].isTrue else { throw .passing("the database is not where it was left") }
            return row
        }
        differences.count += Int(row[field: "differenceCount"].integer)
        if differences.examples.isEmpty { differences.examples = row[field: "differences"].strings }
        differences.missingRules += row[field: "missingRules"].strings
    }

    func counts() throws(GraphError) -> EntityCounts {
        func count(_ pattern: String) throws(GraphError) -> Int {
            Int(try server.ask("MATCH \(pattern) RETURN count(e) AS count").first?[field: "count"].integer ?? 0)
        }
        return EntityCounts(nodes: try count("(e)"), relationships: try count("()-[e]->()"))
    }
}

struct EntityCounts: Equatable {
    var nodes: Int = 0
    var relationships: Int = 0
}
