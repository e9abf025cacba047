internal import Storage
internal import QueryEngine
internal import JSON
internal import Database
internal import GraphModel

/// Keeps the result of one statement as JSON.
protocol EncodedResult: ResultConsumer, Sendable {
    var json: JSONWriter { get }
    /// Those that stand beside all results of the request.
    var notifications: [QueryNotification] { get }
}

extension PreparedQuery {
    /// The remarks that still hold after a run, and those that it has added.
    func notifications(after statistics: QueryStatistics, in transaction: Transaction) -> [QueryNotification] {
        notifications.filter { $0.subject.holds(in: transaction) } + statistics.notifications
    }
}

extension JSONWriter {
    /// Called after each row of a result that is kept whole.
    mutating func requireResult(atMost byteCountMaximum: Int) throws(GraphError) {
        try requireRoom()
        if byteCount > byteCountMaximum {
            throw GraphError(
                .queryMemory,
                "the results of this request take more than \(byteCountMaximum) bytes: ask for fewer rows")
        }
    }

    /// Writes the field `notifications`, if there are any.
    mutating func notifications(_ all: [QueryNotification]) {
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
