internal import Authentication
internal import Database
internal import FileSystem
internal import GraphModel
internal import QueryEngine
internal import Security
internal import Storage

/// Who may use a server, as its configuration has it, and the record of what they do.
struct ServerSecurity: Sendable {
    let passwords: PasswordThread
    let audit: AuditLog?
    let rules: [AccessRule]
    let certificates: CertificateWatch
    private let providers: Providers
    private let configuration: Configuration

    /// Throws `.configuration` for rules that ask for a role where nobody logs on.
    init(_ configuration: Configuration, _ logger: Logger) throws(GraphError) {
        self.configuration = configuration
        rules = configuration.value(Settings.securityRules) ?? []
        let asksForLogin = configuration.value(Settings.authEnabled)
        if !asksForLogin, rules.contains(where: \.needsLogin) {
            throw GraphError(
                .configuration,
                "\(Settings.securityRules.name) asks for a role: only users have one; set \(Settings.authEnabled.name)=true"
            )
        }
        try configuration.requireLoginsForProviders()
        certificates = CertificateWatch(configuration)
        providers = try Providers(configuration, logger)
        let dataLevel = configuration.value(Settings.auditedData)
        let path =
            configuration.path(Settings.auditLog)
            ?? (asksForLogin || dataLevel != .off ? configuration.path(Settings.location) + ".audit.jsonl" : nil)
        audit = path.map { path in
            AuditLog(
                path: path, byteCountMaximum: configuration.value(Settings.auditLogLength),
                fileCount: configuration.value(Settings.auditLogCount), dataLevel: dataLevel,
                onFailure: { logger.error("\(Settings.auditLog.name): nothing is recorded: \($0)") })
        }
        passwords = PasswordThread(
            cost: PasswordHash.Cost(rounds: configuration.value(Settings.passwordCost)) ?? .standard,
            characterCountMinimum: configuration.value(Settings.passwordLength))
    }

    /// What the database needs to know to keep users.
    func complete(_ options: inout Database.Options) {
        options.passwords = passwords
        options.operations.forgetLogins = { [directory = providers.directory] in directory?.forgetLogins() }
        guard let audit else { return }
        options.audit = { note in
            let isRefusal = note.error?.code == .forbidden || note.error?.code == .unauthorized
            let event: AuditLog.Event = note.kind == .effect ? .effect : isRefusal ? .refusal : .change
            audit.record(
                event, note.origin?.user ?? "", note.origin.map(Self.host) ?? "", note.error, note.text,
                impersonator: note.origin?.access.impersonator, database: note.database)
        }
        guard audit.dataLevel != .off else { return }
        options.noteDataStatement = { query, database, origin, error in
            guard audit.recordsData(thatIsWritten: query.changesGraph) else { return }
            audit.record(
                .data, origin?.user ?? "", origin.map(Self.host) ?? "", error, Self.withoutPasswords(query.text),
                impersonator: origin?.access.impersonator, database: database)
        }
    }

    /// A statement on data may have a command with a password in a string, or set a property of that name.
    private static func withoutPasswords(_ text: String) -> String {
        let lowerCaseBit: UInt8 = 0x20
        let word = Array("password".utf8)
        guard let quote = text.utf8.firstIndex(where: "'\"".utf8.contains),
            text.utf8.map({ $0 | lowerCaseBit }).contains(word)
        else { return text }
        return text[..<quote] + "…"
    }

    /// A client's address without its port, which only Bolt tells.
    private static func host(_ origin: QueryOrigin) -> String {
        let address = origin.clientAddress
        guard origin.connection != "http", let colon = address.lastIndex(of: ":") else { return address }
        return String(address[..<colon])
    }

    /// Tells clients apart; nil where nobody has to log on.
    func makeAuthenticator(_ database: Database) -> Authenticator? {
        guard configuration.value(Settings.authEnabled) else { return nil }
        let databases = database.context.databases
        return Authenticator(
            passwords,
            limiter: LoginLimiter(configuration),
            accounts: { () throws(GraphError) in
                let accounts = try databases.accounts()
                // Drivers retry this, and it does not count as a wrong password.
                if accounts.isEmpty { throw GraphError(.unavailable, "the first user is being made: try again") }
                return accounts
            },
            providers: providers, limits: configuration.roleLimits,
            improve: { login, hash in
                // Another login does it if this one cannot.
                Task { try? await databases.administering().replaceHash(of: login, by: hash) }
            },
            areCurrent: { databases.hasCurrentAccounts })
    }

    /// Has the databases obey the settings on access.
    ///
    /// - Parameter group: nil for a server that stands alone.
    func guardDatabases(_ databases: DatabaseRegistry, in group: MemberGroup?) {
        databases.accessPolicy = configuration.accessPolicy
        let ageMaximum = configuration.value(Settings.privilegesAgeMaximum)
        guard configuration.value(Settings.authEnabled), ageMaximum > 0 else { return }
        group?.accountFeed.start(for: databases, ageMaximum: ageMaximum)
    }

    /// A test of whether clients would fail although the default database serves: the others have not started, or nobody can
    /// log in yet. It does not wait.
    func isStarting(_ database: Database) -> @Sendable () -> Bool {
        let asksForLogin = configuration.value(Settings.authEnabled)
        return { [databases = database.context.databases] in
            if databases.ofMember?.isStarting == true || databases.awaitsAccounts { return true }
            return asksForLogin && ((try? databases.accounts().isEmpty) ?? true)
        }
    }

    func recordStart() {
        let state = configuration.value(Settings.authEnabled) ? "clients log in" : "nobody is asked for a password"
        let names = configuration.value(Settings.providers)
        audit?.record(
            .start, "", "", nil,
            "\(state); rules: \(rules.count)"
                + (names == ["native"] ? "" : "; providers: \(names.joined(separator: ", "))"))
    }

    func close() {
        passwords.close()
        providers.close()
        audit?.close()
    }
}

extension Database {
    /// Stores a stronger hash of the same password.
    fileprivate func replaceHash(of login: Login, by hash: PasswordHash) async throws(GraphError) {
        _ = try await write { transaction throws(GraphError) in
            guard transaction.accounts[login.name]?.passwordID == login.passwordID else { return }
            try transaction.changeAccounts { accounts throws(GraphError) in
                try accounts.change(login.name) { $0.password = hash }
            }
        }
    }
}
