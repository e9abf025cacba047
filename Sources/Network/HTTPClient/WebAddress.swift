package import GraphModel
package import Transport

/// An `http://` or `https://` address.
package struct WebAddress: Sendable, CustomStringConvertible {
    package let isSecure: Bool
    package let server: HostPort
    /// Host and port as they were written.
    package let authority: String
    /// With the query.
    package let path: String

    /// Throws `.externalResource` with the reason, but without the address.
    package init(_ text: String) throws(GraphError) {
        func fail(_ why: String) -> GraphError { GraphError(.externalResource, why) }
        guard let scheme = ["http://", "https://"].first(where: text.hasPrefix) else {
            throw fail("it begins neither with http:// nor with https://")
        }
        guard text.utf8.allSatisfy({ 0x21...0x7E ~= $0 }) else {
            throw fail("it has characters that must be written as %XX")
        }
        isSecure = scheme == "https://"
        let rest = text.dropFirst(scheme.count)
        let authority = String(rest.prefix { !"/?#\\".contains($0) })
        let usualPort = isSecure ? ":443" : ":80"
        guard !authority.contains("@"), let server = HostPort(authority) ?? HostPort(authority + usualPort) else {
            throw fail("it names no server")
        }
        let path = rest.dropFirst(authority.count).prefix { $0 != "#" }
        guard path.isEmpty || path.hasPrefix("/") else { throw fail("the path must begin with /") }
        self.authority = authority
        self.server = server
        self.path = path.isEmpty ? "/" : String(path)
    }

    /// - Parameter servers: `host`, any port of which will do, or `host:port`.
    package func isAmong(_ servers: [String]) -> Bool {
        servers.contains { name in
            HostPort(name).map { $0 == server } ?? (name.lowercased() == server.host.lowercased())
        }
    }

    /// The address to which the header `Location` of an answer leads.
    package func following(_ location: String) throws(GraphError) -> WebAddress {
        if location.prefix(while: { !"/?".contains($0) }).contains(":") { return try WebAddress(location) }
        if location.hasPrefix("//") { return try WebAddress(scheme + location) }
        if location.hasPrefix("/") { return try WebAddress("\(scheme)//\(authority)\(location)") }
        var base = description
        while !location.hasPrefix("?"), !base.hasSuffix("/") { base.removeLast() }
        return try WebAddress(base + location)
    }

    private var scheme: String { isSecure ? "https:" : "http:" }

    /// Without the query, which often holds a signature.
    package var description: String { "\(scheme)//\(authority)\(path.prefix { $0 != "?" })" }
}
