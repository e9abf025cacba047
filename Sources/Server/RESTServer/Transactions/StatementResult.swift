internal import Database
internal import GraphModel
internal import JSON
internal import QueryEngine
internal import Storage

/// Writes the result of one statement of the transactional endpoint: `{"columns": …, "data": …}`.
struct StatementResult: EncodedResult {
    private let input: StatementInput
    private let base: BaseURI
    private let layout: JSONWriter.Layout
    private let showsMetadata: Bool
    private let isOfNeo4j5: Bool
    private let byteCountMaximum: Int
    private(set) var json: JSONWriter
    private(set) var notifications: [QueryNotification] = []
    private var query: PreparedQuery?
    private var rowCount = 0

    /// - Parameters:
    ///   - showsMetadata: whether rows say which entities their values are of, as later versions do.
    ///   - isOfNeo4j5: whether it also has the fields of that version.
    ///   - byteCountMaximum: longest result.
    init(
        _ input: StatementInput, base: BaseURI, layout: JSONWriter.Layout, showsMetadata: Bool, isOfNeo4j5: Bool,
        byteCountMaximum: Int
    ) {
        self.input = input
        self.base = base
        self.layout = layout
        self.isOfNeo4j5 = isOfNeo4j5
        self.showsMetadata = showsMetadata
        self.byteCountMaximum = byteCountMaximum
        json = JSONWriter(layout)
    }

    mutating func prepare(for query: PreparedQuery) { self.query = query }

    /// Neo4j's EXPLAIN has the columns of the statement, and no row with the plan's text.
    private var omitsPlanRow: Bool { isOfNeo4j5 && query.map { $0.isExplain && $0.answersAsNeo4j } == true }

    mutating func begin(columns: [String], in transaction: Transaction) {
        json.meter = MemoryMeter(.results, in: transaction.memory)
        json.beginObject()
        json.field("columns", omitsPlanRow ? query?.returnedColumns ?? [] : columns)
        json.key("data")
        json.beginList()
    }

    mutating func rows(_ batch: ResultBatch, in transaction: Transaction) throws(GraphError) {
        if omitsPlanRow { return }
        var writer = RepresentationWriter(continuing: json, base: base, transaction: transaction)
        writer.isOfNeo4j5 = isOfNeo4j5
        // The writer has the only reference to the buffer while it grows.
        json = JSONWriter(layout)
        var values: [Value] = []
        defer { rowCount += batch.rowCount }
        for row in 0..<min(batch.rowCount, max(0, input.rowCountMaximum - rowCount)) {
            values.removeAll(keepingCapacity: true)
            for column in 0..<batch.columnCount { values.append(batch.value(row: row, column: column)) }
            let byteCount = values.reduce(0) { addSaturating($0, $1.byteCount) }
            try writer.json.requireRoom(for: min(byteCount, 1 << 48) * input.contents.count)
            self.row(values, &writer)
            try writer.json.requireResult(atMost: byteCountMaximum)
        }
        json = writer.json
    }

    mutating func end(_ statistics: QueryStatistics, in transaction: Transaction) {
        json.endList()
        if input.includesStatistics {
            json.statistics(statistics, changesSystem: isOfNeo4j5 ? query?.changesSystem : nil)
        }
        if rowCount > input.rowCountMaximum { json.field("omittedRows", rowCount - input.rowCountMaximum) }
        notifications = query?.notifications(after: statistics, in: transaction) ?? []
        if input.includesNotifications { json.notifications(notifications) }
        if isOfNeo4j5, let plan = statistics.plan {
            json.key("plan")
            json.plainValue(plan.valueWithRoot)
        } else {
            statistics.writePlan(to: &json, layout, base, transaction)
        }
        json.endObject()
    }

    private func row(_ values: [Value], _ writer: inout RepresentationWriter) {
        writer.json.beginObject()
        for content in input.contents {
            switch content {
            case .row:
                writer.json.key("row")
                writer.json.beginList()
                for value in values { writer.plain(value) }
                writer.json.endList()
                guard showsMetadata else { continue }
                writer.json.key("meta")
                writer.json.beginList()
                for value in values { writer.metadata(of: value) }
                writer.json.endList()
            case .graph:
                writer.json.key("graph")
                writer.graph(values)
            case .rest:
                writer.json.key("rest")
                writer.json.beginList()
                for value in values { writer.value(value) }
                writer.json.endList()
            }
        }
        writer.json.endObject()
    }
}

extension JSONWriter {
    /// Writes the field `stats`.
    ///
    /// - Parameter changesSystem: nil for the versions that have no field for it.
    mutating func statistics(_ statistics: QueryStatistics, changesSystem: Bool?) {
        key("stats")
        beginObject()
        field("contains_updates", statistics.containsUpdates)
        for (name, count) in [
            ("nodes_created", statistics.nodesCreated), ("nodes_deleted", statistics.nodesDeleted),
            ("properties_set", statistics.propertiesSet), ("relationships_created", statistics.relationshipsCreated),
            // As it was spelled.
            ("relationship_deleted", statistics.relationshipsDeleted), ("labels_added", statistics.labelsAdded),
            ("labels_removed", statistics.labelsRemoved), ("indexes_added", statistics.indexesAdded),
            ("indexes_removed", statistics.indexesRemoved), ("constraints_added", statistics.constraintsAdded),
            ("constraints_removed", statistics.constraintsRemoved),
        ] {
            field(name, count)
        }
        if let changesSystem {
            field("contains_system_updates", changesSystem)
            field("system_updates", changesSystem ? 1 : 0)
        }
        endObject()
    }
}
