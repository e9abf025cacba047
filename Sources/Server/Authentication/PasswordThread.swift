internal import Cryptography
internal import FileSystem
package import GraphModel
package import Security

/// Makes and compares hashes of passwords on a thread of its own. It lets everything else go first, so that many logins
/// delay neither queries nor heartbeats.
package final class PasswordThread: PasswordHasher {
    /// The cost of new hashes.
    package let cost: PasswordHash.Cost
    package let characterCountMinimum: Int
    let threads: JobThreads = JobThreads(name: "martlet-login", count: 1, niceness: 10)

    package init(
        cost: PasswordHash.Cost = .standard, characterCountMinimum: Int = Account.passwordCharacterCountMinimum
    ) {
        self.cost = cost
        self.characterCountMinimum = characterCountMinimum
    }

    /// Ends the thread once everything that waits is done.
    package func close() { threads.close() }

    static let overloaded = GraphError(
        .overloaded, "too many passwords wait to be compared, or the server is stopping: try again later")

    /// Runs a job on the thread, and blocks the caller's until it is done.
    private func run<R: Sendable>(
        _ body: @escaping @Sendable () throws(GraphError) -> R
    ) throws(GraphError) -> R {
        let outcome = Monitor<Result<R, GraphError>?>(nil)
        let isAccepted = threads.start {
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
        var key: [UInt8]
        switch hash.method {
        case .scrypt(let cost): key = try Crypto.scrypt(password, salt: hash.salt, cost)
        case .repeatedSHA256(let roundCount):
            key = hash.salt + password.utf8
            for _ in 0..<roundCount { key = Crypto.sha256(key) }
        }
        return hash.hasSameKey(as: PasswordHash(method: hash.method, salt: hash.salt, key: key))
    }
}
