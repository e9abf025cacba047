internal import FileSystem
internal import GraphModel
internal import Synchronization

/// The credentials of a client, renewed before they expire. Any thread may use it; calls that renew block.
final class CredentialCache: Sendable {
    typealias Credentials = AWSProfile.Credentials

    /// Renewal begins so long before the end, or at half of a shorter life.
    private static let marginMilliseconds: Int64 = 300_000
    /// After an early renewal has failed, the old credentials serve for so long before the next try.
    private static let retryMilliseconds: Int64 = 10_000

    private struct State {
        let credentials: Credentials
        /// In ms since 1970.
        var renewAt = Int64.max

        init(_ credentials: Credentials) {
            self.credentials = credentials
            guard let end = credentials.expiresAt else { return }
            let life = end - wallClockMilliseconds()
            // Credentials that come expired say that the clocks differ. Then only a refusal tells their end.
            if life > 0 { renewAt = end - min(CredentialCache.marginMilliseconds, life / 2) }
        }
    }

    private let state: Mutex<State>

    /// Fetches the first ones. Throws `.configuration`, and `.unavailable` if their source fails for the whole time.
    init(patienceSeconds: Double) throws(GraphError) {
        state = Mutex(State(try Self.fetch(patienceSeconds: patienceSeconds)))
    }

    private static func fetch(patienceSeconds: Double) throws(GraphError) -> Credentials {
        var backoff = Backoff(patienceSeconds: patienceSeconds)
        while true {
            do throws(GraphError) { return try AWSProfile().credentials() } catch {
                guard error.code == .unavailable, backoff.pause() else { throw error }
            }
        }
    }

    /// Those to sign with now.
    func current() -> Credentials {
        let now = wallClockMilliseconds()
        let isDue = state.withLock { state in
            guard now >= state.renewAt else { return false }
            // Other threads go on with the old ones meanwhile.
            state.renewAt = now + Self.retryMilliseconds
            return true
        }
        // A failure is reported by `replace`, if it lasts until the old ones are refused.
        if isDue, let fresh = try? AWSProfile().credentials() { state.withLock { $0 = State(fresh) } }
        return state.withLock { $0.credentials }
    }

    /// Fetches others after the store has refused some. Returns whether they differ.
    func replace(_ refused: Credentials) throws(GraphError) -> Bool {
        let fresh = try AWSProfile().credentials()
        state.withLock { $0 = State(fresh) }
        return fresh != refused
    }
}
