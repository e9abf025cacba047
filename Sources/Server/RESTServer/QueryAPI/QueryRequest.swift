internal import Database
internal import GraphModel
internal import HTTPServer
internal import QueryEngine

/// The body of a request to the Query API.
struct QueryRequest {
    /// One, or none.
    private(set) var statements: [StatementInput] = []
    private(set) var options: Database.RequestOptions
    private(set) var bookmark: Bookmark = Bookmark()
    private(set) var isReadOnly = false
    /// Whether a transaction that this request begins may run `IN TRANSACTIONS`, as one of a single request may.
    private(set) var isImplicit = false
    private(set) var notifications: NotificationFilter = NotificationFilter()

    /// - Parameter opened: nil unless the request goes on with a transaction; then the user whom that impersonates, if any.
    init(_ call: Call, to database: Database, _ access: RequestAccess, opened: String??) async throws(GraphError) {
        var impersonated = opened ?? nil
        let body = try await call.parsedMap()
        var (text, parameters, includesCounters) = ("", [String: Value](), false)
        options = call.options
        options.form = .current
        options.origin = options.origin ?? RequestAccess.anonymous(call.connection, in: database)
        for (key, value) in body.entries where !value.isNull {
            switch (key, value) {
            case ("statement", .string(let statement)): text = statement.text
            case ("parameters", .map(let map)):
                parameters = try QueryFormat(call.head.headerFields[.contentType]).read(map).queryParameters()
            case ("includeCounters", .boolean(let flag)): includesCounters = flag
            case ("bookmarks", .list(let list)):
                bookmark = try Bookmark(latestOf: list.elements)
                options.alsoWait(for: bookmark, in: database.id)
            case ("accessMode", _) where ["READ", "WRITE"].contains(value.scalarText.uppercased()):
                isReadOnly = value.scalarText.uppercased() == "READ"
            case ("maxExecutionTime", .integer(let seconds)) where seconds >= 0:
                options.timeout = Milliseconds(UInt64(min(seconds, 1 << 32)) * 1000)
            case ("txType", _) where ["IMPLICIT", "EXPLICIT"].contains(value.scalarText.uppercased()):
                isImplicit = value.scalarText.uppercased() == "IMPLICIT"
            case ("txMetadata", .map(let map)):
                // Earlier releases have passed over it, so it may be plain in a typed body too.
                let metadata = (try? QueryFormat(call.head.headerFields[.contentType]).read(map)) ?? map
                options.origin = options.origin?.noting(metadata)
            case ("notificationsFilter", .map(let map)):
                notifications.minimumSeverity = map["minimumSeverityLevel"]?.scalarText.uppercased()
                if case .list(let names)? = map["disabledCategories"] {
                    notifications.disabledCategories = names.elements.map { $0.scalarText.uppercased() }
                }
            case ("impersonatedUser", .string(let name)):
                guard opened == nil || name.text == impersonated else {
                    throw GraphError(
                        .invalidRequest, "\"impersonatedUser\" cannot change within a transaction: begin another one")
                }
                impersonated = name.text
            default:
                if let wanted = Self.expectations[key] {
                    throw GraphError(.invalidRequest, "\"\(key)\" must be \(wanted)")
                }
            }
        }
        try await database.context.databases.untilCatalog(asOf: bookmark)
        options.origin = try await access.origin(options.origin, asOf: bookmark, call.connection)
        if let impersonated { options.origin = try access.origin(options.origin, impersonating: impersonated) }
        if !text.isEmpty { statements = [StatementInput(text, parameters, includesStatistics: includesCounters)] }
    }

    private static let expectations = [
        "statement": "a string", "parameters": "an object", "includeCounters": "true or false",
        "bookmarks": "a list of strings", "accessMode": "READ or WRITE", "maxExecutionTime": "a number of seconds",
        "txType": "IMPLICIT or EXPLICIT", "impersonatedUser": "a string",
    ]
}
