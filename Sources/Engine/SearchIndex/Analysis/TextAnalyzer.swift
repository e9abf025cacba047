package import GraphModel

/// An analyzer by its name and version. One thread at a time may use it.
package struct TextAnalyzer {
    private let analysis: any Analysis
    package let version: AnalyzerVersion
    /// A longer text is analyzed in pieces, because the analysis holds five bytes or more for each character.
    package var pieceByteCount = 64 << 10

    /// Throws `.argumentError` when there is none.
    package init(named name: String, version: AnalyzerVersion = .newest) throws(GraphError) {
        let found: (any Analysis)? =
            switch version {
            case .one: Version1Analyzer(named: name)
            case .two: AnalysisPipeline(named: name)
            }
        guard let found else {
            let problem =
                Self.exists(name, in: version)
                ? "The full-text analyzer '\(name)' needs a stemmer that this system's libstemmer lacks: install Snowball 2.2 or later"
                : "No such full-text analyzer: '\(name)'. db.index.fulltext.listAvailableAnalyzers() lists them"
            throw GraphError(.argumentError, problem)
        }
        analysis = found
        self.version = version
    }

    /// That of an index.
    package init(_ options: FullTextOptions) throws(GraphError) {
        try self.init(named: options.analyzer, version: options.analyzerVersion)
    }

    package static func exists(_ name: String, in version: AnalyzerVersion) -> Bool {
        switch version {
        case .one: Version1Definition.all.contains { $0.name == name }
        case .two: AnalyzerDefinition.all.contains { $0.name == name }
        }
    }

    package var fingerprint: AnalyzerFingerprint { AnalyzerFingerprint(of: analysis) }

    /// Calls `body` with each term as UTF-8, and with its position. A stop word leaves a gap.
    package func forEachTerm(in string: String, position: inout Int, _ body: ([UInt8], Int) -> Void) {
        guard string.utf8.count > pieceByteCount, analysis.restartsAfterBlanks else {
            return analysis.forEachTerm(in: string, position: &position, body)
        }
        var rest = string.utf8[...]
        while !rest.isEmpty {
            let blank = rest.dropFirst(pieceByteCount).firstIndex {
                $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\n")
            }
            let end = blank.map(rest.index(after:)) ?? rest.endIndex
            analysis.forEachTerm(in: String(decoding: rest[..<end], as: UTF8.self), position: &position, body)
            rest = rest[end...]
        }
    }

    func hasTerms(in string: String) -> Bool {
        var position = 0
        var isFound = false
        forEachTerm(in: string, position: &position) { _, _ in isFound = true }
        return isFound
    }

    /// For patterns and bounds, which are neither split nor stemmed.
    package func normalized(_ string: String) -> String { analysis.normalized(string) }
}
