package import GraphModel

/// A regular expression in Lucene's syntax, which matches whole terms in linear time.
///
/// Beside the usual operators it has `a&b` (both), `~a` (all but), `@` (any text), `#` (nothing), `"text"` and `<1-12>` (a
/// number). `^` and `$` are ordinary characters.
package struct TermPattern {
    private var table: PatternTable
    private let start: PatternTable.Expression

    /// Throws `.argumentError`.
    package init(_ source: String) throws(GraphError) {
        var parser = TermPatternParser(source)
        start = try parser.parse()
        table = parser.table
    }

    /// Throws `.argumentError` when the automaton, which is built as far as terms need it, grows too large.
    package mutating func matches(_ term: String) throws(GraphError) -> Bool {
        var state = start
        for scalar in term.unicodeScalars {
            if state == PatternTable.nothing || state == PatternTable.anything { break }
            state = try table.derivative(of: state, by: scalar.value)
        }
        return table.matchesEmpty(state)
    }
}
