internal import FileSystem
internal import GraphModel
internal import Storage

/// Populates new indexes and takes constraints through their states, in the background: work that no request waits for.
final class SchemaKeeper: Sendable {
    private struct Control {
        var isStopped = false
        /// Of the step that was handed to the pipeline; nil while it is under way.
        var outcome: Result<TransactionID, GraphError>?
    }
    private let control = Monitor(Control())
    private let chore: Chore = Chore(.schemaSteps)
    private static let intervalAfterFailure: UInt64 = 5_000_000_000

    /// - Parameters:
    ///   - currentStore: the store to look after, nil while there is none.
    ///   - mayCommit: whether this member orders commits: only the master takes constraints on.
    ///   - commit: commits a step, as ``CommitPipeline/commit(_:)`` does.
    func start(
        _ currentStore: @escaping @Sendable () -> Store?, mayCommit: @escaping @Sendable () -> Bool,
        commit: @escaping @Sendable (CommitRequest) -> Void
    ) {
        chore.start(on: currentStore, dozing: .atRest) { store in
            // A look at a store without work reads its schema and nothing else.
            (store.isPopulationDue || store.isSchemaStepDue && mayCommit()) && store.failure == nil
        } _: { [chore, control] store in
            do throws(GraphError) {
                if store.isPopulationDue { try store.populateIndexes(isCancelled: { chore.isStopped }) }
                guard store.isSchemaStepDue, mayCommit(), let step = store.nextSchemaStep() else {
                    return Chore.nextRound
                }
                try Self.carryOut(step, control, commit)
                // The next step can follow at once.
                return 0
            } catch {
                // A conflict is another change of the schema: look again. Anything else needs time to pass.
                return error.code == .conflict ? Chore.nextRound : Self.intervalAfterFailure
            }
        }
    }

    private static func carryOut(
        _ step: [UInt8], _ control: Monitor<Control>, _ commit: (CommitRequest) -> Void
    ) throws(GraphError) {
        control.withLock { $0.outcome = nil }
        commit(
            CommitRequest(step) { outcome in
                control.withLock { $0.outcome = outcome }
                control.signal()
            })
        let outcome = control.wait { control -> Result<TransactionID, GraphError>?? in
            control.outcome.map { .some($0) } ?? (control.isStopped ? .some(nil) : nil)
        }
        guard let outcome = outcome.flatMap(\.self) else { throw GraphError(.unavailable, "the database is closed") }
        _ = try outcome.get()
    }

    func stop() {
        control.change { $0.isStopped = true }
        chore.stop()
    }
}
