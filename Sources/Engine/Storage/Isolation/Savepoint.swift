package import GraphModel

/// A position among the writes of a transaction.
package struct Savepoint: Equatable, Sendable {
    var commandCount = 0
    var claimCount = 0

    package static let start = Savepoint()
}

extension Transaction {
    package var savepoint: Savepoint { Savepoint(commandCount: changeCount, claimCount: writes?.claims.count ?? 0) }

    /// From now on the reads of the running statement must hold in every later snapshot of this transaction.
    package func finishStatement() { reads?.finishStatement() }

    /// Runs reads that no result depends on.
    package func untracked<R, Failure: Error>(_ body: () throws(Failure) -> R) throws(Failure) -> R {
        guard let reads, !reads.isPaused else { return try body() }
        reads.isPaused = true
        defer { reads.isPaused = false }
        return try body()
    }

    /// The locks that the writes since a savepoint need.
    package func locksNeeded(since savepoint: Savepoint) -> LockBatch {
        guard savepoint != self.savepoint, let writes else { return LockBatch([]) }
        func commands() -> DecodedCommands { writes.commands.decoded(savepoint.commandCount..<writes.commands.count) }
        var derivation = LockDerivation(over: state)
        writes.forEachEntityCommand(since: savepoint.commandCount) { derivation.add($0) }
        derivation.addClaims(writes.claims[savepoint.claimCount...], commands: commands)
        if let checkedClaims, checkedClaims.changeCount == changeCount {
            for claim in checkedClaims.claims { derivation.add(LockBatch.Request(claim.lockKey)) }
        } else {
            forEachUniqueKey(since: savepoint.commandCount) { index, _, key in
                derivation.add(LockBatch.Request(WriteSet.Claim(rule: index.id, keyHash: IndexKey.hash(key)).lockKey))
            }
        }
        for command in writes.schema == nil ? DecodedCommands([]) : commands() where command.changesSchema {
            let rule: SchemaRule? =
                switch command {
                case .createSchemaRule(let rule): rule
                case .dropSchemaRule(let id): view.schema.schema.rule(id)
                default: nil
                }
            derivation.add(LockBatch.Request(LockTable.Key(schemaOf: rule.map { name($0.tokenKind, $0.token) } ?? "")))
        }
        return LockBatch(derivation.requests)
    }

    /// Continues this transaction on its own snapshot, without the writes since a savepoint and without the reads of the
    /// running statement. The result takes its place.
    package func rolledBack(to savepoint: Savepoint) throws(GraphError) -> Transaction {
        reads?.discardStatement()
        if savepoint == self.savepoint, failure == nil { return self }
        let new = Transaction(continuing: self, on: state)
        guard untracked({ CommandReplay(from: self, into: new).run(upTo: savepoint) }) else {
            throw GraphError(
                .conflict, "a statement of this transaction cannot be taken back: run the transaction again")
        }
        close()
        return new
    }

    /// Continues this transaction on the newest snapshot, without the writes since a savepoint and without the reads of
    /// the running statement. The result takes its place. Returns nil, and changes nothing, if that would be unsound.
    package func refreshed(rollingBackTo savepoint: Savepoint) throws(GraphError) -> Transaction? {
        guard let store, failure == nil, reads?.isInvalidated != true else { return nil }
        var refresh = SnapshotRefresh(self, savepoint, in: store)
        return try untracked { () throws(GraphError) in try refresh.run() }
    }
}
