internal import Cryptography
internal import FileSystem
internal import GraphModel
internal import Security

/// Logins by name and password, at one place that knows passwords. It remembers right ones, has equal tries share one
/// comparison, and counts wrong ones.
///
/// The accounts and the directory each have one. A try counts as wrong while it waits, so a slow directory would otherwise
/// lock everybody out who shares an address with its users.
final class PasswordLogins: Sendable {
    private typealias Outcome = Result<Login, GraphError>

    private struct State {
        /// Who belongs to credentials, by their digest.
        var known: [[UInt8]: Login] = [:]
        /// Those who wait for the same comparison.
        var waiting: [[UInt8]: [CheckedContinuation<Outcome, Never>]] = [:]
        var limiter: LoginLimiter
    }

    private let threads: JobThreads
    private let state: BriefMutex<State>
    /// Goes into digests, so that memory holds nothing that could be compared with a list of passwords.
    private let key: [UInt8] = Crypto.randomBytes(32)
    private let knownCountMaximum: Int

    init(on threads: JobThreads, _ limiter: LoginLimiter, knownCountMaximum: Int = 10_000) {
        self.threads = threads
        self.knownCountMaximum = knownCountMaximum
        state = BriefMutex(State(limiter: limiter))
    }

    /// Who has given these credentials before, if that login still holds. Throws `.authenticationRateLimit`.
    func remembered(_ name: String, _ password: String, from address: String, holds: (Login) -> Bool)
        throws(GraphError) -> Login?
    {
        let digest = digest(name, password)
        let now = Instant(nanoseconds: monotonicNanoseconds())
        let (isLocked, known) = state.withLock {
            ($0.limiter.isLocked(name, from: address, now: now), $0.known[digest])
        }
        if isLocked { throw Self.tooManyFailures }
        guard let known, holds(known) else { return nil }
        state.withLock { $0.limiter.reset(name, from: address) }
        return known
    }

    /// Runs `comparison` on one of the threads. Throws what that throws, and `.overloaded` when too many wait.
    func compare(
        _ name: String, _ password: String, from address: String,
        _ comparison: @escaping @Sendable () throws(GraphError) -> Login
    ) async throws(GraphError) -> Login {
        let digest = digest(name, password)
        let outcome = await withCheckedContinuation { (continuation: CheckedContinuation<Outcome, Never>) in
            let isFirst = state.withLock { state in
                state.waiting[digest, default: []].append(continuation)
                guard state.waiting[digest]?.count == 1 else { return false }
                state.limiter.begin(name, from: address, now: Instant(nanoseconds: monotonicNanoseconds()))
                return true
            }
            guard isFirst else { return }
            let isAccepted = threads.start { [self] in finish(digest, Outcome(catching: comparison), name, address) }
            if !isAccepted { finish(digest, .failure(PasswordThread.overloaded), name, address) }
        }
        return try outcome.get()
    }

    private static let tooManyFailures: GraphError = GraphError(
        .authenticationRateLimit,
        "The client has provided incorrect authentication details too many times in a row.")

    private func digest(_ name: String, _ password: String) -> [UInt8] {
        Crypto.sha256(key + Array(name.utf8) + [0] + Array(password.utf8))
    }

    private func finish(_ digest: [UInt8], _ outcome: Outcome, _ name: String, _ address: String) {
        let waiting = state.withLock { state in
            switch outcome {
            case .success(let login):
                state.limiter.succeed(name, from: address)
                if state.known.count >= knownCountMaximum { state.known = [:] }
                state.known[digest] = login
            case .failure(let error):
                // Nobody has looked at the password.
                if error.code != .unauthorized { state.limiter.withdraw(name, from: address) }
            }
            return state.waiting.removeValue(forKey: digest) ?? []
        }
        for continuation in waiting { continuation.resume(returning: outcome) }
    }
}
