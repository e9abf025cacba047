internal import Coordination
internal import FileSystem
internal import GraphModel
internal import Replication

/// Reads the registers of databases that have no engine at this member. An answer is as new as the beginning of its read.
final class RegisterReader: Sendable {
    private struct Read: Hashable {
        let database: DatabaseID
        let requestID: UInt64
    }

    /// Until a request is sent again: it may be lost, or have met no leader.
    private static let resendInterval: Milliseconds = 250

    /// The reads that are under way, with their answers.
    private let reads: Monitor<[Read: ClusterRegister?]> = Monitor([:])
    private let send: @Sendable (RegisterRequest, DatabaseID) -> Void

    /// - Parameter send: sends a request to all coordinators.
    init(send: @escaping @Sendable (RegisterRequest, DatabaseID) -> Void) { self.send = send }

    /// Blocks. Returns nil if no coordinator has answered by the deadline.
    func register(of database: DatabaseID, until deadline: Instant) -> ClusterRegister? {
        answer(to: .read, about: database, until: deadline)
    }

    private func answer(to operation: RegisterRequest.Operation, about database: DatabaseID, until deadline: Instant)
        -> ClusterRegister?
    {
        // Drawn by chance, so that an answer to an engine, or to this member before a restart, is not taken for its own.
        let read = Read(database: database, requestID: .random(in: 1 ... .max))
        reads.withLock { _ = $0.updateValue(nil, forKey: read) }
        defer { reads.withLock { _ = $0.removeValue(forKey: read) } }
        while .now < deadline {
            send(RegisterRequest(id: read.requestID, operation: operation), database)
            let limit = min(deadline, .now + Self.resendInterval)
            let answer: ClusterRegister? = reads.wait(untilNanoseconds: limit.nanoseconds) { $0[read] ?? nil }
            if let answer { return answer }
        }
        return nil
    }

    /// Sends a compare-and-set once, which expects the value's revision, and blocks for a moment. A read tells the outcome.
    func propose(_ value: ClusterRegister, of database: DatabaseID, until deadline: Instant) {
        let operation = RegisterRequest.Operation.compareAndSet(expected: value.revision, value)
        _ = answer(to: operation, about: database, until: min(deadline, .now + Self.resendInterval))
    }

    /// Takes note of a reply if it answers one of the reads.
    func receive(_ reply: RegisterReply, about database: DatabaseID) {
        let register: ClusterRegister
        switch reply.outcome {
        case .value(let value), .written(let value), .conflict(let value): register = value
        case .redirect, .changed, .group, .notYet: return
        }
        let read = Read(database: database, requestID: reply.id)
        reads.change { if $0.keys.contains(read) { $0[read] = register } }
    }
}
