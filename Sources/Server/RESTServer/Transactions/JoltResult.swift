internal import Database
internal import GraphModel
internal import JSON
internal import QueryEngine
internal import Storage

/// Writes the result of one statement in Jolt: a line with the header, one for each row, and one with the summary.
struct JoltResult: EncodedResult {
    private let format: JoltFormat
    private let includesStatistics: Bool
    private let byteCountMaximum: Int
    private(set) var json: JSONWriter = JSONWriter(.compact)
    private(set) var notifications: [QueryNotification] = []
    private var query: PreparedQuery?

    init(_ format: JoltFormat, includesStatistics: Bool, byteCountMaximum: Int) {
        self.format = format
        self.includesStatistics = includesStatistics
        self.byteCountMaximum = byteCountMaximum
    }

    mutating func prepare(for query: PreparedQuery) { self.query = query }

    mutating func begin(columns: [String], in transaction: Transaction) {
        json.meter = MemoryMeter(.results, in: transaction.memory)
        let fields = query?.returnedColumns ?? columns
        format.event("header", to: &json) { json in
            json.beginObject()
            json.field("fields", fields)
            json.endObject()
        }
    }

    mutating func rows(_ batch: ResultBatch, in transaction: Transaction) throws(GraphError) {
        if query?.isExplain == true { return }
        for row in 0..<batch.rowCount {
            format.event("data", to: &json) { [format] json in
                json.beginList()
                for column in 0..<batch.columnCount {
                    let value = batch.value(row: row, column: column)
                    if json.makeRoom(for: value.byteCount) { format.write(value, to: &json, transaction) }
                }
                json.endList()
            }
            try json.requireResult(atMost: byteCountMaximum)
        }
    }

    mutating func end(_ statistics: QueryStatistics, in transaction: Transaction) {
        notifications = query?.notifications(after: statistics, in: transaction) ?? []
        format.event("summary", to: &json) { [includesStatistics, query] json in
            json.beginObject()
            if includesStatistics { json.statistics(statistics, changesSystem: query?.changesSystem) }
            if let plan = statistics.plan {
                json.key("plan")
                json.plainValue(plan.valueWithRoot)
            }
            json.endObject()
        }
    }
}
