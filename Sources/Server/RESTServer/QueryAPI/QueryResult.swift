internal import Database
internal import GraphModel
internal import JSON
internal import QueryEngine
internal import Storage

/// Writes the result of a statement of the Query API: `{"data": {"fields": …, "values": …}}`.
struct QueryResult: EncodedResult {
    private let format: QueryFormat
    private let includesCounters: Bool
    private let byteCountMaximum: Int
    private(set) var json = JSONWriter(.compact)
    private var query: PreparedQuery?

    init(_ format: QueryFormat, includesCounters: Bool, byteCountMaximum: Int) {
        (self.format, self.includesCounters, self.byteCountMaximum) = (format, includesCounters, byteCountMaximum)
    }

    mutating func prepare(for query: PreparedQuery) { self.query = query }

    mutating func begin(columns: [String], in transaction: Transaction) {
        json.meter = MemoryMeter(.results, in: transaction.memory)
        json.beginObject()
        json.key("data")
        json.beginObject()
        json.field("fields", query?.returnedColumns ?? columns)
        json.key("values")
        json.beginList()
    }

    mutating func rows(_ batch: ResultBatch, in transaction: Transaction) throws(GraphError) {
        if query?.isExplain == true { return }
        for row in 0..<batch.rowCount {
            json.beginList()
            for column in 0..<batch.columnCount {
                let value = batch.value(row: row, column: column)
                try json.requireRoom(for: value.byteCount)
                format.write(value, to: &json, transaction)
            }
            json.endList()
            try json.requireResult(atMost: byteCountMaximum)
        }
    }

    mutating func end(_ statistics: QueryStatistics, in transaction: Transaction) {
        json.endList()
        json.endObject()
        if includesCounters {
            json.key("counters")
            json.beginObject()
            json.field("containsUpdates", statistics.containsUpdates)
            for (name, count) in statistics.counts { json.field(name, count) }
            json.field("containsSystemUpdates", query?.changesSystem == true)
            json.field("systemUpdates", query?.changesSystem == true ? 1 : 0)
            json.endObject()
        }
        json.notifications(of: query, statistics, in: transaction)
        if let plan = statistics.plan {
            json.key(query?.isExplain == true ? "queryPlan" : "profiledQueryPlan")
            json.plainValue(plan.value)
        }
        json.endObject()
    }
}
