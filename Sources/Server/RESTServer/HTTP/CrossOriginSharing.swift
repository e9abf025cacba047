internal import HTTPServer
internal import Security

/// The headers of CORS, by which browsers let the pages of named origins read answers.
///
/// They never allow credentials. So a page has to send a password or a token itself, and cannot use those that the browser keeps.
struct CrossOriginSharing: Sendable {
    let origins: WebOrigins

    private static let preflightLifetimeSeconds: Int = 600

    /// The answer to a browser that asks whether it may send a request; nil for other requests. It takes no login.
    func preflight(_ head: HTTPRequest) -> Answer? {
        guard head.method == .options, origin(of: head) != nil, let method = head.headerFields[.requestMethod] else {
            return nil
        }
        var answer = Answer(.noContent)
        answer.headers = [
            HTTPField(name: .allowMethods, value: method),
            HTTPField(name: .maximumAge, value: String(Self.preflightLifetimeSeconds)),
        ]
        if let names = head.headerFields[.requestHeaders] {
            answer.headers.append(HTTPField(name: .allowHeaders, value: names))
        }
        return answer
    }

    /// What each answer to the request has, also a refusal.
    func fields(for head: HTTPRequest) -> [HTTPField] {
        if origins.isEmpty { return [] }
        let vary = HTTPField(name: .vary, value: "Origin")
        guard let origin = origin(of: head) else { return [vary] }
        return [vary, HTTPField(name: .allowOrigin, value: origin), HTTPField(name: .exposeHeaders, value: "*")]
    }

    private func origin(of head: HTTPRequest) -> String? {
        head.headerFields[.origin].flatMap { origins.contains($0) ? $0 : nil }
    }
}

extension HTTPField.Name {
    fileprivate static let requestMethod: Self = Self("Access-Control-Request-Method")
    fileprivate static let requestHeaders: Self = Self("Access-Control-Request-Headers")
    fileprivate static let allowOrigin: Self = Self("Access-Control-Allow-Origin")
    fileprivate static let allowMethods: Self = Self("Access-Control-Allow-Methods")
    fileprivate static let allowHeaders: Self = Self("Access-Control-Allow-Headers")
    fileprivate static let exposeHeaders: Self = Self("Access-Control-Expose-Headers")
    fileprivate static let maximumAge: Self = Self("Access-Control-Max-Age")
}
