internal import Cryptography
internal import FileSystem
internal import GraphModel
internal import Security

/// Logins by name and password, at one place that knows passwords. It remembers right ones, has equal tries share one
/// comparison, and counts wrong ones.
///
/// A try counts as wrong only from the beginning of its comparison, so a burst of right passwords waits and locks nobody out.
/// Guesses gain nothing by that: one that has waited is refused if its name or address is locked by then.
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
            // The lock may be that of the very comparison that this try is going to share.
            ($0.waiting[digest] == nil && $0.limiter.isLocked(name, from: address, now: now), $0.known[digest])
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
                return state.waiting[digest]?.count == 1
            }
            guard isFirst else { return }
            let isAccepted = threads.start { [self] in finish(digest, count(name, from: address, comparison)) }
            if !isAccepted { finish(digest, .failure(PasswordThread.overloaded)) }
        }
        return try outcome.get()
    }

    /// Everybody has to be compared again.
    func forget() { state.withLock { $0.known = [:] } }

    private static let tooManyFailures: GraphError = GraphError(
        .authenticationRateLimit,
        "The client has provided incorrect authentication details too many times in a row.")

    private func digest(_ name: String, _ password: String) -> [UInt8] {
        Crypto.sha256(key + Array(name.utf8) + [0] + Array(password.utf8))
    }

    /// Runs a comparison unless the client is locked out, and tells the limiter.
    private func count(_ name: String, from address: String, _ comparison: () throws(GraphError) -> Login) -> Outcome {
        let now = Instant(nanoseconds: monotonicNanoseconds())
        let isHeard = state.withLock { state in
            if state.limiter.isLocked(name, from: address, now: now) { return false }
            state.limiter.begin(name, from: address, now: now)
            return true
        }
        guard isHeard else { return .failure(Self.tooManyFailures) }
        let outcome = Outcome(catching: comparison)
        state.withLock { state in
            switch outcome {
            case .success: state.limiter.succeed(name, from: address)
            case .failure(let error):
                // Nobody has looked at the password.
                if error.code != .unauthorized { state.limiter.withdraw(name, from: address) }
            }
        }
        return outcome
    }

    private func finish(_ digest: [UInt8], _ outcome: Outcome) {
        let waiting = state.withLock { state in
            if case .success(let login) = outcome, knownCountMaximum > 0 {
                if state.known.count >= knownCountMaximum { state.known = [:] }
                state.known[digest] = login
            }
            return state.waiting.removeValue(forKey: digest) ?? []
        }
        for continuation in waiting { continuation.resume(returning: outcome) }
    }
}
