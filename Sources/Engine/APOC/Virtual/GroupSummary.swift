internal import GraphModel
internal import ProcedureAPI

/// The aggregates over the members of a group, such as `sum_age` and `count_*`.
struct GroupSummary {
    enum Function: String, CaseIterable { case count, sum, min, max, avg, collect }

    struct Column {
        /// `*` counts the members.
        let key: String
        let function: Function

        /// Reads a map such as `{age: ['min', 'max'], `*`: 'count'}`.
        static func all(in map: Value, _ arguments: Arguments) throws(GraphError) -> [Column] {
            if map.isNull { return [] }
            guard case .map(let map) = map else { throw arguments.invalid("`aggregations` is a list of two maps") }
            var columns: [Column] = []
            for (key, names) in map.entries {
                for name in names.asList.map(\.scalarText) {
                    guard let function = Function(rawValue: name) else {
                        let known = Function.allCases.map(\.rawValue).joined(separator: ", ")
                        throw arguments.invalid("the aggregation '\(name.prefix(40))' is unknown: there are \(known)")
                    }
                    columns.append(Column(key: key, function: function))
                }
            }
            return columns
        }
    }

    private struct Cell {
        var count: Int = 0
        /// The sum, or the least or greatest value.
        var value: Value = .null
        var collected: [Value] = []
    }

    private let columns: [Column]
    private var cells: [Cell]

    init(_ columns: [Column], _ context: any ProcedureContext) throws(GraphError) {
        // With the entries of the tables that find the group.
        let groupByteCount = 256
        try context.hold(groupByteCount + columns.count * MemoryLayout<Cell>.stride)
        self.columns = columns
        cells = Array(repeating: Cell(), count: columns.count)
    }

    mutating func add(_ properties: MapValue, _ context: any ProcedureContext) throws(GraphError) {
        try context.step(1 + columns.count)
        for (index, column) in columns.enumerated() {
            guard let value = column.key == "*" ? .count(1) : properties[column.key] else { continue }
            let old = cells[index].value
            switch column.function {
            case .count: break
            case .collect:
                try context.hold(2 * ValueFootprint.element + value.byteCount)
                cells[index].collected.append(value)
            case .sum, .avg: cells[index].value = try Self.sum(old, value, of: column.key)
            case .min, .max:
                let isLess = Value.ascending(value, old)
                guard old.isNull || isLess == (column.function == .min) else { break }
                try context.hold(value.byteCount)
                if !old.isNull { context.release(old.byteCount) }
                cells[index].value = value
            }
            cells[index].count += 1
        }
    }

    /// Without the columns for which no member had a value.
    var entries: [MapEntry] {
        zip(columns, cells).filter { $1.count > 0 }.map { column, cell in
            let value: Value =
                switch column.function {
                case .count: .count(cell.count)
                case .collect: .list(cell.collected)
                case .avg: .float((cell.value.asDouble ?? 0) / Double(cell.count))
                case .sum, .min, .max: cell.value
                }
            return ("\(column.function.rawValue)_\(column.key)", value)
        }
    }

    /// An integer as long as all terms are integers, and it has room.
    private static func sum(_ old: Value, _ term: Value, of key: String) throws(GraphError) -> Value {
        guard let number = term.asDouble else {
            throw GraphError(
                .typeError, "`\(key.prefix(100))` has a value of type \(term.kindName): only numbers can be added")
        }
        guard let earlier = old.asDouble else { return term }
        if case .integer(let a) = old, case .integer(let b) = term, !a.addingReportingOverflow(b).overflow {
            return .integer(a + b)
        }
        return .float(earlier + number)
    }
}
