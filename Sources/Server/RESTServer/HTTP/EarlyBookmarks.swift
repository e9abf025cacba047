internal import Database
internal import GraphModel
internal import HTTPServer
internal import JSON

/// The bookmarks of a request, for what needs them before its route runs: the users, and a standby's databases. The route reads them again, and
/// refuses what is wrong with them.
enum EarlyBookmarks {
    /// A longer body is not parsed on the event loop.
    private static let bodyByteCountMaximum: Int = 64 << 10

    static func inHeader(of head: HTTPRequest) -> Bookmark {
        head.headerFields[.bookmarks] == nil ? Bookmark() : (try? LaterHeaders(head))?.bookmark ?? Bookmark()
    }

    /// As the Query API has them; nil for none.
    static func inBody(_ body: [UInt8]) -> Bookmark? {
        guard body.count <= bodyByteCountMaximum, case .map(let map)? = try? JSONParser.parse(body),
            case .list(let bookmarks)? = map["bookmarks"]
        else { return nil }
        return try? Bookmark(latestOf: bookmarks.elements)
    }
}
