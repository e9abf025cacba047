/// Counts the rows that an import left out, grouped by what was wrong with them.
package struct BadRowTally: Sendable {
    private struct Kind: Sendable {
        /// The reason without the parts that differ from row to row.
        let pattern: String
        let first: BulkImporter.BadRow
        var rowCount: Int
    }
    /// The groups, in the order in which they first occurred.
    private var kinds: [Kind] = []
    package private(set) var rowCount = 0

    /// Reasons of further kinds are counted in `rowCount` only.
    private static let kindCountMaximum = 20

    package init() {}

    package mutating func add(_ row: BulkImporter.BadRow, rowCount: Int = 1) {
        self.rowCount += rowCount
        let pattern = Self.pattern(row.reason)
        if let index = kinds.firstIndex(where: { $0.pattern == pattern }) {
            kinds[index].rowCount += rowCount
        } else if kinds.count < Self.kindCountMaximum {
            kinds.append(Kind(pattern: pattern, first: row, rowCount: rowCount))
        }
    }

    /// The first three kinds of reasons. For each the first row that had it, and the number of rows.
    package var summary: String {
        kinds.prefix(3).map { kind in
            kind.rowCount == 1 ? "\(kind.first)" : "\(kind.rowCount) rows as \(kind.first)"
        }.joined(separator: "; ")
    }

    /// A message when more than a given share of the rows is bad; nil otherwise, and with fewer than ten rows.
    package func problem(among total: Int, shareMaximum: Double) -> String? {
        guard total >= 10, Double(rowCount) > Double(total) * shareMaximum else { return nil }
        return "\(rowCount) of \(total) rows could not be taken: \(summary)"
    }

    /// The same message, and another one when no row at all could be taken, however few there were.
    package func failure(among total: Int, shareMaximum: Double) -> String? {
        if total > 0, rowCount >= total { return "no row could be taken: \(summary)" }
        return problem(among: total, shareMaximum: shareMaximum)
    }

    /// Makes one pattern of similar reasons. It drops digits, and quoted text except names of columns: `column "age":
    /// "x" is no integer` becomes `column "age":  is no integer`.
    private static func pattern(_ reason: String) -> String {
        var pattern = ""
        var isQuoted = false
        for (index, part) in reason.split(separator: "\"", omittingEmptySubsequences: false).enumerated() {
            isQuoted = index % 2 == 1
            if !isQuoted {
                pattern += part.filter { !$0.isNumber }
            } else if pattern.hasSuffix("column ") {
                pattern += part
            }
        }
        return pattern
    }
}
