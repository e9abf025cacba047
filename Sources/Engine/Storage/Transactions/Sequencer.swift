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
///
/// A write set whose request is in the log already is not ordered a second time.
///
/// The sequencer is a value and does no I/O. Its owner calls it under one lock or on one thread.
public struct Sequencer: Sendable {
    /// Changes up to this transaction have been forgotten. A write set with an older snapshot cannot be checked, and is
    /// refused as a conflict.
    var floor: TransactionID
    /// The end of the log when this sequencer began. Later entries belong to its own epoch.
    let start: LogPosition
    var tokens: TokenTable
    public private(set) var position: LogPosition
    public private(set) var nextNodeID: UInt64
    public private(set) var nextRelationshipID: UInt64
    var recent = RecentChanges()
    var recentRelationships = RecentRelationships()
    /// For each key that is claimed in the index of a uniqueness constraint the transaction that claimed it last.
    var claims: [LockTable.Key: TransactionID] = [:]
    private var requests: OrderedRequests
    var schema: Schema
    var schemaChange = TransactionID.zero
    /// The transaction with which a constraint last came into force. Older snapshots were not checked against it.
    var constraintChange = TransactionID.zero
    /// The transaction that set the mode of capture last. Older snapshots have noted their changes in another mode.
    var captureChange = TransactionID.zero
    /// For each transaction the number of entities and claims that are remembered because of it, the oldest first.
    private var history = ReleasingQueue<(TransactionID, Int)>()
    private var historyKeyCount = 0
    /// The most entities and claims that are remembered.
    static let rememberedKeyCountMaximum = 500_000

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
            let commands: [Command]
            do throws(MalformedBytes) { commands = try record.commands() } catch {
                throw GraphError(.corrupt, "\(record.position): \(error)")
            }
            for command in commands {
                switch command {
                case .createToken(let kind, let token, let name): _ = tokens.add(kind, token, name)
                case .createNode(let id, _, _): nextNodeID = max(nextNodeID, id + 1)
                case .createRelationship(let id, _, _, _, _): nextRelationshipID = max(nextRelationshipID, id + 1)
                case .noteRequest(let id): requests.record(id, record.position.transactionID)
                default: if command.changesSchema { try schema.apply(command) }
                }
            }
            position = record.position
        }
        floor = position.transactionID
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
        let changes =
            switch entity {
            case .node(let id): recent.find(id.rawValue, isNode: true)
            case .relationship(let id): recent.find(id.rawValue, isNode: false)
            }
        return max(changes?.newest ?? floor, floor)
    }

    /// The last transaction that may have changed what these locks protect. A statement with an older snapshot is stale.
    package func lastChange(under batch: LockBatch) -> TransactionID {
        var last = max(floor, constraintChange)
        for request in batch.requests {
            if request.key.needsWholeLog { return position.transactionID }
            if request.key.isPredicate {
                last = max(last, claims[request.key] ?? last)
            } else if let changes = recent.find(request.key.entity.number, isNode: request.key.entity.kind == .node) {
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
        try order(writeSetBytes, epoch: epoch, commitPoint: commitPoint, wallClockMilliseconds: wallClockMilliseconds)
            .record
    }

    /// The same. It also returns the commands of the entry if these are the very ones that it has decoded.
    ///
    /// - Parameters:
    ///   - lockHolder: a store whose locks the write set must respect, because it was made without them.
    ///   - own: holds those that its transaction has after all.
    package mutating func order(
        _ writeSetBytes: [UInt8], epoch: Epoch, commitPoint: TransactionID, wallClockMilliseconds: Int64,
        respecting lockHolder: Store? = nil, besides own: LockSessionID? = nil
    ) throws(GraphError) -> (record: LogRecord, commands: [Command]?) {
        let writeSet: WriteSet
        do throws(MalformedBytes) { writeSet = try WriteSet(decoding: writeSetBytes) } catch {
            throw GraphError(.invalidRequest, "a write set cannot be read: \(error)")
        }
        if let id = writeSet.requestID, let first = requests[id] { throw .committedBefore(id, in: first) }
        try check(writeSet, epoch)
        try lockHolder?.requireUnlocked(writeSet, besides: own)
        var writer = ByteWriter(reservingByteCount: writeSetBytes.count)
        var commandCount = writeSet.commands.count
        let transaction = position.transactionID.next
        if let id = writeSet.requestID {
            Command.noteRequest(id).encode(into: &writer)
            commandCount += 1
        }
        let numbers = numberNames(of: writeSet, &writer, &commandCount)
        func final(_ command: Command) -> Command {
            command.mapTokens { _, token in
                token & Command.provisionalBit == 0 ? token : numbers[Int(token & ~Command.provisionalBit)]
            }
        }
        // Without new names the commands go into the log as they came.
        if numbers.isEmpty {
            writer.write(raw: writeSetBytes[writeSet.commandBytes])
        } else {
            for command in writeSet.commands { final(command).encode(into: &writer) }
        }
        // Nodes that this transaction creates cannot be in another write set yet, so they are not remembered.
        var created = IDMap<Void>()
        var touchedCount = 0
        var attaches = false
        for (number, command) in writeSet.commands.enumerated() {
            if number + 8 < writeSet.commands.count { prefetch(writeSet.commands[number + 8], indexIsOfNodes: true) }
            if command.changesSchema {
                try schema.apply(final(command))
                schemaChange = transaction
                if command.bringsConstraintIntoForce { constraintChange = transaction }
                if case .setCaptureMode = command { captureChange = transaction }
            }
            let touchedBefore = touchedCount
            remember(command, transaction, &created, &touchedCount)
            if case .createRelationship = command, touchedCount > touchedBefore { attaches = true }
        }
        if attaches {
            let commands = numbers.isEmpty ? writeSet.commands : writeSet.commands.map(final)
            recentRelationships.record(transaction, commands, byteCount: writeSetBytes.count)
        }
        let record = LogEntryHeader.encode(
            kind: .transaction, epoch: epoch, following: position, wallClockMilliseconds: wallClockMilliseconds,
            commitPoint: commitPoint, commandCount: commandCount, commands: writer.bytes[...])
        position = record.position
        if let id = writeSet.requestID { requests.record(id, transaction) }
        for claim in writeSet.claims where claim.mergeBinding == nil {
            if let entity = claim.touchedEntity {
                recent.record(entity.id, isNode: entity.isNode, .changed, transaction)
            } else {
                claims[claim.lockKey] = transaction
            }
            touchedCount += 1
        }
        history.append((transaction, touchedCount))
        historyKeyCount += touchedCount
        forget()
        return (record, numbers.isEmpty && writeSet.requestID == nil ? writeSet.commands : nil)
    }

    /// Returns the numbers of the names that a write set introduces. Those that are new here get theirs by a command.
    private mutating func numberNames(
        of writeSet: WriteSet, _ writer: inout ByteWriter, _ commandCount: inout Int
    ) -> [TokenID] {
        writeSet.newNames.map { new in
            if let token = tokens.token(new.kind, new.name) { return token }
            let token = TokenID(tokens.count(new.kind))
            _ = tokens.add(new.kind, token, new.name)
            Command.createToken(new.kind, token, name: new.name).encode(into: &writer)
            commandCount += 1
            return token
        }
    }

    private mutating func remember(
        _ command: Command, _ transaction: TransactionID, _ created: inout IDMap<Void>, _ touchedCount: inout Int
    ) {
        func touch(_ key: EntityKey, _ kind: RecentChanges.Kind) {
            recent.record(key.id, isNode: key.isNode, kind, transaction)
            touchedCount += 1
        }
        switch command {
        case .createToken, .createSchemaRule, .dropSchemaRule, .setSchemaRuleState, .createManualIndex,
            .dropManualIndex, .addToManualIndex, .removeFromManualIndex, .setAutoIndexing, .noteRequest,
            .compareGraphs, .setAccount, .dropAccount, .setCaptureMode, .noteChanges:
            break
        case .createNode(let id, _, _): created.insert(id)
        case .createRelationship(_, _, let start, let end, _):
            if !created.contains(start) { touch(EntityKey(id: start, isNode: true), .attached) }
            if !created.contains(end) { touch(EntityKey(id: end, isNode: true), .attached) }
        case .setNodeProperty(let id, _, _), .addLabel(let id, _), .removeLabel(let id, _):
            if !created.contains(id) { touch(EntityKey(id: id, isNode: true), .changed) }
        case .setRelationshipProperty(let id, _, _): touch(EntityKey(id: id, isNode: false), .changed)
        case .deleteNode(let id): touch(EntityKey(id: id, isNode: true), .deleted)
        case .deleteRelationship(let id): touch(EntityKey(id: id, isNode: false), .deleted)
        }
    }

    private mutating func forget() {
        guard historyKeyCount > Self.rememberedKeyCountMaximum else { return }
        // Forgets half of them at once, because each time the whole table is gone through.
        while historyKeyCount > Self.rememberedKeyCountMaximum / 2, history.count > 1,
            let (transaction, count) = history.first
        {
            history.removeFirst()
            historyKeyCount -= count
            floor = transaction
        }
        recent.forget(upTo: floor)
        claims = claims.filter { $0.value > floor }
    }
}
