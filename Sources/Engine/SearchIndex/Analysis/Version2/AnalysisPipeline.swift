/// The characters of a token, which filters change in place.
typealias Word = [Unicode.Scalar]

/// Splits text into tokens.
protocol Tokenizer {
    /// Each token takes one position.
    mutating func forEachToken(in text: [Unicode.Scalar], _ body: (ArraySlice<Unicode.Scalar>) -> Void)
}

/// One step from a token to a term. It allocates nothing per token.
protocol TokenFilter {
    /// Returns false to drop the token, which leaves a gap in the positions.
    func apply(to word: inout Word) -> Bool
}

/// Carries out an ``AnalyzerDefinition``.
final class AnalysisPipeline: Analysis {
    private let definition: AnalyzerDefinition
    private var tokenizer: any Tokenizer
    private let filters: [any TokenFilter]
    private var text: [Unicode.Scalar] = []
    private var word = Word()
    private var term: [UInt8] = []

    /// nil when there is none of this name, or the system lacks its stemmer.
    init?(named name: String) {
        guard let known = AnalyzerDefinition.all.first(where: { $0.name == name }) else { return nil }
        definition = known
        tokenizer = known.tokenizer()
        filters = known.filters(known.stopList)
        if filters.contains(where: { ($0 as? SnowballFilter)?.isAvailable == false }) { return nil }
    }

    var usesSnowball: Bool { filters.contains { $0 is SnowballFilter } }
    var usesNormalForms: Bool { false }

    func forEachTerm(in string: String, position: inout Int, _ body: ([UInt8], Int) -> Void) {
        text.removeAll(keepingCapacity: true)
        text.append(contentsOf: string.unicodeScalars)
        tokenizer.forEachToken(in: text) { token in
            defer { position += 1 }
            word.removeAll(keepingCapacity: true)
            word.append(contentsOf: token)
            for filter in filters where !filter.apply(to: &word) { return }
            term.replace(withUTF8Of: word)
            body(term, position)
        }
    }

    func normalized(_ string: String) -> String {
        var whole = Word(string.unicodeScalars)
        for filter in definition.normalizers() { _ = filter.apply(to: &whole) }
        return String(String.UnicodeScalarView(whole))
    }
}

extension [UInt8] {
    /// Keeps the capacity.
    mutating func replace(withUTF8Of word: Word) {
        removeAll(keepingCapacity: true)
        for scalar in word {
            if scalar.isASCII { append(UInt8(scalar.value)) } else { append(contentsOf: scalar.utf8) }
        }
    }
}
