internal import FileSystem
package import GraphModel

/// The requests of clients that wait for a member's engine. The engine's time limits run on its own thread. When that stands
/// still, another one ends these waits, and new ones are refused.
///
/// Each wait ends once: whoever removes it from the table answers. A request that is removed before the engine has taken it
/// is never carried out, so its client may be told that nothing was applied.
package final class ClientWaits: Sendable {
    /// One request, for the engine's thread.
    package struct Wait<Outcome: Sendable>: Sendable {
        fileprivate let waits: ClientWaits
        fileprivate let number: UInt64
        fileprivate let done: @Sendable (Outcome) -> Void

        /// Returns false if the client has been answered. The request must not be carried out then.
        package func take() -> Bool {
            waits.state.withLock { state in
                guard let index = state.entries.index(forKey: number) else { return false }
                invariant(!state.entries.values[index].isTaken, "request \(number) is carried out twice")
                state.entries.values[index].isTaken = true
                return true
            }
        }

        /// Answers the client, unless that has been done.
        package func end(_ outcome: Outcome) {
            let entry = waits.state.withLock { $0.entries.removeValue(forKey: number) }
            if entry != nil { done(outcome) }
        }
    }

    private struct Entry {
        var isTaken: Bool = false
        let giveUp: @Sendable (_ isTaken: Bool) -> Void
    }

    private struct State {
        var entries: [UInt64: Entry] = [:]
        var lastNumber: UInt64 = 0
        var isStalled: Bool = false
    }

    /// Drivers look for another member after this code.
    package static let refusal: GraphError = GraphError(
        .noMaster, "this member stands still, waiting for its disk: nothing was applied, use another member")

    private static let doubt: GraphError = GraphError(
        .outcomeUnknown,
        "this member stands still, waiting for its disk: the transaction may or may not have been committed")

    package let confirmed: ConfirmedCommits = ConfirmedCommits()
    private let state: BriefMutex<State> = BriefMutex(State())

    package init() {}

    package var isStalled: Bool { state.withLock { $0.isStalled } }

    /// Returns nil if the member stands still. `done` has been called then.
    ///
    /// - Parameter inStall: the outcome for a request that the engine has or has not taken.
    package func begin<Outcome>(
        _ done: @escaping @Sendable (Outcome) -> Void, inStall: @escaping @Sendable (_ isTaken: Bool) -> Outcome
    ) -> Wait<Outcome>? {
        let entry = Entry { isTaken in done(inStall(isTaken)) }
        let number: UInt64? = state.withLock { state in
            if state.isStalled { return nil }
            state.lastNumber += 1
            state.entries[state.lastNumber] = entry
            return state.lastNumber
        }
        guard let number else {
            entry.giveUp(false)
            return nil
        }
        return Wait(waits: self, number: number, done: done)
    }

    package func beginCommit(
        _ done: @escaping @Sendable (Result<TransactionID, GraphError>) -> Void
    ) -> Wait<Result<TransactionID, GraphError>>? {
        begin(done) { isTaken in .failure(isTaken ? Self.doubt : Self.refusal) }
    }

    /// Ends all waits, with their outcomes where these are known.
    package func stall() {
        state.withLock { $0.isStalled = true }
        confirmed.tellAll()
        let entries = state.withLock { exchange(&$0.entries, with: [:]) }
        for (_, entry) in entries.sorted(by: { $0.key < $1.key }) { entry.giveUp(entry.isTaken) }
    }

    package func resume() { state.withLock { $0.isStalled = false } }
}
