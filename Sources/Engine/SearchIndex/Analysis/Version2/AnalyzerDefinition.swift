/// An analyzer of version 2: a tokenizer and a chain of filters that give the terms of Lucene's analyzer of that name.
///
/// Stored indexes depend on these definitions. Once released, one changes only under a new version.
package struct AnalyzerDefinition: Sendable {
    /// Neo4j's name.
    package let name: String
    package let summary: String
    var stopList = StopList.none
    var tokenizer: @Sendable () -> any Tokenizer = { StandardTokenizer() }
    /// What each token passes, in this order. The argument is the definition's own stop list.
    let filters: @Sendable (StopList) -> [any TokenFilter]
    /// What patterns and bounds pass instead, as one token.
    var normalizers: @Sendable () -> [any TokenFilter] = { [LowercaseFilter()] }

    package var stopWords: [String] { stopList.words }

    package static let all: [Self] = general + languages
}
