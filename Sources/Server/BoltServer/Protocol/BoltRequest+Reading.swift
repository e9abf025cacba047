internal import BoltProtocol
internal import Database
package import GraphModel
package import NIOCore
internal import QueryEngine

extension BoltRequest {
    /// Reads one message.
    ///
    /// - Throws: `.invalidRequest` for what is no message of this version, `.invalidBookmark`, `.memoryBudget`.
    package init(
        _ message: ByteBuffer, _ version: BoltVersion, usesUTC: Bool, in budget: MemoryBudget? = nil
    ) throws(GraphError) {
        let isSmall = message.readableBytes * Self.growthFactorMaximum < MemoryReservation.granule
        let memory = isSmall ? nil : budget.map { MemoryReservation(.requests, in: $0) }
        var reader = PackStreamReader(message, usesUTC: usesUTC, meter: memory.map(GrowthMeter.init) ?? GrowthMeter())
        let (tag, fieldCount) = try reader.message()
        var fields = MessageFields(tag: tag)
        fields.values.reserveCapacity(fieldCount)
        for _ in 0..<fieldCount { fields.values.append(try reader.value()) }
        guard reader.isAtEnd else { throw PackStreamReader.error("bytes follow its last field") }
        self = try Self.request(fields, in: message, version, memory)
    }

    /// An empty list has one byte in a message, and so many in memory.
    private static var growthFactorMaximum: Int { ValueFootprint.container + ValueFootprint.element }

    private static func request(
        _ fields: MessageFields, in message: ByteBuffer, _ version: BoltVersion, _ memory: MemoryReservation?
    ) throws(GraphError) -> BoltRequest {
        switch fields.tag {
        case 0x01: return .hello(try Greeting(try fields.map(0), hasCredentials: !version.hasLogon))
        case 0x02: return .goodbye
        case 0x0F: return .reset
        case 0x10:
            let parameters = try fields.map(1)
            var query = Query(
                text: try fields.checkedString(0), parameters: try parameters.queryParameters(),
                transaction: try TransactionRequest(try fields.map(2)), memory: memory)
            query.message = message
            return .run(query)
        case 0x11:
            var request = try TransactionRequest(try fields.map(0))
            request.message = message
            return .begin(request)
        case 0x12: return .commit
        case 0x13: return .rollBack
        case 0x2F: return .discard(try Demand(try fields.map(0)))
        case 0x3F: return .pull(try Demand(try fields.map(0)))
        case 0x54 where version >= BoltVersion(5, 4): return .telemetry
        case 0x66: return .route(try RouteRequest(fields, version))
        case 0x6A where version.hasLogon: return .logon(try Credentials(try fields.map(0)))
        case 0x6B where version.hasLogon: return .logoff
        default:
            throw PackStreamReader.error("0x\(String(fields.tag, radix: 16)) is no message of version \(version)")
        }
    }
}

/// The fields of a message. Those that are missing at the end are empty.
struct MessageFields {
    let tag: UInt8
    var values: [Value] = []

    private func wrong(_ index: Int, _ expected: String) -> GraphError {
        PackStreamReader.error("field \(index + 1) of 0x\(String(tag, radix: 16)) must be \(expected)")
    }

    func map(_ index: Int) throws(GraphError) -> MapValue {
        guard index < values.count else { return MapValue([]) }
        guard case .map(let map) = values[index] else { throw wrong(index, "a map") }
        return map
    }

    func checkedString(_ index: Int) throws(GraphError) -> String {
        guard index < values.count, case .string(let text) = values[index] else { throw wrong(index, "a string") }
        return text.text
    }
}

extension MapValue {
    /// nil where the key is missing or null.
    fileprivate func optional<T>(
        _ key: String, _ expected: String, _ content: (Value) -> T?
    ) throws(GraphError) -> T? {
        guard let value = self[key], !value.isNull else { return nil }
        guard let content = content(value) else {
            throw PackStreamReader.error("\"\(key)\" must be \(expected), not \(value.kindName)")
        }
        return content
    }

    fileprivate func checkedString(_ key: String) throws(GraphError) -> String? {
        try optional(key, "a string") { if case .string(let text) = $0 { text.text } else { nil } }
    }

    fileprivate func checkedInteger(_ key: String) throws(GraphError) -> Int64? {
        try optional(key, "an integer") { if case .integer(let number) = $0 { number } else { nil } }
    }

    fileprivate func map(_ key: String) throws(GraphError) -> MapValue? {
        try optional(key, "a map") { if case .map(let map) = $0 { map } else { nil } }
    }

    fileprivate func list(_ key: String) throws(GraphError) -> [Value]? {
        try optional(key, "a list") { if case .list(let list) = $0 { list.elements } else { nil } }
    }
}

extension Credentials {
    init(_ fields: MapValue) throws(GraphError) {
        scheme = try fields.checkedString("scheme") ?? "none"
        principal = try fields.checkedString("principal") ?? ""
        // Some schemes have other things there.
        if case .string(let text)? = fields["credentials"] { credentials = text.text } else { credentials = "" }
    }
}

extension Greeting {
    init(_ fields: MapValue, hasCredentials: Bool) throws(GraphError) {
        userAgent = try fields.checkedString("user_agent") ?? ""
        driver = try fields.map("bolt_agent")?.checkedString("product")
        credentials = hasCredentials ? try Credentials(fields) : nil
        wantsUTC =
            try fields.list("patch_bolt")?.contains {
                if case .string(let name) = $0 { name.text == "utc" } else { false }
            } ?? false
        notifications = try NotificationFilter(fields)
    }
}

extension NotificationFilter {
    init(_ fields: MapValue) throws(GraphError) {
        self.init(minimumSeverity: try fields.checkedString("notifications_minimum_severity"))
        for key in ["notifications_disabled_categories", "notifications_disabled_classifications"] {
            guard let names = try fields.list(key) else { continue }
            disabledCategories = names.compactMap { if case .string(let name) = $0 { name.text } else { nil } }
        }
    }
}

extension TransactionRequest {
    init(_ fields: MapValue) throws(GraphError) {
        // Most statements say nothing about their transaction.
        if fields.entries.isEmpty { return }
        database = databaseName(try fields.checkedString("db"))
        isReadOnly = try fields.checkedString("mode") == "r"
        bookmark = try Bookmark(latestOf: try fields.list("bookmarks"))
        if let limit = try fields.checkedInteger("tx_timeout") {
            guard limit >= 0 else {
                throw GraphError(.argumentError, "\"tx_timeout\" is \(limit): it may not be negative")
            }
            // 0 asks for no limit of its own, and decades are none.
            if limit > 0, limit < 1 << 40 { timeout = Milliseconds(UInt64(limit)) }
        }
        metadata = try fields.map("tx_metadata")
        notifications = try NotificationFilter(fields)
        impersonated = try fields.checkedString("imp_user")
    }
}

/// The empty string means the default database, as null does.
private func databaseName(_ name: String?) -> String? { name == "" ? nil : name }

extension Demand {
    init(_ fields: MapValue) throws(GraphError) {
        if let count = try fields.checkedInteger("n"), count != -1 {
            guard count > 0 else { throw PackStreamReader.error("\"n\" is \(count); it must be -1 or above 0") }
            self.count = Int(count)
        }
        if let id = try fields.checkedInteger("qid"), id != -1 { queryID = Int(id) }
    }
}

extension RouteRequest {
    init(_ fields: MessageFields, _ version: BoltVersion) throws(GraphError) {
        address = try fields.map(0).checkedString("address")
        let (named, policy) = try (fields.map(0).checkedString("zone"), fields.map(0).checkedString("policy"))
        zone = named ?? policy
        if fields.values.count > 1, case .list(let bookmarks) = fields.values[1] {
            bookmark = try Bookmark(latestOf: bookmarks.elements)
        }
        guard fields.values.count > 2, !fields.values[2].isNull else { return }
        // Version 4.3 has the name alone.
        if version < BoltVersion(4, 4) {
            database = databaseName(try fields.checkedString(2))
        } else {
            let extra = try fields.map(2)
            database = databaseName(try extra.checkedString("db"))
            impersonated = try extra.checkedString("imp_user")
        }
    }
}
