package import GraphModel
package import QueryEngine

/// What a client is told of a query beside its rows.
package struct ResultSummary: Sendable {
    package var kind = PreparedQuery.Kind.reads
    /// See `PreparedQuery.queryType`.
    package var queryType: String = "r"
    package var columns: [String] = []
    package var isExplained = false
    package var isProfiled = false
    package var hadRecords = false
    /// Whether it has changed a user or a role.
    package var hasSystemUpdates = false
    package var notifications: [QueryNotification] = []
    package var statistics = QueryStatistics()
    /// The last transaction that it has seen.
    package var snapshot = TransactionID.zero
    /// The transaction that it made.
    package var transactionID: TransactionID?

    var omitsResult: Bool { columns.isEmpty || isExplained }

    package init() {}

    package init(_ query: PreparedQuery) {
        kind = query.kind
        queryType = query.queryType
        notifications = query.notifications
        columns = query.returnedColumns
        isExplained = query.isExplain
        isProfiled = query.isProfile
    }
}
