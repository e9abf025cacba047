/// The least number of insertions, deletions and replacements that turn one sequence into the other.
///
/// This is Wagner and Fischer's table, one row at a time: after round i, `row[j]` is the distance of the prefixes of lengths
/// i and j. No cell is less than the least of the row above, so the search ends at a row that is all beyond the limit.
///
/// - Parameter willCompute: gets the number of cells before each row, and throws to end the work.
/// - Returns: some number above `limit` if the distance is.
@inlinable
package func levenshteinDistance<Element: Equatable, Failure>(
    _ a: [Element], _ b: [Element], limit: Int = .max, willCompute: (_ cellCount: Int) throws(Failure) -> Void
) throws(Failure) -> Int {
    let lengthDifference = abs(a.count - b.count)
    if lengthDifference > limit { return lengthDifference }
    var row = Array(0...b.count)
    for (i, x) in a.enumerated() {
        try willCompute(row.count)
        var diagonal = row[0]
        row[0] = i + 1
        var least = row[0]
        for (j, y) in b.enumerated() {
            let above = row[j + 1]
            row[j + 1] = x == y ? diagonal : 1 + min(diagonal, above, row[j])
            diagonal = above
            least = min(least, row[j + 1])
        }
        if least > limit { return least }
    }
    return row[b.count]
}
