package import GraphModel

/// An analyzer by its name and version. One thread at a time may use it.
package struct TextAnalyzer {
    private let analysis: any Analysis

    package init(named name: String) throws(GraphError) {
        guard let analysis = Version1Analyzer(named: name) else {
            throw GraphError(
                .argumentError,
                "No such full-text analyzer: '\(name)'. db.index.fulltext.listAvailableAnalyzers() lists them")
        }
        self.analysis = analysis
    }

    /// Calls `body` with each term as UTF-8, and with its position. A stop word leaves a gap.
    package func forEachTerm(in string: String, position: inout Int, _ body: ([UInt8], Int) -> Void) {
        analysis.forEachTerm(in: string, position: &position, body)
    }

    /// For patterns and bounds, which are neither split nor stemmed.
    func normalized(_ string: String) -> String { analysis.normalized(string) }
}
