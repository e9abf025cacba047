internal import Database
internal import FileSystem
internal import GraphModel
internal import QueryEngine

enum SlowQueryLog {
    /// Logs queries that take longer than configured, from now on.
    static func attach(to database: Database, _ configuration: Configuration, _ logger: Logger) {
        let threshold = configuration.value(Settings.slowQueryThreshold).rawValue
        let showsParameters = configuration.value(Settings.slowQueryParameters)
        database.engine.running.slow.tell(afterNanoseconds: threshold == 0 ? nil : threshold &* 1_000_000) {
            [weak database] query in
            var metadata = ["ms": "\(query.nanoseconds / 1_000_000)"]
            let queried = try? database?.context.databases.resolve(query.origin?.database)
            if let plan = try? queried?.plan(of: query.text, dialect: query.dialect) { metadata["plan"] = plan }
            if let queried, queried.id != .default { metadata["database"] = queried.name }
            if let origin = query.origin { metadata["client"] = origin.clientAddress }
            if showsParameters {
                metadata["parameters"] = Self.text(.map(MapValue(query.parameters.sorted { $0.key < $1.key })))
            }
            logger.info("slow query: \(query.text)", metadata: metadata)
        }
    }

    /// Longest text of a parameter that is shown whole, in characters.
    private static let shownCharacterCount: Int = 200

    private static func text(_ value: Value) -> String {
        switch value {
        case .null: "null"
        case .boolean(let flag): "\(flag)"
        case .integer(let number): "\(number)"
        case .float(let number): "\(number)"
        case .string(let string):
            "\"\(string.text.prefix(shownCharacterCount))\(string.text.count > shownCharacterCount ? "…" : "")\""
        case .list(let list):
            "[\(list.elements.prefix(10).map(text).joined(separator: ", "))\(list.elements.count > 10 ? ", …" : "")]"
        case .map(let map): "{\(map.entries.map { "\($0.key): \(text($0.value))" }.joined(separator: ", "))}"
        case .temporal(let temporal): temporal.description
        case .point, .bytes, .node, .relationship, .path: "…"
        }
    }
}
