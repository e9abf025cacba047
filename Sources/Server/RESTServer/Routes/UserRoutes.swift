internal import Authentication
internal import Database
internal import FileSystem
internal import GraphModel
internal import HTTPServer
internal import QueryEngine
internal import Security
internal import Storage

/// What users do about their own accounts: paths of Neo4j 2 and 3, and tokens, which stand for name and password.
struct UserRoutes: Sendable {
    let database: Database

    private static let tokenCountMaximum = 20
    private static let tokenSeconds: Int64 = 86_400
    private static let tokenSecondsMaximum: Int64 = 366 * 86_400

    func add(to table: inout RouteTable) {
        table.add("/user/{name}", [(.get, .ownPassword, .own(show))])
        table.add("/user/{name}/password", [(.post, .ownPassword, .own(changePassword))])
        table.add("/user/{name}/token", [(.post, .anyUser, .own(makeToken)), (.delete, .anyUser, .own(dropTokens))])
    }

    /// The account that the path names. Throws 404 unless it is the client's own.
    private func account(_ call: Call) throws(GraphError) -> Account {
        let name = call.parameters[0]
        guard name == call.options.access.user, let account = try database.context.databases.accounts()[name]
        else {
            throw GraphError(.noSuchResource, "\"\(name)\" is not the user who asks: ALTER USER changes others")
        }
        return account
    }

    private func show(_ call: Call) throws(GraphError) -> Answer {
        let account = try account(call)
        return call.json(.ok) { json in
            json.beginObject()
            json.field("username", account.name)
            json.field("password_change_required", account.mustChangePassword)
            json.field("password_change", "\(call.base.text)/user/\(account.name)/password")
            json.endObject()
        }
    }

    private func change(_ name: String, for call: Call, _ body: @escaping @Sendable (inout Account) -> Void)
        async throws(GraphError)
    {
        let origin = call.options.origin
        // Whoever may ask this may have it written, whatever else the user may write.
        _ = try await database.context.databases.administering().write(nil, nil) { transaction throws(GraphError) in
            try transaction.changeAccounts { accounts throws(GraphError) in try accounts.change(name, body) }
            transaction.author = origin
        }
    }

    /// A token must not be enough to get a password, or another token.
    private func requirePassword(_ call: Call) throws(GraphError) {
        guard call.head.headerFields[.authorization]?.lowercased().hasPrefix("basic ") ?? false else {
            throw GraphError(.forbidden, "this takes name and password, not a token")
        }
    }

    private func changePassword(_ call: Call) async throws(GraphError) -> Answer {
        let account = try account(call)
        try requirePassword(call)
        guard case .string(let text)? = try await call.parsedMap()["password"],
            let passwords = database.options.passwords
        else { throw GraphError(.invalidRequest, "the body must be an object with the new password in \"password\"") }
        let password = text.text
        try passwords.requireAcceptable(password)
        let made = try await database.compute { () -> Result<PasswordHash, GraphError> in
            Result { () throws(GraphError) -> PasswordHash in
                if try passwords.matches(password, account.password) {
                    throw GraphError(.argumentError, "Old password and new password cannot be the same.")
                }
                return try passwords.hash(password)
            }
        }
        let hash = try made.get()
        try await change(account.name, for: call) { $0.setPassword(hash, mustChange: false) }
        AuditTrail(of: database).note("a new password", of: call.options.origin, nil)
        return Answer(.ok)
    }

    // MARK: Tokens

    private func makeToken(_ call: Call) async throws(GraphError) -> Answer {
        let account = try account(call)
        try requirePassword(call)
        var seconds = Self.tokenSeconds
        if let value = try await call.parsedMap()["seconds"] {
            guard case .integer(let number) = value, (1...Self.tokenSecondsMaximum).contains(number) else {
                throw GraphError(
                    .invalidRequest,
                    "\"seconds\" is how long the token is to be valid: 1 to \(Self.tokenSecondsMaximum)")
            }
            seconds = number
        }
        let now = wallClockMilliseconds()
        let expiresAt = now + seconds * 1000
        let token = Authenticator.makeToken(for: account.name, expiresAt: expiresAt)
        try await change(account.name, for: call) { account in
            let valid = account.tokens.filter { $0.expiresAt > now }
            account.tokens = Array(valid.suffix(Self.tokenCountMaximum - 1)) + [token.stored]
        }
        return call.json(.created) { json in
            json.beginObject()
            json.field("token", token.text)
            json.field("expires", timestampText(expiresAt))
            json.endObject()
        }
    }

    private func dropTokens(_ call: Call) async throws(GraphError) -> Answer {
        try await change(try account(call).name, for: call) { $0.tokens = [] }
        return .noContent()
    }
}
