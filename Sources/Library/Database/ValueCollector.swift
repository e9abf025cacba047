package import GraphModel
package import QueryEngine
package import Storage

/// Collects the values of all rows in one array, row after row.
package struct ValueCollector: ResultConsumer, Sendable {
    package private(set) var columns: [String] = []
    package private(set) var values: ContiguousArray<Value> = []
    package private(set) var rowCount = 0
    package private(set) var statistics = QueryStatistics()

    package init() {}

    package mutating func begin(columns: [String], in transaction: Transaction) { self.columns = columns }

    package mutating func rows(_ batch: ResultBatch, in transaction: Transaction) {
        batch.append(to: &values)
        rowCount += batch.rowCount
    }

    package mutating func end(_ statistics: QueryStatistics, in transaction: Transaction) {
        self.statistics = statistics
    }
}

extension Database {
    /// ``queryBlocking(_:_:)`` for all rows. Within this module the compiler knows the consumer, so no type has to be looked
    /// up at run time.
    @available(*, noasync, message: "blocks its thread: use the async query")
    package func collectBlocking(_ statement: Statement) throws(GraphError) -> ValueCollector {
        try queryBlocking(statement) { ValueCollector() }.consumer
    }
}
