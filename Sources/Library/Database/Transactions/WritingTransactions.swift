internal import FileSystem
package import QueryEngine
package import Storage

/// Counts the transactions that may write, whichever interface has begun them, and knows whose each open one is. A
/// transaction that runs again after a conflict keeps its lock session, and so counts once.
package final class WritingTransactions: Sendable {
    package struct Counts: Sendable {
        package var begun = 0
        package var open = 0
        package var peak = 0
        package var committed = 0
        package var rolledBack: Int { begun - open - committed }
    }

    package struct Owner: Sendable {
        fileprivate let id: LockSessionID
        package var client: QueryOrigin?
        /// The latest one, without passwords.
        package var statement: String?
    }

    private struct State {
        var counts = Counts()
        var open: [ObjectIdentifier: Owner] = [:]
    }
    private let state = BriefMutex(State())

    package var counts: Counts {
        state.withLock { state in
            var counts = state.counts
            counts.open = state.open.count
            return counts
        }
    }
    package var owners: [LockSessionID: Owner] {
        Dictionary(state.withLock { $0.open.values.map { ($0.id, $0) } }) { $1 }
    }

    func begin(_ session: LockSession) {
        let key = ObjectIdentifier(session)
        state.withLock { state in
            state.open[key] = Owner(id: session.id)
            state.counts.begun += 1
            state.counts.peak = max(state.counts.peak, state.open.count)
        }
        session.atEnd { [self] in end(key, isCommitted: false) }
    }

    func note(_ statement: String, of client: QueryOrigin?, in session: LockSession) {
        state.withLock {
            $0.open[ObjectIdentifier(session)]? = Owner(id: session.id, client: client, statement: statement)
        }
    }

    func statement(of session: LockSession) -> String? {
        state.withLock { $0.open[ObjectIdentifier(session)]?.statement }
    }

    func commit(_ session: LockSession) { end(ObjectIdentifier(session), isCommitted: true) }

    private func end(_ key: ObjectIdentifier, isCommitted: Bool) {
        state.withLock { state in
            guard state.open.removeValue(forKey: key) != nil else { return }
            if isCommitted { state.counts.committed += 1 }
        }
    }
}
