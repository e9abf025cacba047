internal import Cryptography
internal import FileSystem
package import GraphModel
package import Security

/// What a client shows to say who it is.
package enum Credentials: Sendable, Equatable {
    case password(name: String, password: String)
    case token(String)

    /// The name that the client gives; empty with a token.
    package var name: String { if case .password(let name, _) = self { name } else { "" } }
}

/// Finds out who a client is. Credentials that were right a while ago are known at once, until the account changes.
/// All others cost a hash.
package final class Authenticator: Sendable {
    /// Gets a stronger hash of a password that somebody has just given. It is for the caller to store it.
    package typealias Improve = @Sendable (_ login: Login, PasswordHash) -> Void

    private struct State {
        /// Who belongs to credentials, by their digest.
        var known: [[UInt8]: Login] = [:]
        /// Those who wait for the same comparison.
        var waiting: [[UInt8]: [CheckedContinuation<Result<Login, GraphError>, Never>]] = [:]
        var limiter: LoginLimiter
    }

    private let accounts: @Sendable () throws(GraphError) -> Accounts
    private let areAccountsCurrent: @Sendable () -> Bool
    private let passwords: PasswordThread
    private let improve: Improve
    private let omitted: AccessCheck?
    private let state: BriefMutex<State>
    /// Goes into digests, so that memory holds nothing that could be compared with a list of passwords.
    private let key = Crypto.randomBytes(32)
    /// Compared with the passwords of names that nobody has: they take as long as others.
    private let decoy: PasswordHash

    private static let knownCountMaximum = 10_000

    /// - Parameters:
    ///   - accounts: the users of this moment; throws while there is no store to ask.
    ///   - omitted: a check that a test leaves out.
    ///   - areCurrent: whether the accounts are recent enough for restricted users.
    package init(
        _ passwords: PasswordThread, limiter: LoginLimiter = LoginLimiter(),
        accounts: @escaping @Sendable () throws(GraphError) -> Accounts,
        omitting omitted: AccessCheck? = nil,
        improve: @escaping Improve = { _, _ in }, areCurrent: @escaping @Sendable () -> Bool = { true }
    ) {
        self.passwords = passwords
        self.accounts = accounts
        areAccountsCurrent = areCurrent
        self.improve = improve
        self.omitted = omitted
        state = BriefMutex(State(limiter: limiter))
        decoy = PasswordHash(
            passwords.cost, salt: Crypto.randomBytes(PasswordHash.saltByteCount),
            key: Crypto.randomBytes(PasswordHash.keyByteCount))
    }

    /// What somebody who has logged on may do now; nil when he has to log on again.
    ///
    /// - Throws: `.unavailable` while that is not known.
    package func access(of login: Login) throws(GraphError) -> Access? {
        let accounts = try accounts()
        if let token = login.token {
            guard token.expiresAt > wallClockMilliseconds(), accounts[login.name]?.tokens.contains(token) ?? false
            else { return nil }
        }
        guard let access = accounts.access(of: login) else { return nil }
        // Administrators are needed to mend the cluster.
        if access.isRestricted, !areAccountsCurrent(), !access.isAdministrator { throw Self.outOfTouch }
        return access.omitting(omitted)
    }

    private static let outOfTouch: GraphError = GraphError(
        .unavailable,
        "this member has heard no master within martlet.security.privileges_max_age, and may not know your privileges: ask another member"
    )

    /// Whether somebody who has logged on may hear the rest of an answer: unlike ``access(of:)`` this does not ask for the
    /// password, which the request itself may have changed.
    package func isActive(_ login: Login) throws(GraphError) -> Bool { try accounts().isActive(login) }

    /// Who the client is, as far as that can be told without a hash; nil otherwise. Takes microseconds.
    ///
    /// - Parameter address: the client's, without a port.
    /// - Throws: `.unauthorized`; `.authenticationRateLimit` for who has given too many wrong passwords.
    package func logOnAtOnce(_ credentials: Credentials, from address: String) throws(GraphError) -> Login? {
        switch credentials {
        case .token(let text): return try login(token: text)
        case .password(let name, let password):
            let accounts = try accounts()
            let digest = digest(name, password)
            let now = Instant(nanoseconds: monotonicNanoseconds())
            let (isLocked, known) = state.withLock {
                ($0.limiter.isLocked(name, from: address, now: now), $0.known[digest])
            }
            if isLocked { throw Self.tooManyFailures }
            guard let known, accounts.access(of: known) != nil else { return nil }
            state.withLock { $0.limiter.reset(name, from: address) }
            return known
        }
    }

    /// Who the client is. Throws as ``logOnAtOnce(_:from:)`` does, and `.overloaded` when too many passwords wait.
    package func logOn(_ credentials: Credentials, from address: String) async throws(GraphError) -> Login {
        if let login = try logOnAtOnce(credentials, from: address) { return login }
        guard case .password(let name, let password) = credentials else { throw Access.unauthorized }
        let digest = digest(name, password)
        let result = await withCheckedContinuation {
            (continuation: CheckedContinuation<Result<Login, GraphError>, Never>) in
            let isFirst = state.withLock { state in
                state.waiting[digest, default: []].append(continuation)
                guard state.waiting[digest]?.count == 1 else { return false }
                state.limiter.begin(name, from: address, now: Instant(nanoseconds: monotonicNanoseconds()))
                return true
            }
            guard isFirst else { return }
            let isAccepted = passwords.start { [self] in
                let result = Result { () throws(GraphError) -> Login in try compare(name, password) }
                finish(digest, result, name, address)
            }
            if !isAccepted { finish(digest, .failure(PasswordThread.overloaded), name, address) }
        }
        return try result.get()
    }

    private static let tooManyFailures = GraphError(
        .authenticationRateLimit,
        "The client has provided incorrect authentication details too many times in a row.")

    private func digest(_ name: String, _ password: String) -> [UInt8] {
        Crypto.sha256(key + Array(name.utf8) + [0] + Array(password.utf8))
    }

    private func finish(
        _ digest: [UInt8], _ result: Result<Login, GraphError>, _ name: String, _ address: String
    ) {
        let waiting = state.withLock { state in
            switch result {
            case .success(let login):
                state.limiter.succeed(name, from: address)
                if state.known.count >= Self.knownCountMaximum { state.known = [:] }
                state.known[digest] = login
            case .failure(let error):
                // Nobody has looked at the password.
                if error.code != .unauthorized { state.limiter.withdraw(name, from: address) }
            }
            return state.waiting.removeValue(forKey: digest) ?? []
        }
        for continuation in waiting { continuation.resume(returning: result) }
    }

    /// Runs on the thread for passwords.
    private func compare(_ name: String, _ password: String) throws(GraphError) -> Login {
        let found = try accounts()[name]
        let isRight = try PasswordThread.matches(password, found?.password ?? decoy)
        guard let account = found, isRight, !account.isSuspended else { throw Access.unauthorized }
        let login = Login(account)
        if account.password.cost.isBelow(passwords.cost) {
            improve(login, try PasswordThread.hash(password, passwords.cost))
        }
        return login
    }

    // MARK: Tokens

    /// A token for a user, and what is to be stored of it.
    ///
    /// - Parameter expiresAt: milliseconds since 1970.
    package static func makeToken(for name: String, expiresAt: Int64) -> (text: String, stored: AccessToken) {
        let secret = Crypto.randomBytes(32)
        let text = Base64.encode(Array(name.utf8) + [UInt8(ascii: ":")] + secret)
        return (text, AccessToken(digest: Crypto.sha256(secret), expiresAt: expiresAt))
    }

    private func login(token: String) throws(GraphError) -> Login {
        guard let bytes = Base64.decode(token), let colon = bytes.firstIndex(of: UInt8(ascii: ":")),
            let account = try accounts()[String(decoding: bytes[..<colon], as: UTF8.self)], !account.isSuspended
        else { throw Access.unauthorized }
        let digest = Crypto.sha256(Array(bytes[(colon + 1)...]))
        let now = wallClockMilliseconds()
        guard let token = account.tokens.first(where: { $0.expiresAt > now && equalInConstantTime($0.digest, digest) })
        else { throw Access.unauthorized }
        return Login(account, token: token)
    }
}
