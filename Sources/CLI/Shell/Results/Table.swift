/// Prints rows in a frame. The first rows decide the widths, so later ones need no memory. On a terminal, cells wrap.
struct Table {
    private let console: Console
    /// The head and the first rows.
    private var waiting: [[String]]
    private var widths: [Int] = []
    private static let waitingCountMaximum = 1000

    init(_ columns: [String], _ console: Console) {
        self.console = console
        waiting = [columns.map(\.visible)]
    }

    mutating func add(_ cells: [String]) {
        guard !waiting.isEmpty else { return print(cells.map(\.visible)) }
        waiting.append(cells.map(\.visible))
        if waiting.count > Self.waitingCountMaximum { begin() }
    }

    mutating func end() {
        if !waiting.isEmpty { begin() }
        printRule()
    }

    private mutating func begin() {
        widths = waiting.reduce(waiting[0].map { _ in 1 }) { zip($0, $1).map { max($0, $1.width) } }
        if let available = console.width {
            // The widest columns give way.
            var limit = available
            while limit > 4, widths.reduce(1, { $0 + min($1, limit) + 3 }) > available { limit -= 1 }
            widths = widths.map { min($0, limit) }
        }
        printRule()
        print(waiting[0])
        printRule()
        for cells in waiting.dropFirst() { print(cells) }
        waiting = []
    }

    private func printRule() {
        console.print("+\(String(repeating: "-", count: max(0, widths.reduce(-1) { $0 + $1 + 3 })))+")
    }

    private func print(_ cells: [String]) {
        let overflows =
            console.isTerminal
            && zip(cells, widths).reduce(1) { $0 + max($1.0.width, $1.1) + 3 } > console.width ?? .max
        let wrapped = zip(cells, widths).map { overflows ? Self.lines($0, width: $1) : [$0] }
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
