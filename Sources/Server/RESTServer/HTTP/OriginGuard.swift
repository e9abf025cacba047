internal import GraphModel
internal import HTTPServer
internal import Security

/// Keeps the web pages of others from changing anything. A browser sends what a page makes it send to every server that
/// its user can reach, and asks that server only before requests of some kinds: forms, texts and requests without a
/// body go at once.
///
/// Only browsers send `Origin` and `Sec-Fetch-Site`, and no page can change them. Programs without them are not
/// concerned.
struct OriginGuard: Sendable {
    private let allowed: WebOrigins

    /// - Parameter allowed: origins as browsers write them, `null` for pages that have none, `*` for all.
    init(allowed: [String]) { self.allowed = WebOrigins(allowed) }

    /// Throws `.foreignOrigin` for a request of another server's page, unless all that it can do is read.
    func check(_ head: HTTPRequest) throws(GraphError) {
        if [.get, .head, .options].contains(head.method) { return }
        let fields = head.headerFields
        let site = fields[.fetchSite]?.lowercased()
        guard let origin = fields[.origin]?.lowercased() else {
            let isForeign = site.map { $0 != "same-origin" && $0 != "none" } ?? false
            if isForeign && !allowed.hasAll { throw Self.refusal("another server") }
            return
        }
        if allowed.contains(origin) { return }
        if site == "cross-site" || !Self.isOwn(origin, head) { throw Self.refusal(origin.prefix(200)) }
    }

    private static func refusal(_ origin: some StringProtocol) -> GraphError {
        GraphError(
            .foreignOrigin,
            "a web page of \(origin) may change nothing here: if it is to, add its origin to martlet.http.allowed_origins"
        )
    }

    /// Whether the page came from the address that the request went to, as the client or its proxy names it.
    private static func isOwn(_ origin: String, _ head: HTTPRequest) -> Bool {
        guard let colon = origin.firstRange(of: "://") else { return false }
        let defaultPort = origin.hasPrefix("https://") ? "443" : "80"
        let page = address(origin[colon.upperBound...], defaultPort)
        let forwarded = head.headerFields[.forwardedHost].flatMap(BaseURI.first)
        return [head.authority, forwarded].contains { host in
            host.map { codeUnitsEqual(address($0.lowercased()[...], defaultPort), page) } ?? false
        }
    }

    /// Host and port. The port is left out where it is the scheme's own.
    private static func address(_ text: Substring, _ defaultPort: String) -> String {
        if let colon = text.lastIndex(of: ":"), !text[colon...].contains("]") { return String(text) }
        return "\(text):\(defaultPort)"
    }
}
