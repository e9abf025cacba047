internal import Database
internal import GraphModel
internal import HTTPServer

/// What clients of later versions say of a transaction in headers of their own.
struct LaterHeaders: Sendable {
    /// What they want to see.
    let bookmark: Bookmark
    let isReadOnly: Bool

    /// Throws `.invalidRequest` for what is no list or no mode, and `.invalidBookmark`.
    init(_ head: HTTPRequest) throws(GraphError) {
        let fields = head.headerFields
        if let text = fields[.bookmarks] {
            guard case .list(let list) = try ClientJSON.parse(Array(text.utf8)) else {
                throw GraphError(.invalidRequest, "Bookmarks is \(text); it must be a list of strings in JSON")
            }
            bookmark = try Bookmark(latestOf: list.elements)
        } else {
            bookmark = Bookmark()
        }
        switch fields[.accessMode]?.uppercased() {
        case nil, "WRITE"?: isReadOnly = false
        case "READ"?: isReadOnly = true
        case let other?: throw GraphError(.invalidRequest, "Access-Mode is \(other); it must be READ or WRITE")
        }
    }
}
