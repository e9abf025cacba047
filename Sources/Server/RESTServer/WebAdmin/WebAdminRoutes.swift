internal import CWebAdmin
internal import FileSystem
internal import GraphModel
internal import HTTPServer

/// The pages for people: files that ask this server by its own API. They are in `Sources/Server/CWebAdmin/page`.
struct WebAdminRoutes: Sendable {
    private struct File: Sendable {
        let contentType: ContentType
        let bytes: [UInt8]
        /// Another one for other bytes, so that browsers keep what has not changed.
        let tag: String
    }

    /// By path below `/webadmin/`.
    private let files: [String: File]

    /// Nothing but these files runs in the page, no text can become markup, and nobody else shows the page as theirs.
    private static let policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'"

    init() {
        var files: [String: File] = [:]
        for index in 0..<martlet_web_file_count() {
            let file = martlet_web_file_at(index)
            let path = String(cString: file.path)
            let bytes = Array(UnsafeBufferPointer(start: file.bytes, count: file.byte_count))
            files[path] = File(
                contentType: Self.contentType(of: path), bytes: bytes,
                tag: "\"\(String(CRC32C.checksum(bytes), radix: 16))-\(bytes.count)\"")
        }
        self.files = files
    }

    func add(to table: inout RouteTable) {
        let page = Handler.own { call throws(GraphError) in try answer(call, ["index.html"]) }
        let file = Handler.own { call throws(GraphError) in try answer(call, call.parameters) }
        table.add("/webadmin", isStatus: true, isDirectory: true, [(.get, .anybody, page)])
        // The address of Neo4j Browser.
        table.add("/browser", isStatus: true, [(.get, .anybody, .own(Self.redirect))])
        // Two levels are all there are.
        table.add("/webadmin/{file}", isStatus: true, [(.get, .anybody, file)])
        table.add("/webadmin/{directory}/{file}", isStatus: true, [(.get, .anybody, file)])
    }

    /// Sends a browser to the page.
    static func redirect(_ call: Call) -> Answer {
        var answer = Answer(.seeOther)
        answer.location = call.base.text + "/webadmin/"
        return answer
    }

    private func answer(_ call: Call, _ path: [String]) throws(GraphError) -> Answer {
        let path = path.joined(separator: "/")
        guard let file = files[path] else {
            throw GraphError(.noSuchResource, "there is no \"\(path)\" in the web administration: begin at /webadmin/")
        }
        let isKnown = call.head.headerFields[.ifNoneMatch]?.contains(file.tag) ?? false
        var answer =
            isKnown
            ? Answer(HTTPResponse.Status(code: 304)) : Answer(.ok, file.contentType, .bytes(file.bytes))
        answer.headers = [
            HTTPField(name: .contentSecurityPolicy, value: Self.policy),
            HTTPField(name: .contentTypeOptions, value: "nosniff"), HTTPField(name: .entityTag, value: file.tag),
            // Browsers ask each time, so that nobody works with the page of an earlier release.
            HTTPField(name: .cacheControl, value: "no-cache"),
        ]
        return answer
    }

    private static func contentType(of path: String) -> ContentType {
        if path.hasSuffix(".js") { return .script }
        if path.hasSuffix(".css") { return .style }
        if path.hasSuffix(".cypher") { return .text }
        return path.hasSuffix(".svg") ? .picture : .html
    }
}

extension HTTPField.Name {
    static let cacheControl = HTTPField.Name("Cache-Control")
    fileprivate static let entityTag = HTTPField.Name("ETag")
    fileprivate static let ifNoneMatch = HTTPField.Name("If-None-Match")
}
