internal import Transport

/// The cookies of one chain of redirects (RFC 6265). A cookie goes only to the host that has set it, or to its domain.
package struct CookieJar {
    private struct Cookie {
        let pair: String
        var domain: String
        var includesSubdomains = false

        var name: Substring { pair.prefix { $0 != "=" } }

        func matches(_ host: String) -> Bool { host == domain || includesSubdomains && host.hasSuffix("." + domain) }
    }

    private var cookies: [Cookie] = []

    package init() {}

    /// - Parameter fields: the values of a response's `Set-Cookie` fields.
    package mutating func store(_ fields: [String], from address: WebAddress) {
        let host = address.server.host.lowercased()
        for field in fields {
            let parts = field.split(separator: ";").map { $0.drop { $0 == " " } }
            guard let pair = parts.first, pair.contains("=") else { continue }
            var cookie = Cookie(pair: String(pair), domain: host)
            if let attribute = parts.dropFirst().map({ $0.lowercased() }).last(where: { $0.hasPrefix("domain=") }) {
                cookie.domain = String(attribute.trimmingPrefix("domain=").trimmingPrefix("."))
                cookie.includesSubdomains = cookie.domain.contains(".")
            }
            guard cookie.matches(host) else { continue }
            cookies.removeAll { $0.name == cookie.name && $0.domain == cookie.domain }
            cookies.append(cookie)
        }
    }

    /// The value of a request's `Cookie` field; nil for none.
    package func field(for address: WebAddress) -> String? {
        let pairs = cookies.filter { $0.matches(address.server.host.lowercased()) }.map(\.pair)
        return pairs.isEmpty ? nil : pairs.joined(separator: "; ")
    }
}
