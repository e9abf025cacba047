internal import FileSystem
public import GraphModel

/// Decides the order of commits. There is one sequencer for a whole cluster, on the master, and one in a single
/// database.
///
/// The first committer wins: a write set is refused when another transaction has changed something that it touches
/// since its snapshot. The commands of a write set show what it depends on, so the check does not read the store:
///
/// | command | conflicts with a later |
/// | --- | --- |
/// | change of a node's or relationship's properties or labels | change or deletion of the same entity |
/// | new relationship | deletion of one of its nodes |
/// | merged relationship | creation of one that matches its pattern: see ``RecentRelationships`` |
/// | write without effect | change or deletion of the same entity. It counts as a change itself |
/// | deletion of a node | any change of it, any new relationship at it |
/// | deletion of a relationship | change or deletion of it |
/// | claim of a unique key | claim of the same key |
/// | anything | constraint that comes into force, new mode of capture |
/// | captured change of a relationship | change of its nodes' labels or keys |
/// | change of the schema or of users | change of either |
/// | addition to a named index | deletion of the entity, drop of the index |
/// | removal from a named index | drop of the index |
/// | step of a migration, or what a migration refuses to others | step of a migration |
/// | beginning of a migration | anything |
///
/// A write set whose request is in the log already is not ordered a second time.
///
/// The sequencer is a value and does no I/O. Its owner calls it under one lock or on one thread.
public struct Sequencer: Sendable {
    /// The end of the log when this sequencer began. Later entries belong to its own epoch.
    let start: LogPosition
    var tokens: TokenTable
    public private(set) var position: LogPosition
    public private(set) var nextNodeID: UInt64
    public private(set) var nextRelationshipID: UInt64
    var window: ConflictWindow
    var recentRelationships = RecentRelationships()
    private var requests: OrderedRequests
    var schema: Schema
    var schemaChange = TransactionID.zero
    /// The transaction with which a constraint last came into force. Older snapshots were not checked against it.
    var constraintChange = TransactionID.zero
    /// The transaction that set the mode of capture last. Older snapshots have noted their changes in another mode.
    var captureChange = TransactionID.zero
    /// The last step of a ``Migration``. It does not count as a change of the schema, or no other one would ever get its turn.
    var migrationChange: TransactionID = .zero

    struct EntityKey: Hashable {
        let id: UInt64
        let isNode: Bool
    }

    /// Begins after all entries in the store's log, whether they are applied or not.
    public init(_ store: Store) throws(GraphError) {
        let (state, unapplied) = store.applying.withLock { _ in
            (store.state, store.unapplied.withLock { $0.elements })
        }
        tokens = state.tokens
        position = state.position
        nextNodeID = state.nextNodeID
        nextRelationshipID = state.nextRelationshipID
        schema = state.view.schema.schema
        requests = OrderedRequests(store.requests)
        for record in unapplied {
            let commands: CommandList
            do throws(MalformedBytes) { commands = try record.validated().commands } catch {
                throw GraphError(.corrupt, "\(record.position): \(error)")
            }
            var ends = (nodes: nextNodeID, relationships: nextRelationshipID)
            commands.forEachEntityCommand { command in
                if case .createNode(let id, _, _) = command { ends.nodes = max(ends.nodes, id + 1) }
                if case .createRelationship(let id, _, _, _, _) = command {
                    ends.relationships = max(ends.relationships, id + 1)
                }
            }
            (nextNodeID, nextRelationshipID) = ends
            for command in commands.otherCommands {
                switch command {
                case .createToken(let kind, let token, let name): _ = tokens.add(kind, token, name)
                case .noteRequest(let id): requests.record(id, record.position.transactionID)
                default: if command.changesSchema { try schema.apply(command) }
                }
            }
            position = record.position
        }
        window = ConflictWindow(after: position.transactionID)
        start = position
    }

    /// Reserves ids that nobody else gets in this epoch.
    public mutating func reserveNodeIDs(_ count: UInt64) -> Range<UInt64> {
        defer { nextNodeID += count }
        return nextNodeID..<nextNodeID + count
    }

    public mutating func reserveRelationshipIDs(_ count: UInt64) -> Range<UInt64> {
        defer { nextRelationshipID += count }
        return nextRelationshipID..<nextRelationshipID + count
    }

    /// The last transaction that may have changed an entity. A snapshot that includes it shows the entity as it is now.
    public func lastChange(of entity: EntityID) -> TransactionID {
        max(window.changes(of: EntityKey(entity), after: window.floor).newest, window.floor)
    }

    /// The last transaction that may have changed what these locks protect. A statement with an older snapshot is stale.
    package func lastChange(under batch: LockBatch) -> TransactionID {
        var last = max(window.floor, constraintChange)
        for request in batch.requests {
            if request.key.needsWholeLog { return position.transactionID }
            if request.key.isPredicate {
                last = window.lastClaim(of: request.key, after: last) ?? last
            } else {
                let changes = window.changes(of: EntityKey(request.key.entity), after: last)
                last = max(last, request.dependsOnRelationships ? changes.newest : changes.deleted)
            }
        }
        return last
    }

    /// Forgets all requests, so that repeated ones count as new. Only for tests that break this rule on purpose.
    package mutating func forgetRequests() { requests.forget() }

    /// The first entry of a new mastership.
    public mutating func epochStart(
        _ epoch: Epoch, commitPoint: TransactionID, wallClockMilliseconds: Int64
    ) -> LogRecord {
        let record = LogEntryHeader.encode(
            kind: .epochStart, epoch: epoch, following: position, wallClockMilliseconds: wallClockMilliseconds,
            commitPoint: commitPoint, commandCount: 0, commands: [])
        position = record.position
        return record
    }

    /// An entry that asks every member for the checksum of its graph.
    public mutating func graphComparison(
        _ epoch: Epoch, commitPoint: TransactionID, wallClockMilliseconds: Int64
    ) -> LogRecord {
        var writer = ByteWriter()
        Command.compareGraphs.encode(into: &writer)
        let record = LogEntryHeader.encode(
            kind: .transaction, epoch: epoch, following: position, wallClockMilliseconds: wallClockMilliseconds,
            commitPoint: commitPoint, commandCount: 1, commands: writer.bytes[...])
        position = record.position
        return record
    }

    /// Checks a write set against everything that was ordered before, and turns it into the next log entry. Nothing
    /// changes when it throws.
    ///
    /// - Throws:
    ///   - `.requestCommitted` with the transaction, when the log already has the request, committed or not
    ///   - `.conflict` with the transaction that won
    ///   - `.masterChanged` when the ids in the write set were reserved under another master
    ///   - `.invalidRequest` when the write set cannot be read or does not make sense
    /// - Parameters:
    ///   - commitPoint: the last transaction that is known to be committed.
    ///   - wallClockMilliseconds: since 1970, for people who read the log. Nothing is decided by it.
    public mutating func sequence(
        _ writeSetBytes: [UInt8], epoch: Epoch, commitPoint: TransactionID, wallClockMilliseconds: Int64
    ) throws(GraphError) -> LogRecord {
        try order(
            .encoded(writeSetBytes), epoch: epoch, commitPoint: commitPoint,
            wallClockMilliseconds: wallClockMilliseconds)
    }

    /// The same for a write set that may be prepared, and may have to respect locks.
    ///
    /// - Parameters:
    ///   - lockHolder: a store whose locks the write set must respect, because it was made without them.
    ///   - own: holds those that its transaction has after all.
    package mutating func order(
        _ submission: Submission, epoch: Epoch, commitPoint: TransactionID, wallClockMilliseconds: Int64,
        respecting lockHolder: Store? = nil, besides own: LockSessionID? = nil
    ) throws(GraphError) -> LogRecord {
        var (writeSet, draft) = try submission.contents(after: tokens)
        if let id = writeSet.requestID, let first = requests[id] { throw .committedBefore(id, in: first) }
        try check(writeSet, epoch, areNamesKnown: draft != nil)
        try lockHolder?.requireUnlocked(writeSet, besides: own)

        let transaction = position.transactionID.next
        let numbering = NameNumbering(of: writeSet, in: &tokens)
        try changeSchema(by: writeSet, numbering, transaction)
        if migrationChange == transaction { skipIDs(createdBy: writeSet.commands) }
        let attaches = window.record(writeSet, as: transaction)
        if let id = writeSet.requestID { requests.record(id, transaction) }

        let place = EntryPlace(
            epoch: epoch, previous: position, wallClockMilliseconds: wallClockMilliseconds, commitPoint: commitPoint)
        let record: LogRecord
        if let draft = draft.take() {
            // A second reference would make sealing copy the entry.
            writeSet.commands = CommandList()
            record = draft.seal(at: place)
        } else {
            record = numbering.entry(of: writeSet.commands, at: place)
        }
        position = record.position
        if attaches { recentRelationships.record(record) }
        return record
    }

    private mutating func changeSchema(
        by writeSet: WriteSet, _ numbering: NameNumbering, _ transaction: TransactionID
    ) throws(GraphError) {
        for command in writeSet.commands.otherCommands where command.changesSchema {
            try schema.apply(command.mapTokens { _, token in token.numbered(by: numbering.numbers) })
            if command.isStepOfMigration { migrationChange = transaction } else { schemaChange = transaction }
            if command.bringsConstraintIntoForce { constraintChange = transaction }
            if case .setCaptureMode = command { captureChange = transaction }
        }
    }

    /// A migration brings ids that nobody has reserved. Later blocks lie behind them.
    private mutating func skipIDs(createdBy commands: CommandList) {
        let nodes = commands.createdNodes
        if nodes.count > 0 { nextNodeID = max(nextNodeID, nodes.highest + 1) }
        let relationships = commands.createdRelationships
        if relationships.count > 0 { nextRelationshipID = max(nextRelationshipID, relationships.highest + 1) }
    }
}

extension Sequencer.EntityKey {
    fileprivate init(_ entity: EntityID) { self.init(id: entity.number, isNode: entity.kind == .node) }
}
