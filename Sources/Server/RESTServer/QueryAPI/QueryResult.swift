internal import Database
internal import GraphModel
internal import JSON
internal import QueryEngine
internal import Storage

/// Writes the result of a statement of the Query API: `{"data": {"fields": …, "values": …}}`, or a line for each event.
///
/// In both forms its last object is that of the summary, to which ``body(of:ending:hasLines:)`` adds the fields of the transaction.
struct QueryResult: EncodedResult {
    private let format: QueryFormat
    private let hasLines: Bool
    private let includesCounters: Bool
    private let filter: NotificationFilter
    private let byteCountMaximum: Int
    private(set) var json = JSONWriter(.compact)
    private var query: PreparedQuery?

    /// They are in the summary.
    var notifications: [QueryNotification] { [] }

    private static let summaryOpening: [UInt8] = Array(#"{"$event":"Summary","_body":"#.utf8)

    init(
        _ format: QueryFormat, hasLines: Bool, includesCounters: Bool, _ filter: NotificationFilter,
        byteCountMaximum: Int
    ) {
        (self.format, self.includesCounters, self.byteCountMaximum) = (format, includesCounters, byteCountMaximum)
        self.hasLines = hasLines
        self.filter = filter
    }

    /// A whole response.
    ///
    /// - Parameters:
    ///   - result: nil for a request without a statement.
    ///   - ending: an object with at least one field.
    static func body(of result: [UInt8]?, ending: [UInt8], hasLines: Bool) -> [UInt8] {
        var bytes =
            result.map { Array($0.dropLast()) + ",".utf8 + ending.dropFirst() } ?? (hasLines ? summaryOpening : [])
            + ending
        if hasLines { bytes += "}\n".utf8 }
        return bytes
    }

    mutating func prepare(for query: PreparedQuery) { self.query = query }

    mutating func begin(columns: [String], in transaction: Transaction) {
        json.meter = MemoryMeter(.results, in: transaction.memory)
        if hasLines {
            json.beginEvent("Header")
        } else {
            json.beginObject()
            json.key("data")
        }
        json.beginObject()
        json.field("fields", query?.returnedColumns ?? columns)
        if hasLines {
            json.endObject()
            json.endEvent()
        } else {
            json.key("values")
            json.beginList()
        }
    }

    mutating func rows(_ batch: ResultBatch, in transaction: Transaction) throws(GraphError) {
        if query?.isExplain == true { return }
        for row in 0..<batch.rowCount {
            if hasLines { json.beginEvent("Record") }
            json.beginList()
            for column in 0..<batch.columnCount {
                let value = batch.value(row: row, column: column)
                try json.requireRoom(for: value.byteCount)
                format.write(value, to: &json, transaction)
            }
            json.endList()
            if hasLines { json.endEvent() }
            try json.requireResult(atMost: byteCountMaximum)
        }
    }

    mutating func end(_ statistics: QueryStatistics, in transaction: Transaction) {
        if hasLines {
            json.plain(Self.summaryOpening)
            json.beginObject()
        } else {
            json.endList()
            json.endObject()
        }
        if includesCounters {
            json.key("counters")
            json.beginObject()
            json.field("containsUpdates", statistics.containsUpdates)
            for (name, count) in statistics.counts { json.field(name, count) }
            json.field("containsSystemUpdates", query?.changesSystem == true)
            json.field("systemUpdates", query?.changesSystem == true ? 1 : 0)
            json.endObject()
        }
        json.notifications(query?.notifications(after: statistics, in: transaction).filter(filter.admits) ?? [])
        if let plan = statistics.plan {
            json.key(query?.isExplain == true ? "queryPlan" : "profiledQueryPlan")
            json.plainValue(plan.valueAsRoot)
        }
        json.field("queryType", query?.queryType ?? "r")
        json.endObject()
    }
}

extension JSONWriter {
    /// Begins a line of the Query API. Its body comes next.
    mutating func beginEvent(_ name: String) {
        beginObject()
        field("$event", name)
        key("_body")
    }

    mutating func endEvent() {
        endObject()
        endLine()
    }
}
