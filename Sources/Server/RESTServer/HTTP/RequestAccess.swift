internal import Authentication
internal import Database
internal import GraphModel
internal import HTTPServer
internal import QueryEngine
internal import Security

/// Finds out who sends a request and whether he may, before its body is read.
struct RequestAccess: Sendable {
    /// nil while authentication is off: everybody may do everything then that no rule forbids.
    let authenticator: Authenticator?
    let rules: [AccessRule]
    let audit: AuditLog?
    private let databases: DatabaseRegistry
    /// Whether a rule asks for a role, so that nobody can be let in unseen.
    private let rulesNeedLogin: Bool

    init(_ authenticator: Authenticator?, rules: [AccessRule], audit: AuditLog?, databases: DatabaseRegistry) {
        self.databases = databases
        self.authenticator = authenticator
        self.rules = rules
        self.audit = audit
        rulesNeedLogin = rules.contains { $0.needsLogin }
    }

    /// What a connection remembers, so that a client is not looked up anew with each request.
    private final class Known {
        let authorization: String
        let login: Login
        var origin: QueryOrigin

        init(_ authorization: String, _ login: Login, _ origin: QueryOrigin) {
            self.authorization = authorization
            self.login = login
            self.origin = origin
        }
    }

    /// Who sends the request; nil while authentication is off.
    ///
    /// - Parameters:
    ///   - segments: of the path, decoded.
    ///   - absent: the name of the request's database, if that is not `database` because it is not open here.
    ///   - privilege: what the route takes; nil where there is none.
    /// - Throws: `.unauthorized`, `.forbidden`, `.credentialsExpired`, `.authenticationRateLimit`; `.unavailable` while
    ///   there is no store to ask.
    func check(
        _ head: HTTPRequest, _ segments: [String], _ connection: HTTPConnection, in database: Database,
        absent: String?, needs privilege: Privilege?
    ) async throws(GraphError) -> QueryOrigin? {
        var origin: QueryOrigin?
        if let authenticator {
            let needsLogin = rulesNeedLogin || (privilege ?? .anybody) > .anybody
            origin = needsLogin ? try await caller(head, connection, authenticator, database.name) : Self.nobody
            if origin?.access.isOfUser == true {
                origin = try await self.origin(origin, asOf: Self.bookmark(in: head, for: database), connection)
            }
        }
        let access = origin?.access ?? .unrestricted
        let entry = absent.flatMap { databases.catalog[named: $0.lowercased()] }
        do throws(GraphError) {
            try checkRules(segments, connection, access)
            let within =
                entry.map { databases.access(of: access, in: $0.id, named: $0.name) } ?? database.access(of: access)
            if let privilege { try within.require(privilege, at: .route) }
        } catch {
            let path = "/" + segments.joined(separator: "/")
            audit?.record(
                .refusal, access.user, connection.clientAddress, error, "\(head.method.rawValue) \(path)",
                database: absent == nil ? database.name : entry?.name)
            throw error
        }
        return origin
    }

    /// What the sender of an earlier request on the connection may do now; nil where only ``check(_:_:_:in:absent:needs:)`` can
    /// tell. Unless it expires, it holds for as long as no user changes.
    func present(_ origin: QueryOrigin?, _ connection: HTTPConnection) -> (access: Access, expires: Bool)? {
        guard let authenticator else { return (.unrestricted, false) }
        guard let known = connection.memory as? Known, known.origin === origin,
            let access = try? authenticator.access(of: known.login)
        else { return nil }
        return (access, known.login.token != nil || access.isExternal || access.isRestricted || access.limits != nil)
    }

    /// The same sender, by users that have the changes which a bookmark covers. It may have to wait for those.
    func origin(_ origin: QueryOrigin?, asOf bookmark: Bookmark, _ connection: HTTPConnection) async throws(GraphError)
        -> QueryOrigin?
    {
        guard !bookmark.isEmpty, let authenticator, let origin, let known = connection.memory as? Known else {
            return origin
        }
        if !databases.hasAccounts(asOf: bookmark) { try await databases.untilAccounts(asOf: bookmark) }
        guard let access = try authenticator.access(of: known.login, isUnderWay: true) else {
            throw Access.unauthorized
        }
        if access == origin.access { return origin }
        known.origin = Self.origin(access, connection, origin.database)
        return known.origin
    }

    /// What the headers name. The route reports those that cannot be read.
    private static func bookmark(in head: HTTPRequest, for database: Database) -> Bookmark {
        var bookmark = EarlyBookmarks.inHeader(of: head)
        if let number = head.headerFields[.highAvailabilityTransaction].flatMap({ UInt64($0) }) {
            bookmark.include(TransactionID(number), of: database.id)
        }
        return bookmark
    }

    /// The same sender in the name of another user. Throws `.forbidden`, and `.invalidRequest` while authentication is off.
    func origin(_ origin: QueryOrigin?, impersonating name: String) throws(GraphError) -> QueryOrigin {
        guard let authenticator, let origin else {
            throw GraphError(.invalidRequest, "\"impersonatedUser\" must be left out: nobody logs in here")
        }
        do throws(GraphError) {
            return QueryOrigin(
                connection: origin.connection, clientAddress: origin.clientAddress, user: name,
                database: origin.database,
                metadata: origin.metadata, access: try authenticator.access(of: origin.access, as: name),
                serverAddress: origin.serverAddress)
        } catch {
            audit?.record(.refusal, origin.user, origin.clientAddress, error, error.message)
            throw error
        }
    }

    /// The value of `WWW-Authenticate`. A browser that is told `Basic` asks for a password, which the user of a token lacks,
    /// and for which a script may have its own form.
    func challenge(for head: HTTPRequest) -> String {
        if head.headerFields[.requestedWith] == "XMLHttpRequest" { return "Bearer realm=\"Neo4j\"" }
        guard case .token(let token)? = head.headerFields[.authorization].flatMap({ try? Self.credentials($0) }),
            authenticator?.isOfIdentityProvider(token) == true
        else { return "Basic realm=\"Neo4j\"" }
        return "Bearer realm=\"Neo4j\", error=\"invalid_token\""
    }

    /// Whether the privilege and the rules let a request in.
    func allows(_ access: Access, _ segments: [String], _ connection: HTTPConnection, needs privilege: Privilege)
        -> Bool
    {
        access.allows(privilege) && (try? checkRules(segments, connection, access)) != nil
    }

    /// Throws when a rule closes a path, of the request or of a job in it.
    func checkRules(_ segments: [String], _ connection: HTTPConnection, _ access: Access) throws(GraphError) {
        if rules.isEmpty { return }
        let path = "/" + segments.joined(separator: "/")
        let synonyms = synonyms(of: segments)
        for rule in rules { try rule.check(path: path, synonyms: synonyms, from: connection.clientAddress, access) }
    }

    /// What follows `/db/{name}/` in the routes that name the database.
    private static let partsOfNamedDatabase: Set = ["changes", "cluster", "export", "query", "tx", "upsert"]

    /// The paths that lead to the same resource by each name of the database.
    private func synonyms(of segments: [String]) -> [String] {
        var rest = segments[...]
        guard rest.popFirst() == "db", let name = rest.popFirst(), let part = rest.first else { return [] }
        // Below /db/data the REST API of Neo4j 1.8 has paths of its own.
        if name == "data", !Self.partsOfNamedDatabase.contains(part) { return [] }
        // Whether a database exists must not matter: it may be created between this check and its use.
        let defaultNames = databases.defaultNames
        let names = defaultNames.contains(name) ? defaultNames.all : [name.lowercased()]
        return names.map { "/db/\($0)/" + rest.joined(separator: "/") }
    }

    /// A client of a server that asks nobody for a password.
    static func anonymous(_ connection: HTTPConnection, in database: Database) -> QueryOrigin {
        origin(.unrestricted, connection, database.name)
    }

    private static let nobody = QueryOrigin(
        connection: "http", clientAddress: "", user: "", database: "", metadata: nil, access: .nobody
    )

    private func caller(
        _ head: HTTPRequest, _ connection: HTTPConnection, _ authenticator: Authenticator, _ databaseName: String
    ) async throws(GraphError) -> QueryOrigin {
        guard let authorization = head.headerFields[.authorization] else { return Self.nobody }
        if let known = connection.memory as? Known,
            equalInConstantTime(known.authorization, authorization),
            let access = try authenticator.access(of: known.login)
        {
            if access != known.origin.access || databaseName != known.origin.database {
                known.origin = Self.origin(access, connection, databaseName)
            }
            return known.origin
        }
        let credentials = try Self.credentials(authorization)
        let login: Login
        do throws(GraphError) {
            login = try await authenticator.logOn(credentials, from: connection.clientAddress)
        } catch {
            audit?.record(.login, credentials.name, connection.clientAddress, error, "HTTP")
            throw error
        }
        guard let access = try authenticator.access(of: login, isUnderWay: true) else { throw Access.unauthorized }
        audit?.record(.login, login.name, connection.clientAddress, nil, "HTTP")
        let origin = Self.origin(access, connection, databaseName)
        connection.memory = Known(authorization, login, origin)
        return origin
    }

    private static func origin(_ access: Access, _ connection: HTTPConnection, _ databaseName: String) -> QueryOrigin {
        QueryOrigin(
            connection: "http", clientAddress: connection.clientAddress, user: access.user,
            database: databaseName, metadata: nil, access: access, serverAddress: connection.serverAddress)
    }

    /// Reads an `Authorization` header. Throws `.unauthorized` for one that says nothing.
    static func credentials(_ authorization: String) throws(GraphError) -> Credentials {
        let parts = authorization.split(separator: " ", maxSplits: 1)
        guard parts.count == 2 else { throw Access.unauthorized }
        let value = String(parts[1].drop { $0 == " " })
        switch parts[0].lowercased() {
        case "basic":
            guard let bytes = Base64.decode(value), let text = String(validating: bytes, as: UTF8.self),
                let colon = text.utf8.firstIndex(of: UInt8(ascii: ":"))
            else { throw Access.unauthorized }
            return .password(name: String(text[..<colon]), password: String(text[text.utf8.index(after: colon)...]))
        case "bearer": return .token(value)
        default: throw Access.unauthorized
        }
    }
}
