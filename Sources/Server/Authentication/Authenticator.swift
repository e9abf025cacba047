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
/// All others cost a hash, the check of a signature, or a question to the directory.
package final class Authenticator: Sendable {
    /// Gets a stronger hash of a password that somebody has just given. It is for the caller to store it.
    package typealias Improve = @Sendable (_ login: Login, PasswordHash) -> Void

    private let accounts: @Sendable () throws(GraphError) -> Accounts
    private let areAccountsCurrent: @Sendable () -> Bool
    private let passwords: PasswordThread
    private let improve: Improve
    private let omitted: AccessCheck?
    private let logins: PasswordLogins
    package let providers: Providers
    private let limits: RoleLimits
    package let quota: TransactionQuota = TransactionQuota()
    /// Compared with the passwords of names that nobody has: they take as long as others.
    private let decoy: PasswordHash

    /// For how long a transaction goes on after its voucher has expired. Tokens last minutes, and some transactions longer.
    private static let graceMilliseconds: Int64 = 3_600_000

    /// - Parameters:
    ///   - accounts: the users of this moment; throws while there is no store to ask.
    ///   - omitted: a check that a test leaves out.
    ///   - areCurrent: whether the accounts are recent enough for users with custom roles.
    package init(
        _ passwords: PasswordThread, limiter: LoginLimiter = LoginLimiter(),
        accounts: @escaping @Sendable () throws(GraphError) -> Accounts,
        providers: Providers = Providers(), limits: RoleLimits = RoleLimits(), omitting omitted: AccessCheck? = nil,
        improve: @escaping Improve = { _, _ in }, areCurrent: @escaping @Sendable () -> Bool = { true }
    ) {
        self.passwords = passwords
        self.accounts = accounts
        areAccountsCurrent = areCurrent
        self.improve = improve
        self.omitted = omitted
        self.providers = providers
        self.limits = limits
        logins = PasswordLogins(on: passwords.threads, limiter)
        decoy = PasswordHash(
            passwords.cost, salt: Crypto.randomBytes(PasswordHash.saltByteCount),
            key: Crypto.randomBytes(PasswordHash.keyByteCount))
    }

    /// What somebody who has logged on may do now; nil when he has to log on again.
    ///
    /// - Parameters:
    ///   - impersonated: the user in whose name the client acts.
    ///   - isUnderWay: whether the request belongs to work that began while the login held.
    /// - Throws: `.unavailable` while that is not known; `.tokenExpired`; `.forbidden` for an impersonation.
    package func access(of login: Login, as impersonated: String? = nil, isUnderWay: Bool = false) throws(GraphError)
        -> Access?
    {
        let accounts = try accounts()
        if let token = login.token {
            guard token.expiresAt > wallClockMilliseconds(), accounts[login.name]?.tokens.contains(token) ?? false
            else { return nil }
        }
        if let voucher = login.voucher,
            isUnderWay ? voucher.expiresAt <= wallClockMilliseconds() - Self.graceMilliseconds : hasEnded(voucher)
        {
            if voucher.source == .identityProvider { throw .expiredToken }
            return nil
        }
        guard let access = accounts.access(of: login) else { return nil }
        return try serving(access.omitting(omitted), as: impersonated, accounts)
    }

    /// Whether no new work may begin with it.
    package func hasEnded(_ voucher: Voucher) -> Bool {
        voucher.expiresAt <= wallClockMilliseconds() || providers.directory?.hasForgotten(voucher) == true
    }

    /// What a client may do in the name of another user. Throws as ``access(of:as:isUnderWay:)`` does.
    package func access(of client: Access, as impersonated: String) throws(GraphError) -> Access {
        try serving(client, as: impersonated, try accounts())
    }

    private func serving(_ client: Access, as impersonated: String?, _ accounts: Accounts) throws(GraphError) -> Access
    {
        var access = client
        if let impersonated { access = try client.impersonating(impersonated, in: accounts) }
        // Administrators are needed to mend the cluster.
        if client.hasCustomRoles || access.hasCustomRoles, !areAccountsCurrent(),
            !client.isAdministrator || !access.isAdministrator
        {
            throw Self.outOfTouch
        }
        return access.limited(by: limits, in: accounts)
    }

    private static let outOfTouch: GraphError = GraphError(
        .unavailable,
        "this member has heard nothing of the users from their master within martlet.security.privileges_max_age, and may not know your privileges: ask another member"
    )

    /// Whether somebody who has logged on may hear the rest of an answer: unlike ``access(of:)`` this does not ask for the
    /// password, which the request itself may have changed.
    package func isActive(_ login: Login) throws(GraphError) -> Bool { try accounts().isActive(login) }

    /// Who the client is, as far as that can be told without a hash and without asking a provider; nil otherwise. Takes less
    /// than a millisecond.
    ///
    /// - Parameter address: the client's, without a port.
    /// - Throws: `.unauthorized`, `.tokenExpired`; `.authenticationRateLimit` for who has given too many wrong passwords.
    package func logOnAtOnce(_ credentials: Credentials, from address: String) throws(GraphError) -> Login? {
        let accounts = try accounts()
        switch credentials {
        case .token(let text):
            guard isOfIdentityProvider(text) else { return try login(token: text) }
            return try providers.identityProviders.loginAtOnce(SignedToken(text))
        case .password(let name, let password):
            if let directory = try directory(for: name, accounts) {
                return try directory.logOnAtOnce(name, password, from: address)
            }
            return try logins.remembered(name, password, from: address) { accounts.access(of: $0) != nil }
        }
    }

    /// Who the client is. Throws as ``logOnAtOnce(_:from:)`` does, `.overloaded` when too many passwords wait, and
    /// `.authProviderFailed`.
    package func logOn(_ credentials: Credentials, from address: String) async throws(GraphError) -> Login {
        if let login = try logOnAtOnce(credentials, from: address) { return login }
        switch credentials {
        case .token(let text): return try await providers.identityProviders.login(SignedToken(text))
        case .password(let name, let password):
            if let directory = try directory(for: name, try accounts()) {
                return try await directory.logOn(name, password, from: address)
            }
            return try await logins.compare(name, password, from: address) { [self] () throws(GraphError) in
                try compare(name, password)
            }
        }
    }

    /// nil for the name of an account. So its password never leaves this server, and its owner never waits for the directory.
    private func directory(for name: String, _ accounts: Accounts) throws(GraphError) -> Directory? {
        if let directory = providers.directory, accounts[name] ?? accounts[name.lowercased()] == nil {
            return directory
        }
        guard providers.hasNative else { throw Access.unauthorized }
        return nil
    }

    /// The tokens of accounts have no dot.
    package func isOfIdentityProvider(_ token: String) -> Bool {
        !providers.identityProviders.isEmpty && token.utf8.contains(UInt8(ascii: "."))
    }

    /// Runs on the thread for passwords.
    private func compare(_ name: String, _ password: String) throws(GraphError) -> Login {
        let found = try accounts()[name]
        let isRight = try PasswordThread.matches(password, found?.password ?? decoy)
        guard let account = found, isRight, !account.isSuspended else {
            // Neo4j's hash is so quick that the time would tell that the user exists.
            if found?.password.isOfNeo4j == true { _ = try PasswordThread.matches(password, decoy) }
            throw Access.unauthorized
        }
        let login = Login(account)
        if account.password.isWeaker(than: passwords.cost) {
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
        guard providers.hasNative, let bytes = Base64.decode(token),
            let colon = bytes.firstIndex(of: UInt8(ascii: ":")),
            let account = try accounts()[String(decoding: bytes[..<colon], as: UTF8.self)], !account.isSuspended
        else { throw Access.unauthorized }
        let digest = Crypto.sha256(Array(bytes[(colon + 1)...]))
        let now = wallClockMilliseconds()
        guard let token = account.tokens.first(where: { $0.expiresAt > now && equalInConstantTime($0.digest, digest) })
        else { throw Access.unauthorized }
        return Login(account, token: token)
    }
}
