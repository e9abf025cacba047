internal import GraphModel

/// The target of a request: path segments, each decoded exactly once, and the query.
struct Target: Sendable {
    let segments: [String]
    /// Undecoded, without the question mark.
    let query: Substring

    /// Throws `.invalidRequest` when an escape is malformed or what it stands for is not UTF-8. Empty segments count
    /// for nothing, so `/node/` is `/node`. A target in absolute form, as proxies send it, loses its origin.
    init(_ text: String) throws(GraphError) {
        if let plain = text.utf8.withContiguousStorageIfAvailable(Self.plainSegments) ?? nil {
            (segments, query) = (plain, "")
            return
        }
        var rest = text[...]
        for scheme in ["http://", "https://"] where rest.hasPrefix(scheme) {
            let origin = rest.dropFirst(scheme.count)
            rest = origin[(origin.firstIndex { $0 == "/" || $0 == "?" } ?? origin.endIndex)...]
        }
        if let fragment = rest.utf8.firstIndex(of: UInt8(ascii: "#")) { rest = rest[..<fragment] }
        if let mark = rest.utf8.firstIndex(of: UInt8(ascii: "?")) {
            query = rest[rest.index(after: mark)...]
            rest = rest[..<mark]
        } else {
            query = ""
        }
        var segments: [String] = []
        segments.reserveCapacity(6)
        for segment in rest.utf8.split(separator: UInt8(ascii: "/")) {
            segments.append(try percentDecoded(Substring(segment)))
        }
        self.segments = segments
    }

    /// The segments of a path without origin, escapes, query and fragment; nil for any other.
    private static func plainSegments(_ path: UnsafeBufferPointer<UInt8>) -> [String]? {
        guard path.first == UInt8(ascii: "/") else { return nil }
        var segments: [String] = []
        segments.reserveCapacity(6)
        var start = 0
        for end in 0...path.count {
            switch Unicode.Scalar(end < path.count ? path[end] : UInt8(ascii: "/")) {
            case "%", "?", "#": return nil
            case "/":
                let segment = UnsafeBufferPointer(rebasing: path[start..<end])
                if !segment.isEmpty { segments.append(String(decoding: segment, as: UTF8.self)) }
                start = end + 1
            default: break
            }
        }
        return segments
    }

    /// The first value of a query parameter; empty when the parameter has none, nil when it is not there.
    func parameter(_ name: String) throws(GraphError) -> String? {
        for pair in query.utf8.split(separator: UInt8(ascii: "&")) {
            let (key, value) = try Self.decoded(pair)
            if codeUnitsEqual(key, name) { return value }
        }
        return nil
    }

    /// All query parameters.
    func parameters() throws(GraphError) -> [(name: String, value: String)] { try Self.parameters(query) }

    /// The pairs of a query, or of a form.
    static func parameters(_ text: Substring) throws(GraphError) -> [(name: String, value: String)] {
        var parameters: [(name: String, value: String)] = []
        for pair in text.utf8.split(separator: UInt8(ascii: "&")) { parameters.append(try decoded(pair)) }
        return parameters
    }

    private static func decoded(_ pair: Substring.UTF8View) throws(GraphError) -> (name: String, value: String) {
        let equals = pair.firstIndex(of: UInt8(ascii: "="))
        let name = try formDecoded(pair[..<(equals ?? pair.endIndex)])
        guard let equals else { return (name, "") }
        return (name, try formDecoded(pair[pair.index(after: equals)...]))
    }

    /// Names and values alike have `+` for a space (RFC 1866 8.2.1).
    private static func formDecoded(_ text: Substring.UTF8View) throws(GraphError) -> String {
        guard text.contains(UInt8(ascii: "+")) else { return try percentDecoded(Substring(text)) }
        let spaced = String(decoding: text.map { $0 == UInt8(ascii: "+") ? UInt8(ascii: " ") : $0 }, as: UTF8.self)
        return try percentDecoded(spaced[...])
    }
}
