internal import FileSystem

/// Holds those who wait for something to happen in a store.
package final class StoreWatch: Sendable {
    // The functions are in a struct, because Swift wraps a function that is itself the state of a mutex anew at every
    // access.
    private struct Waiter {
        let number: Int
        let body: @Sendable () -> Void
    }
    private let state = BriefMutex((lastNumber: 0, waiters: [Waiter]()))

    /// Has `body` called once, at the next event. It must return quickly. The result is for ``remove(_:)``.
    @discardableResult
    package func add(_ body: @escaping @Sendable () -> Void) -> Int {
        state.withLock { state in
            state.lastNumber += 1
            state.waiters.append(Waiter(number: state.lastNumber, body: body))
            return state.lastNumber
        }
    }

    package func remove(_ number: Int) { state.withLock { $0.waiters.removeAll { $0.number == number } } }

    func wake() {
        let woken = state.withLock { state in
            defer { state.waiters = [] }
            return state.waiters
        }
        for waiter in woken { waiter.body() }
    }
}

extension Store {
    /// Whether no checkpoint, no merge and no work on the schema can become due before the next commit.
    package var isAtRest: Bool {
        let current = state
        let isMerged = current.position.transactionID == current.view.base.manifest.position.transactionID
        return isMerged && !current.view.schema.hasPendingRules && !isSearchMergeDue
    }

    /// Whether ``close()`` has been called.
    package var isClosing: Bool { log.state.withLock { $0.isStopping } }

    /// Calls `body` once, after the next change of an index or a constraint: one is created or dropped, a constraint
    /// takes a step, an index is populated, or the store is closed. The call may come from a thread that commits wait
    /// for, so `body` must return quickly.
    ///
    /// To miss nothing, look at the schema after this call.
    public func whenSchemaMoves(_ body: @escaping @Sendable () -> Void) { schemaWatch.add(body) }
}
