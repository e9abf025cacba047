internal import Coordination
internal import GraphModel
internal import Storage

/// The databases that have failed at this server, and when each is tried again.
///
/// A member of a cluster tries by itself, as a supervisor would do with a process: it can copy a store that it has lost.
/// A server that stands alone waits for a command, because its operator may be restoring the files.
struct DatabaseFailures {
    private struct Failure {
        let error: GraphError
        /// nil until a command names the database.
        let retryAt: Instant?
        /// How many there were in a row.
        let count: Int
    }

    private static let firstPause: Milliseconds = 1000
    private static let doublingCountMaximum: Int = 6

    private var byID: [DatabaseID: Failure] = [:]

    var errors: [DatabaseID: GraphError] { byID.mapValues(\.error) }

    subscript(id: DatabaseID) -> GraphError? { byID[id]?.error }

    func allowsTry(of id: DatabaseID, now: Instant) -> Bool {
        guard let failure = byID[id] else { return true }
        return failure.retryAt.map { now >= $0 } ?? false
    }

    /// Returns the line for the log.
    mutating func note(_ error: GraphError, of entry: DatabaseEntry, isAlone: Bool, now: Instant) -> String {
        let count = byID[entry.id]?.count ?? 0
        let pause = Self.firstPause.doubled(count, atMost: Self.doublingCountMaximum)
        byID[entry.id] = Failure(error: error, retryAt: isAlone ? nil : now + pause, count: count + 1)
        let consequence =
            if !isAlone {
                "is offline here, and is tried again in \(pause)"
            } else if entry.state == .creating {
                "is not created"
            } else {
                "stays offline"
            }
        return "\(entry.name): the database \(consequence): \(error.message)"
    }

    mutating func forget(_ id: DatabaseID) { byID[id] = nil }

    /// Forgets the databases that need not run any more, and those that have worked for longer than the longest pause.
    mutating func expire(by state: SiteState) {
        let longestPause = Self.firstPause.doubled(.max, atMost: Self.doublingCountMaximum)
        byID = byID.filter { id, _ in
            let hasRecovered = state.open[id].map { $0.hasMaster && state.now >= $0.openedAt + longestPause } ?? false
            return state.catalog[id]?.isRunning == true && !hasRecovered
        }
    }
}
