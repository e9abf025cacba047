package import GraphModel
internal import Standby
internal import Storage

// After a disaster, the number of a lost transaction is given to another one. Its bookmark is known by its timeline.
extension Database {
    /// `.first` while there is no store.
    var timeline: Timeline { (try? pipeline.readableStore()).map { Timeline(of: $0.applied) } ?? .first }

    /// The bookmark of one transaction of this database.
    package func bookmark(after transactionID: TransactionID) -> String {
        bookmark(after: transactionID, carrying: Bookmark())
    }

    /// Returns once the transaction is readable. Throws `.invalidBookmark` if it never will be, and as any wait does.
    func waitUntilApplied(_ transactionID: TransactionID, of timeline: Timeline) async throws(GraphError) {
        try requireNotLost(transactionID, of: timeline)
        do throws(GraphError) { try await waitUntilApplied(transactionID) } catch {
            try requireNotLost(transactionID, of: timeline)
            throw error
        }
        try requireNotLost(transactionID, of: timeline)
        if self.timeline < timeline { throw .earlierHistory }
    }

    /// Once the log no longer has the transaction, it passes.
    func requireNotLost(_ transactionID: TransactionID, of timeline: Timeline) throws(GraphError) {
        guard let store = try? pipeline.readableStore(), case let applied = store.applied,
            timeline < Timeline(of: applied)
        else { return }
        // What follows the store's end is of the later timeline too.
        let there = transactionID > applied.transactionID ? applied : try store.position(of: transactionID)
        guard let there, timeline < Timeline(of: there) else { return }
        throw GraphError(
            .invalidBookmark,
            "\(transactionID) of the bookmark was lost when a standby took over \"\(name)\": check what it has written, and go on without the bookmark"
        )
    }
}

extension Database.RequestOptions {
    /// Waits for what a bookmark has of a database, instead of anything else.
    package mutating func wait(for brought: Bookmark, in database: DatabaseID) {
        bookmark = nil
        alsoWait(for: brought, in: database)
    }

    /// The same, unless it waits for a later transaction already.
    package mutating func alsoWait(for brought: Bookmark, in database: DatabaseID) {
        guard let mark = brought.mark(of: database), mark.transaction >= bookmark ?? .zero else { return }
        bookmark = mark.transaction
        bookmarkTimeline = mark.timeline
    }
}

extension GraphError {
    static let earlierHistory: GraphError = GraphError(
        .unavailable,
        "the bookmark is from a standby that was promoted, and this server has the history of before: ask the new primary"
    )
}
