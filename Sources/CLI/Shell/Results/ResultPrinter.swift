internal import BoltClient
internal import FileSystem
internal import GraphModel

/// Prints the result of one statement while it arrives.
final class ResultPrinter {
    private let format: ResultFormat
    private let console: Console
    private let options: ShellOptions
    private let start = monotonicNanoseconds()
    private var columns: [String] = []
    private var table: Table?
    private var rowCount = 0

    init(_ format: ResultFormat, _ console: Console, _ options: ShellOptions) {
        self.options = options
        self.format = format != .auto ? format : console.isTerminal ? .verbose : .plain
        self.console = console
    }

    func begin(_ columns: [String]) {
        self.columns = columns
        if columns.isEmpty { return }
        switch format {
        case .auto, .verbose: table = Table(columns, console, options)
        case .plain: console.print(columns.joined(separator: ", "))
        case .csv: printFields(columns)
        case .json: break
        }
    }

    func add(_ row: Row) {
        rowCount += 1
        let style = ValueText(
            row: row,
            isPlain: format == .plain || options.isCypherShell || console.isTerminal && !options.prefersCypher18)
        switch format {
        case .auto, .verbose: table?.add(row.values.map(style.text))
        case .plain: console.print(row.values.map(style.text).joined(separator: ", "))
        case .json: console.print(style.json(.map(MapValue(zip(columns, row.values).map { ($0, $1) }))))
        case .csv:
            printFields(
                row.values.map { value in
                    switch value {
                    case .null: nil
                    case .list, .map, .node, .relationship, .path: style.json(value)
                    default: value.bare
                    }
                })
        }
    }

    /// Null is an empty field, and the empty string a pair of quotes.
    private func printFields(_ fields: [String?]) {
        let texts = fields.map { field -> String in
            guard let field, field.isEmpty || field.utf8.contains(where: ",\"\r\n".utf8.contains) else {
                return field ?? ""
            }
            return "\"\(field.unicodeScalars.map { $0 == "\"" ? "\"\"" : String($0) }.joined())\""
        }
        console.print(texts.joined(separator: ","), isData: true)
    }

    func end(_ summary: Value) {
        defer {
            if format == .verbose || options.showsNotifications {
                for remark in summary[field: "notifications"].elements {
                    console.remark(remark[field: "description"].string)
                }
            }
        }
        if summary[field: "plan"].isNull { table?.end() }
        guard format == .verbose || format == .plain else { return }
        PlanTable(summary)?.print(to: console, options)
        guard format == .verbose else { return }
        if table != nil { console.print(rowCount == 1 ? "1 row" : "\(rowCount) rows") }
        for (name, count) in summary[field: "stats"].entries where count.integer > 0 {
            console.print(
                "\(name.prefix(1).uppercased())\(name.dropFirst().replacing("-", with: " ")): \(count.integer)")
        }
        console.print("\((monotonicNanoseconds() - start) / 1_000_000) ms")
    }
}
