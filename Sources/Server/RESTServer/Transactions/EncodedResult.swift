internal import Storage
internal import QueryEngine
internal import JSON
internal import Database
internal import GraphModel

/// Keeps the result of one statement as JSON.
protocol EncodedResult: ResultConsumer, Sendable {
    var bytes: [UInt8] { get }
}

extension EncodedResult {
    static func reserve(_ byteCount: Int, of byteCountMaximum: Int, _ reservation: inout MemoryReservation?)
        throws(GraphError)
    {
        // The buffer grows by doubling, and is copied into the response.
        try reservation.resize(to: 3 * byteCount, for: .results)
        if byteCount > byteCountMaximum {
            throw GraphError(
                .queryMemory,
                "the results of this request take more than \(byteCountMaximum) bytes: ask for fewer rows")
        }
    }
}

extension JSONWriter {
    /// Writes the field `notifications`, if the query has any.
    mutating func notifications(of query: PreparedQuery?, _ statistics: QueryStatistics, in transaction: Transaction) {
        guard let query else { return }
        let all = query.notifications.filter { $0.subject.holds(in: transaction) } + statistics.notifications
        if all.isEmpty { return }
        key("notifications")
        beginList()
        for notification in all {
            let wording = QueryNotification.Wording(notification.subject)
            beginObject()
            field("code", wording.code)
            field("title", wording.title)
            field("description", wording.description)
            field("severity", wording.severity)
            field("category", wording.category)
            key("position")
            beginObject()
            field("offset", notification.offset)
            field("line", notification.position.line)
            field("column", notification.position.column)
            endObject()
            endObject()
        }
        endList()
    }
}
