package import GraphModel

/// Clients get the numbers of transactions as opaque strings, and send them back to read what those wrote.
extension TransactionID {
    package var bookmark: String { String(rawValue) }

    /// The transaction that a request must wait for; nil when it has no bookmarks.
    package init?(latestOf bookmarks: [Value]?) throws(GraphError) {
        var latest: UInt64?
        for bookmark in bookmarks ?? [] {
            guard case .string(let text) = bookmark, let number = UInt64(text.text) else {
                throw GraphError(.invalidBookmark, "a bookmark is not one of this database's: take those that it gave")
            }
            latest = max(latest ?? 0, number)
        }
        guard let latest else { return nil }
        self.init(latest)
    }
}

extension ErrorCode {
    package static let invalidBookmark = ErrorCode(
        "Neo.ClientError.Transaction.InvalidBookmark", httpStatus: 400, legacyException: "BadInputException")
}

extension GraphError {
    package static let writeInReadMode = GraphError(
        .accessMode,
        "Writing in read access mode not allowed: this statement writes, and its session or transaction is for reading only"
    )
}
