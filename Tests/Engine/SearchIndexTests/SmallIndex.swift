import GraphModel
import SearchIndex

/// A full-text index in memory, with the fields `a` and `b`. Its documents count from 0.
struct SmallIndex {
    /// Lets a search go on so many times.
    private final class Allowance: Interruptible {
        private var count: Int

        init(_ count: Int) { self.count = count }

        func check() throws(GraphError) {
            count -= 1
            if count < 0 { throw SmallIndex.interruption }
        }
    }

    static let interruption = GraphError(.unavailable, "interrupted")

    private let analyzer: TextAnalyzer
    private let stack: SegmentStack

    init(_ name: String, version: AnalyzerVersion = .newest, documents: [[String]]) throws {
        var options = try FullTextOptions()
        options.analyzer = name
        options.analyzerVersion = version
        analyzer = try TextAnalyzer(options)
        let builder = try SegmentBuilder(.fullText(options), fieldCount: 2)
        for (id, texts) in documents.enumerated() {
            _ = builder.add(UInt64(id), (texts.map(Value.string) + [.null]).prefix(2).map(\.self))
        }
        stack = SegmentStack([builder.finish()])
    }

    /// The scores by document.
    func find(_ query: String, checkCount: Int = .max) throws(GraphError) -> [Int: Float] {
        let search = try TextSearch(
            query, on: stack, fields: ["a", "b"], analyzer: analyzer, interruptible: Allowance(checkCount))
        let hits = try search.run(limit: 10_000, check: {})
        return Dictionary(uniqueKeysWithValues: hits.map { (Int($0.id), $0.score) })
    }
}
