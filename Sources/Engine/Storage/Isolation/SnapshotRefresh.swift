internal import FileSystem
internal import GraphModel

/// Moves a transaction to the newest snapshot: the read refresh of CockroachDB (Taft et al. 2020).
///
/// If no commit between the two snapshots has changed anything that the finished statements have read, they would have
/// given the same results and commands on the new one. So the transaction is equivalent to one that began there. At read
/// committed no reads are tracked, and only what the transaction has written must be unchanged.
///
/// Neither argument relies on locks. Locks only make the refresh succeed.
struct SnapshotRefresh {
    private let old: Transaction
    private let savepoint: Savepoint
    private let store: Store
    private let target: AppliedState
    /// Entities for which the transaction has drafts, and which others have changed.
    private var overlap: Set<LockTable.Key> = []

    init(_ transaction: Transaction, _ savepoint: Savepoint, in store: Store) {
        (old, self.savepoint, self.store, target) = (transaction, savepoint, store, store.state)
    }

    mutating func run() throws(GraphError) -> Transaction? {
        guard try validateReads() else {
            old.reads?.isInvalidated = true
            return nil
        }
        if old.reads == nil, hasLostUpdate { return nil }
        let new = Transaction(continuing: old, on: target)
        if canKeepDrafts {
            new.writes = old.writes.take()
            new.hasOwnAdjacency = old.hasOwnAdjacency
        } else {
            guard CommandReplay(from: old, into: new).run(upTo: savepoint) else { return nil }
        }
        try new.requireIntact()
        old.reads?.discardStatement()
        old.close()
        return new
    }

    /// Goes through the log between the snapshots. False when a read has changed, or the log is pruned.
    private mutating func validateReads() throws(GraphError) -> Bool {
        var validator = old.reads.flatMap {
            $0.finished.isEmpty ? nil : ReadValidator($0.finished, from: old.state, to: target)
        }
        if validator == nil, savepoint == .start { return true }
        var position = old.snapshotTransactionID
        let end = target.position.transactionID
        while position < end {
            guard let records = try store.records(after: position, maximumByteCount: 1 << 20), !records.isEmpty else {
                return false
            }
            for record in records where record.position.transactionID <= end {
                guard let commands = try? record.validated().commands else { return false }
                var isInvalidated = commands.otherCommands.contains { validator?.isInvalidated(by: $0) == true }
                commands.forEachEntityCommand { command in
                    isInvalidated = isInvalidated || validator?.isInvalidated(by: command) == true
                    noteOverlap(IndexedChange(command))
                }
                if isInvalidated { return false }
                position = record.position.transactionID
            }
        }
        return true
    }

    private mutating func noteOverlap(_ change: IndexedChange) {
        let isOwn =
            switch change.entity {
            case .node where change.isDeletion: old.writes?.coversAttaching(change.id) == true
            case .node: old.writes?.nodes.place(of: change.id) != nil
            case .relationship: old.writes?.relationships.place(of: change.id) != nil
            }
        if isOwn { overlap.insert(LockTable.Key(change.entity.entity(change.id))) }
    }

    private var hasLostUpdate: Bool {
        guard !overlap.isEmpty, let writes = old.writes else { return false }
        var written = LockDerivation(over: old.state)
        writes.commands.forEachEntityCommand(0..<savepoint.commandCount) { written.add($0) }
        return written.requests.contains { $0.mode == .exclusive && overlap.contains($0.key) }
    }

    /// Whether nothing in the drafts refers to a part of the old snapshot that differs in the new one.
    private var canKeepDrafts: Bool {
        guard savepoint == old.savepoint, savepoint != .start, overlap.isEmpty, let writes = old.writes else {
            return false
        }
        return writes.schema == nil && writes.fillings.isEmpty && writes.indexLayers.isEmpty
            && (writes.newNames.isEmpty || target.tokens.version == old.state.tokens.version)
            && (target.view.schema === old.view.schema || target.view.schema.schema == old.view.schema.schema)
    }
}
