internal import Cryptography
internal import FileSystem
package import GraphModel
package import Security
internal import Synchronization

/// Makes and compares hashes of passwords on a thread of its own. It lets everything else go first, so that many logins
/// delay neither queries nor heartbeats.
package final class PasswordThread: PasswordHasher {
    private struct Queue {
        var jobs: [@Sendable () -> Void] = []
        var isClosed = false
    }

    /// The cost of new hashes.
    package let cost: PasswordHash.Cost
    package let characterCountMinimum: Int
    private let queue = Monitor(Queue())
    private let thread = Mutex<DedicatedThread?>(nil)

    /// Jobs that may wait. What comes beyond that is refused as overload.
    static let waitingCountMaximum = 1000

    package init(
        cost: PasswordHash.Cost = .standard, characterCountMinimum: Int = Account.passwordCharacterCountMinimum
    ) {
        self.cost = cost
        self.characterCountMinimum = characterCountMinimum
        let queue = queue
        let started = DedicatedThread(name: "martlet-login", niceness: 10) {
            while let job = queue.wait({ queue -> (@Sendable () -> Void)?? in
                if !queue.jobs.isEmpty { return .some(queue.jobs.removeFirst()) }
                return queue.isClosed ? .some(nil) : nil
            }) ?? nil {
                job()
            }
        }
        thread.withLock { $0 = started }
    }

    /// Ends the thread once everything that waits is done.
    package func close() {
        queue.withLock { $0.isClosed = true }
        queue.signal()
        let running = thread.withLock { $0.take() }
        running?.join()
    }

    /// Runs a job on the thread. False when too many wait already, or the thread has ended: it never runs then.
    func start(_ job: @escaping @Sendable () -> Void) -> Bool {
        let isAccepted = queue.withLock { queue -> Bool in
            guard !queue.isClosed, queue.jobs.count < Self.waitingCountMaximum else { return false }
            queue.jobs.append(job)
            return true
        }
        if isAccepted { queue.signal() }
        return isAccepted
    }

    static let overloaded = GraphError(
        .overloaded, "too many passwords wait to be compared, or the server is stopping: try again later")

    /// Runs a job on the thread, and blocks the caller's until it is done.
    private func run<R: Sendable>(
        _ body: @escaping @Sendable () throws(GraphError) -> R
    ) throws(GraphError) -> R {
        let outcome = Monitor<Result<R, GraphError>?>(nil)
        let isAccepted = start {
            let result = Result { () throws(GraphError) -> R in try body() }
            outcome.withLock { $0 = result }
            outcome.signal()
        }
        guard isAccepted, let result = outcome.wait({ $0 }) else { throw Self.overloaded }
        return try result.get()
    }

    // MARK: PasswordHasher

    package func hash(_ password: String) throws(GraphError) -> PasswordHash {
        let cost = cost
        return try run { () throws(GraphError) in try Self.hash(password, cost) }
    }

    package func matches(_ password: String, _ hash: PasswordHash) throws(GraphError) -> Bool {
        try run { () throws(GraphError) in try Self.matches(password, hash) }
    }

    // MARK: On the thread

    static func hash(_ password: String, _ cost: PasswordHash.Cost) throws(GraphError) -> PasswordHash {
        let salt = Crypto.randomBytes(PasswordHash.saltByteCount)
        return PasswordHash(cost, salt: salt, key: try Crypto.scrypt(password, salt: salt, cost))
    }

    static func matches(_ password: String, _ hash: PasswordHash) throws(GraphError) -> Bool {
        let key = try Crypto.scrypt(password, salt: hash.salt, hash.cost)
        return hash.hasSameKey(as: PasswordHash(hash.cost, salt: hash.salt, key: key))
    }
}
