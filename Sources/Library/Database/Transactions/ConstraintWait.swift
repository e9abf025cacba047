internal import FileSystem
internal import GraphModel
internal import QueryEngine
internal import Storage

/// Holds the answer to a commit back until the constraints that it has created are in force.
///
/// The commit only records a constraint. The master then builds its index and checks the graph, in further commits
/// (decision 0010). A client that went on before that could write a duplicate, and so make its own constraint fail.
///
/// A constraint that the graph violates is dropped, and the client gets the violation. If the wait ends early, with its
/// statement or its server, such a constraint stays in the schema as failed. The status and `martlet check` name it then.
struct ConstraintWait: Sendable {
    /// Of rules. A key has two.
    private let names: [String]
    /// Ends the wait.
    private let control: ExecutionControl

    init(for names: [String], _ control: ExecutionControl) {
        self.names = names
        self.control = control
    }

    /// nil for a transaction that has created no constraint to wait for.
    init?(after transaction: Transaction, in database: Database) {
        let names = transaction.awaitedConstraintNames
        if names.isEmpty { return nil }
        let ofStatement = transaction.locks?.cancellation as? ExecutionControl
        self.init(for: names, ofStatement ?? database.makeControl(Database.RequestOptions()))
    }

    /// Throws `.constraintCreationFailed`, or what has ended the statement.
    func suspend(in database: Database) async throws(GraphError) {
        while true {
            let store = try store(of: database)
            let wakening = Wakening()
            let watcher = store.schemaWatch.add { wakening.wake() }
            defer { store.schemaWatch.remove(watcher) }
            switch try progress(in: store) {
            case .underWay: await wakening.wait(control, until: Self.nextLook)
            case .inForce: return
            case .violated(let violation):
                // The client must hear of the violation, whether or not this commit succeeds.
                _ = try? await database.write(nil, nil) { transaction throws(GraphError) in
                    try dropFailed(in: transaction)
                }
                throw violation
            }
        }
    }

    /// The same on the caller's thread.
    func block(in database: Database, _ waiting: LockSession.Waiting) throws(GraphError) {
        while true {
            let store = try store(of: database)
            let wakening = Wakening()
            let watcher = store.schemaWatch.add { wakening.wake() }
            defer { store.schemaWatch.remove(watcher) }
            switch try progress(in: store) {
            case .underWay: waiting.around { wakening.block(control, until: Self.nextLook) }
            case .inForce: return
            case .violated(let violation):
                _ = try? database.writeHere(waiting, requestID: nil, nil) { transaction throws(GraphError) in
                    try dropFailed(in: transaction)
                }
                throw violation
            }
        }
    }

    /// No event tells that a member has fallen sick.
    private static var nextLook: UInt64 { monotonicNanoseconds() + 1_000_000_000 }

    /// A member that cannot follow the further commits must not say that nothing was applied.
    private func store(of database: Database) throws(GraphError) -> Store {
        guard let member = database.clusterMember else { return try database.pipeline.readableStore() }
        if member.refusal == nil, let store = try? member.readableStore() { return store }
        throw GraphError(
            .outcomeUnknown,
            "the constraint is committed, but this member cannot tell whether it is in force: SHOW CONSTRAINTS at another one does"
        )
    }

    private enum Progress {
        case underWay, inForce
        case violated(GraphError)
    }

    /// By this member's own state: the master may declare a constraint online before its index is populated here.
    private func progress(in store: Store) throws(GraphError) -> Progress {
        let own = store.schemaStatus().filter { isOwn($0.rule) }
        if own.contains(where: { $0.state != .online && $0.state != .failed }) {
            try control.check()
            if store.isClosing {
                throw GraphError(.unavailable, "the database was closed before the new constraint was in force")
            }
            return .underWay
        }
        guard let failed = own.first(where: { $0.state == .failed })?.rule else { return .inForce }
        return .violated(
            GraphError(.constraintCreationFailed, "Unable to create constraint \"\(failed.name)\": \(failed.failure)"))
    }

    /// A key goes as a whole: without the rule that has failed, the other one is not what was asked for.
    private func dropFailed(in transaction: Transaction) throws(GraphError) {
        let own = transaction.schemaRules.filter(isOwn)
        let failed = own.filter { $0.state == .failed }
        for rule in own
        where failed.contains(where: { $0.entity == rule.entity && $0.token == rule.token && $0.keys == rule.keys }) {
            try transaction.dropSchemaRule(rule.id)
        }
    }

    private func isOwn(_ rule: SchemaRule) -> Bool {
        rule.kind != .index && names.contains { codeUnitsEqual($0, rule.name) }
    }
}
