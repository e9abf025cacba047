/// The optimal string alignment distance: Levenshtein's, with the exchange of two neighbours as one edit.
struct EditDistance {
    private let wanted: [Unicode.Scalar]
    private let limit: Int
    /// The last three rows of the table.
    private var cells: [Int]

    init(from string: String, atMost limit: Int) {
        (wanted, self.limit) = (Array(string.unicodeScalars), limit)
        cells = [Int](repeating: 0, count: 3 * (wanted.count + 1))
    }

    /// 1 less the edits per character of the shorter string; nil beyond the limit.
    mutating func similarity(_ other: String) -> Float? {
        let (count, width) = (other.unicodeScalars.count, wanted.count + 1)
        guard abs(count - wanted.count) <= limit else { return nil }
        var (row, above, twoAbove) = (0, width, 2 * width)
        var previous: Unicode.Scalar?
        for column in 0..<width { cells[column] = column }
        for scalar in other.unicodeScalars {
            (row, above, twoAbove) = (twoAbove, row, above)
            cells[row] = cells[above] + 1
            var least = cells[row]
            for column in wanted.indices {
                var edits = min(
                    cells[above + column] + (scalar == wanted[column] ? 0 : 1), cells[above + column + 1] + 1,
                    cells[row + column] + 1)
                if column > 0, scalar == wanted[column - 1], previous == wanted[column] {
                    edits = min(edits, cells[twoAbove + column - 1] + 1)
                }
                (cells[row + column + 1], least) = (edits, min(least, edits))
            }
            if least > limit { return nil }
            previous = scalar
        }
        let edits = cells[row + wanted.count]
        return edits > limit ? nil : max(0, 1 - Float(edits) / Float(max(1, min(count, wanted.count))))
    }
}
