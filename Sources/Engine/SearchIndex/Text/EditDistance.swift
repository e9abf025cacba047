/// The optimal string alignment distance: Levenshtein's, with the exchange of two neighbours as one edit.
///
/// A cell of the table is at least its distance from the diagonal. So only a band of `limit` cells to each side is computed
/// (Ukkonen, 1985), with a cell beyond the limit at each edge, and the time is linear.
struct EditDistance {
    private let wanted: [Unicode.Scalar]
    private let limit: Int
    /// The last three rows of the table.
    private var cells: [Int]

    init(from string: String, atMost limit: Int) {
        wanted = Array(string.unicodeScalars)
        self.limit = limit
        cells = [Int](repeating: 0, count: 3 * (wanted.count + 1))
    }

    /// 1 less the edits per character of the shorter string; nil beyond the limit.
    mutating func similarity(_ other: String) -> Float? {
        let count = other.unicodeScalars.count
        guard abs(count - wanted.count) <= limit else { return nil }
        // Where the rows begin among the cells.
        var row = 0
        var above = wanted.count + 1
        var twoAbove = 2 * above
        var previous: Unicode.Scalar?
        for column in 0...min(wanted.count, limit + 1) { cells[column] = column }
        for (index, scalar) in other.unicodeScalars.enumerated() {
            (row, above, twoAbove) = (twoAbove, row, above)
            let band = max(0, index - limit)..<min(wanted.count, index + limit + 1)
            cells[row + band.lowerBound] = band.lowerBound == 0 ? index + 1 : limit + 1
            if band.upperBound < wanted.count { cells[row + band.upperBound + 1] = limit + 1 }
            var least = cells[row + band.lowerBound]
            for column in band {
                let replaced = cells[above + column] + (scalar == wanted[column] ? 0 : 1)
                var edits = min(replaced, cells[above + column + 1] + 1, cells[row + column] + 1)
                if column > 0, scalar == wanted[column - 1], previous == wanted[column] {
                    edits = min(edits, cells[twoAbove + column - 1] + 1)
                }
                cells[row + column + 1] = edits
                least = min(least, edits)
            }
            if least > limit { return nil }
            previous = scalar
        }
        let edits = cells[row + wanted.count]
        return edits > limit ? nil : max(0, 1 - Float(edits) / Float(max(1, min(count, wanted.count))))
    }
}
