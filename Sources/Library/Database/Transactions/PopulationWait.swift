internal import FileSystem
internal import GraphModel
internal import QueryEngine
internal import Storage

/// Holds a write back until this member has populated the index of a uniqueness constraint. The master may put a
/// constraint into force before that. The wait ends like one for a lock: by its timeout, or with the statement.
struct PopulationWait {
    private let database: Database
    private let index: SchemaRuleID
    /// What the write fails with when the index does not come.
    private let refusal: GraphError
    private let control: ExecutionControl
    private let deadline: UInt64

    /// nil for an error that has another cause.
    init?(after error: GraphError, _ database: Database, _ control: (any CancellationToken)?) {
        guard let index = error.awaitedIndex else { return nil }
        self.database = database
        self.index = SchemaRuleID(index)
        self.control = control as? ExecutionControl ?? ExecutionControl()
        refusal = error
        let milliseconds = min(database.sharedOptions.all.lockTimeout.rawValue, UInt64(Int32.max))
        deadline = monotonicNanoseconds() + milliseconds * 1_000_000
    }

    func suspend() async throws(GraphError) {
        while true {
            let store = try database.pipeline.readableStore()
            let wakening = Wakening()
            let watcher = store.schemaWatch.add { wakening.wake() }
            defer { store.schemaWatch.remove(watcher) }
            if try isOver(in: store) { return }
            await wakening.wait(control, until: deadline)
        }
    }

    func block(_ waiting: LockSession.Waiting) throws(GraphError) {
        while true {
            let store = try database.pipeline.readableStore()
            let wakening = Wakening()
            let watcher = store.schemaWatch.add { wakening.wake() }
            defer { store.schemaWatch.remove(watcher) }
            if try isOver(in: store) { return }
            waiting.around { wakening.block(control, until: deadline) }
        }
    }

    private func isOver(in store: Store) throws(GraphError) -> Bool {
        guard store.isUnpopulated(index) else { return true }
        try control.check()
        guard store.populatesIndexes, monotonicNanoseconds() < deadline else { throw refusal }
        return false
    }
}
