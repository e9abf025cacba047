internal import CHeader
internal import GraphModel

/// Reads an Arrow stream that the caller owns, row by row.
struct ArrowTable {
    /// It is valid until the next one comes.
    struct Row {
        fileprivate let table: ArrowTable
        fileprivate let batch: ArrowColumn
        fileprivate var index: Int = 0
        /// In the whole table, from 0.
        fileprivate(set) var number: Int

        func datum(_ column: Int) throws(GraphError) -> Datum {
            do throws(GraphError) { return try batch.datum(index, field: column) } catch {
                throw located(error, column)
            }
        }

        /// The value as a property holds it, or null.
        func property(_ column: Int) throws(GraphError) -> Value {
            let datum = try datum(column)
            let value: Value
            do throws(GraphError) { value = try datum.value() } catch { throw located(error, column) }
            if value.isNull { return value }
            if let stored = value.asProperty { return stored }
            let reason =
                if case .list = value {
                    "a list in a property has elements of one kind, and no null, list or map"
                } else {
                    "no property can hold a map: give each of its fields a column"
                }
            throw located(GraphError(.typeError, reason), column)
        }

        func key(_ column: Int) throws(GraphError) -> Value {
            let key = try property(column)
            if key.isNull { throw located(GraphError(.argumentError, "a key cannot be null"), column) }
            // It would not even find its own node.
            if case .float(let number) = key, number.isNaN {
                throw located(GraphError(.argumentError, "a key cannot be NaN"), column)
            }
            return key
        }

        func located(_ error: GraphError, _ column: Int) -> GraphError {
            error.inColumn(table.columns[column].name, row: number)
        }
    }

    private let stream: UnsafeMutablePointer<ArrowArrayStream>
    let columns: [ArrowField]

    /// Rows between two looks at the cancellation.
    private static let stepRowCount: Int = 1 << 14

    init(_ stream: UnsafeMutablePointer<ArrowArrayStream>?) throws(GraphError) {
        self.stream = try required(stream, "an Arrow stream")
        guard self.stream.pointee.release != nil, let getSchema = self.stream.pointee.get_schema else {
            throw GraphError(.argumentError, "the Arrow stream is released")
        }
        var schema = ArrowSchema()
        try Self.check(getSchema(self.stream, &schema), of: self.stream)
        defer { if let release = schema.release { release(&schema) } }
        columns = try ArrowField.columns(of: schema)
        try requireDistinct(columns.map(\.name), "a table has the column")
    }

    func column(named name: String) throws(GraphError) -> Int {
        if let column = columns.firstIndex(where: { codeUnitsEqual($0.name, name) }) { return column }
        let names = columns.map(\.name).joined(separator: ", ")
        throw GraphError(.argumentError, "there is no column \"\(name)\": the table has \(names)")
    }

    /// Throws `.argumentError` unless each column's name can be that of a property.
    func requireNames() throws(GraphError) {
        guard let nameless = columns.firstIndex(where: \.name.isEmpty) else { return }
        throw GraphError(.argumentError, "column \(nameless) has no name: give it one, or drop it")
    }

    /// Each as a map.
    func allRows() throws(GraphError) -> [Datum] {
        var rows: [Datum] = []
        try forEachRow(until: Cancellation()) { row throws(GraphError) in
            let entries = try columns.indices.map { column throws(GraphError) in
                (key: columns[column].name, value: try row.datum(column))
            }
            rows.append(.map(entries))
        }
        return rows
    }

    func forEachRow(until cancellation: Cancellation, _ body: (Row) throws(GraphError) -> Void) throws(GraphError) {
        let getNext = try required(stream.pointee.get_next, "get_next of an Arrow stream")
        var rowCount = 0
        while true {
            var array = ArrowArray()
            try Self.check(getNext(stream, &array), of: stream)
            guard let release = array.release else { return }
            defer { release(&array) }
            let batch = try ArrowColumn(array, ArrowField("", .structure(columns)))
            var row = Row(table: self, batch: batch, number: rowCount)
            while row.index < batch.length {
                if row.index % Self.stepRowCount == 0, cancellation.isRequested { throw .cancelled }
                try body(row)
                row.index += 1
                row.number += 1
            }
            rowCount = row.number
        }
    }

    private static func check(_ status: Int32, of stream: UnsafeMutablePointer<ArrowArrayStream>) throws(GraphError) {
        if status == 0 { return }
        let reason = stream.pointee.get_last_error?(stream).map(String.init(cString:)) ?? "error \(status)"
        throw GraphError(.externalResource, "the table cannot be read: \(reason)")
    }
}
