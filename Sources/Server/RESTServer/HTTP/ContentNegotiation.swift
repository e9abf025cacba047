internal import GraphModel
internal import HTTPServer

/// What `Accept`, `X-Stream` and `Content-Type` say.
enum ContentNegotiation {
    /// Whether the client takes JSON at all, and whether it wants it as a stream.
    static func accepted(_ fields: HTTPFields) -> (isJSON: Bool, isStreamed: Bool) {
        var isStreamed = fields[.stream].map { $0.lowercased() == "true" } ?? false
        guard let accept = fields[.accept] else { return (true, isStreamed) }
        if codeUnitsEqual(accept, "application/json") || codeUnitsEqual(accept, "*/*") { return (true, isStreamed) }
        let json = ranges(accept).filter(\.isJSON)
        if json.contains(where: { $0.parameters.contains("stream=true") }) { isStreamed = true }
        return (!json.isEmpty, isStreamed)
    }

    /// One entry of `Accept`, in small letters.
    struct MediaRange {
        let type: String
        let parameters: [String]

        var isJSON: Bool { ["application/json", "application/*", "*/*"].contains(type) }
        var quality: Double { parameters.first { $0.hasPrefix("q=") }.flatMap { Double($0.dropFirst(2)) } ?? 1 }
    }

    /// What a client takes, the best first.
    static func ranges(_ accept: String?) -> [MediaRange] {
        let ranges = (accept ?? "").lowercased().split(separator: ",").map { range in
            let parts = range.split(separator: ";").map { String($0.filter { $0 != " " && $0 != "\"" }) }
            return MediaRange(type: parts.first ?? "", parameters: Array(parts.dropFirst()))
        }
        return ranges.filter { $0.quality > 0 }.sorted { $0.quality > $1.quality }
    }

    private static let namesOfJSON = ["application/json", "text/json"]

    private static func kind(_ type: String) -> String { type.prefix { $0 != ";" }.lowercased().filter { $0 != " " } }

    /// Throws `.mediaType` unless a body is JSON or does not say what it is.
    static func requireJSON(_ fields: HTTPFields) throws(GraphError) {
        guard let type = fields[.contentType], !codeUnitsEqual(type, "application/json") else { return }
        if !namesOfJSON.contains(kind(type)) && !(kind(type) == "text/plain" && mayMisnameJSON(fields)) {
            throw GraphError(.mediaType, "the body is \(type); only application/json is understood here")
        }
    }

    /// Whether JSON may have the name of something that a form can send. Scripts leave the header to their tool; pages,
    /// which browsers let send such a body to any server, do not.
    static func mayMisnameJSON(_ fields: HTTPFields) -> Bool { fields[.origin] == nil }

    /// Whether a body says that it is what browsers make of a form.
    static func isForm(_ fields: HTTPFields) -> Bool {
        fields[.contentType].map { kind($0) == "application/x-www-form-urlencoded" } ?? false
    }
}
