/// The origins of web pages that a setting names.
package struct WebOrigins: Sendable {
    private let names: [String]

    private static let loopback: [AddressRange] = ["127.0.0.0/8", "::1"].compactMap(AddressRange.init)

    /// - Parameter names: as browsers write them, `null` for pages that have none, `*` for all.
    package init(_ names: [String] = []) { self.names = names.map(Self.normalized) }

    package var isEmpty: Bool { names.isEmpty }
    package var hasAll: Bool { names.contains("*") }

    package func contains(_ origin: String) -> Bool { hasAll || names.contains(Self.normalized(origin)) }

    /// Whether a page has come from the browser's own machine. Browsers ask no name server for names below `localhost`.
    package static func isLoopback(_ origin: String) -> Bool {
        let parts = origin.lowercased().split(separator: "://")
        guard parts.count == 2, parts[0] == "http" || parts[0] == "https" else { return false }
        let host = parts[1].hasPrefix("[") ? parts[1].dropFirst().prefix { $0 != "]" } : parts[1].prefix { $0 != ":" }
        return host == "localhost" || host.hasSuffix(".localhost") || loopback.contains { $0.contains(String(host)) }
    }

    /// People end an origin with a slash, browsers do not.
    private static func normalized(_ origin: String) -> String {
        (origin.hasSuffix("/") ? String(origin.dropLast()) : origin).lowercased()
    }
}
