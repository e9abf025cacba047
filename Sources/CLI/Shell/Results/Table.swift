/// Prints rows in a frame. The first rows decide the widths, so later ones need no memory. On a terminal, cells wrap.
struct Table {
    private let console: Console
    /// The head and the first rows.
    private var waiting: [[String]]
    private var waitingByteCount: Int = 0
    /// With large rows, fewer than `--sample-rows` decide the widths.
    private static let sampleByteCountMaximum: Int = 16 << 20
    private var widths: [Int] = []
    private let options: ShellOptions
    /// The columns, when they are too many for the terminal. A row then has a line for each.
    private var fields: [String]?

    init(_ columns: [String], _ console: Console, _ options: ShellOptions) {
        self.options = options
        self.console = console
        waiting = [columns.map(\.visible)]
    }

    mutating func add(_ cells: [String]) {
        guard !waiting.isEmpty else { return printRow(cells.map(\.visible)) }
        waiting.append(cells.map(\.visible))
        for cell in cells { waitingByteCount += MemoryLayout<String>.stride + cell.utf8.count }
        if waiting.count > options.sampleRowCount || waitingByteCount > Self.sampleByteCountMaximum { begin() }
    }

    mutating func end() {
        if !waiting.isEmpty { begin() }
        if fields == nil { printRule() }
    }

    private mutating func begin() {
        widths = waiting.reduce(waiting[0].map { _ in 1 }) { zip($0, $1).map { max($0, $1.width) } }
        if let available = console.width {
            // The widest columns give way.
            var limit = available
            while limit > 4, widths.reduce(1, { $0 + min($1, limit) + 3 }) > available { limit -= 1 }
            if limit < 16, widths.count > 2, waiting.count > 1 {
                let name = min(waiting[0].map(\.width).max() ?? 1, available / 2)
                (fields, widths) = (waiting[0], [name, max(4, min(widths.max() ?? 1, available - name - 7))])
            } else {
                widths = widths.map { min($0, limit) }
            }
        }
        printRule()
        if fields == nil {
            print(waiting[0])
            printRule()
        }
        for cells in waiting.dropFirst() { printRow(cells) }
        waiting = []
    }

    private func printRow(_ cells: [String]) {
        guard let fields else { return print(cells) }
        for (name, cell) in zip(fields, cells) { print([name, cell]) }
        printRule()
    }

    private func printRule() {
        console.print("+\(String(repeating: "-", count: max(0, widths.reduce(-1) { $0 + $1 + 3 })))+")
    }

    private func print(_ cells: [String]) {
        let overflows =
            console.isTerminal
            && zip(cells, widths).reduce(1) { $0 + max($1.0.width, $1.1) + 3 } > console.width ?? .max
        let wrapped = zip(cells, widths).map { cell, width in
            !overflows || cell.width <= width
                ? [cell]
                : options.wraps ? Self.lines(cell, width: width) : [Self.lines(cell, width: width - 1)[0] + "…"]
        }
        for line in 0..<(wrapped.map(\.count).max() ?? 0) {
            let texts = zip(wrapped, widths).map { lines, width in
                (line < lines.count ? lines[line] : "").padded(to: width)
            }
            console.print("| \(texts.joined(separator: " | ")) |")
        }
    }

    private static func lines(_ text: String, width: Int) -> [String] {
        var (lines, used) = ([""], 0)
        for character in text {
            if used > 0, used + character.width > width {
                lines.append("")
                used = 0
            }
            lines[lines.count - 1].append(character)
            used += character.width
        }
        return lines
    }
}

extension String {
    func padded(to columns: Int) -> String { self + String(repeating: " ", count: Swift.max(0, columns - width)) }
}
