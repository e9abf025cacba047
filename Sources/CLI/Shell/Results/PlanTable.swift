internal import GraphModel

/// The plan of EXPLAIN or PROFILE as a table, in the order in which rows pass the operators. Inner plans are indented.
struct PlanTable {
    private let isMeasured: Bool
    private var rows: [[String]] = []

    /// The columns from this one on have numbers.
    private static let firstFigureColumn = 2

    /// nil for the summary of a statement without a plan.
    init?(_ summary: Value) {
        isMeasured = !summary[field: "profile"].isNull
        let plan = summary[field: isMeasured ? "profile" : "plan"]
        if plan.isNull { return nil }
        add(plan, indent: "")
    }

    func print(to console: Console, _ options: ShellOptions) {
        let titles = ["Operator", "Details", "Estimated"] + (isMeasured ? ["Rows", "DbHits", "ms"] : [])
        let widths = titles.indices.map { column in ([titles] + rows).map { $0[column].count }.max() ?? 0 }
        func aligned(_ cells: [String]) -> [String] {
            cells.enumerated().map { column, cell in
                let isFigure = column >= Self.firstFigureColumn
                return isFigure ? String(repeating: " ", count: widths[column] - cell.count) + cell : cell
            }
        }
        var table = Table(aligned(titles), console, options)
        for row in rows { table.add(aligned(row)) }
        table.end()
    }

    /// Bolt nests the operators: the first child gives the rows, and the others are inner plans.
    private mutating func add(_ step: Value, indent: String) {
        let children = step[field: "children"].elements
        if let input = children.first { add(input, indent: indent) }
        let facts = step[field: "args"]
        var row = [indent + step[field: "operatorType"].string, facts[field: "Details"].bare]
        row.append(Self.wholeText(facts[field: "EstimatedRows"]))
        if isMeasured {
            row += [facts[field: "Rows"].bare, facts[field: "DbHits"].bare]
            row.append(Self.millisecondsText(facts[field: "Time"]))
        }
        rows.append(row)
        for inner in children.dropFirst() { add(inner, indent: indent + "  ") }
    }

    private static func wholeText(_ estimate: Value) -> String {
        estimate.asDouble.flatMap { Int64(exactly: $0.rounded(.up)) }.map { String($0) } ?? ""
    }

    /// With two digits after the point.
    private static func millisecondsText(_ time: Value) -> String {
        guard case .integer(let nanoseconds) = time, nanoseconds >= 0 else { return "" }
        let nanosecondsPerHundredth: Int64 = 10_000
        let hundredths = nanoseconds / nanosecondsPerHundredth
        let fraction = hundredths % 100
        return "\(hundredths / 100).\(fraction < 10 ? "0" : "")\(fraction)"
    }
}
