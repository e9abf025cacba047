/// The characters of a token, which filters change in place.
typealias Word = [Unicode.Scalar]

/// Splits text into tokens.
protocol Tokenizer {
    /// See ``Analysis/restartsAfterBlanks``.
    var restartsAfterBlanks: Bool { get }
    /// Each token takes one position.
    mutating func forEachToken(in text: [Unicode.Scalar], _ body: (ArraySlice<Unicode.Scalar>) -> Void)
}

extension Tokenizer {
    var restartsAfterBlanks: Bool { true }
}

/// One step from a token to a term. It allocates nothing per token.
protocol TokenFilter {
    /// Returns false to drop the token, which leaves a gap in the positions.
    func apply(to word: inout Word) -> Bool
}

/// Carries out an ``AnalyzerDefinition``.
final class AnalysisPipeline: Analysis {
    /// Takes a token through the filters. As a struct it spares each step a check for exclusive access.
    private struct FilterChain {
        let filters: [any TokenFilter]
        private var word = Word()
        private(set) var term: [UInt8] = []

        init(_ filters: [any TokenFilter]) { self.filters = filters }

        /// Returns false when a filter drops the token.
        mutating func makeTerm(of token: ArraySlice<Unicode.Scalar>) -> Bool {
            word.removeAll(keepingCapacity: true)
            word.append(contentsOf: token)
            for index in filters.indices where !filters[index].apply(to: &word) { return false }
            term.replace(withUTF8Of: word)
            return true
        }
    }

    private let definition: AnalyzerDefinition
    private var tokenizer: any Tokenizer
    private var chain: FilterChain
    private var text: [Unicode.Scalar] = []

    /// nil when there is none of this name, or the system lacks its stemmer.
    init?(named name: String) {
        guard let known = AnalyzerDefinition.all.first(where: { $0.name == name }) else { return nil }
        definition = known
        tokenizer = known.tokenizer()
        chain = FilterChain(known.filters(known.stopList))
        if chain.filters.contains(where: { ($0 as? SnowballFilter)?.isAvailable == false }) { return nil }
    }

    var restartsAfterBlanks: Bool { tokenizer.restartsAfterBlanks }
    var usesSnowball: Bool { chain.filters.contains { $0 is SnowballFilter } }
    var usesNormalForms: Bool { false }

    func forEachTerm(in string: String, position: inout Int, _ body: ([UInt8], Int) -> Void) {
        text.replace(withScalarsOf: string)
        forEachTerm(through: &chain, position: &position, body)
    }

    func normalized(_ string: String) -> String {
        var whole = Word(string.unicodeScalars)
        for filter in definition.normalizers() { _ = filter.apply(to: &whole) }
        return String(String.UnicodeScalarView(whole))
    }

    private func forEachTerm(through chain: inout FilterChain, position: inout Int, _ body: ([UInt8], Int) -> Void) {
        tokenizer.forEachToken(in: text) { token in
            if chain.makeTerm(of: token) { body(chain.term, position) }
            position += 1
        }
    }
}

extension [Unicode.Scalar] {
    /// Keeps the capacity. Unlike `append(contentsOf:)` it does not count the characters first.
    fileprivate mutating func replace(withScalarsOf string: String) {
        removeAll(keepingCapacity: true)
        reserveCapacity(string.utf8.count)
        for scalar in string.unicodeScalars { append(scalar) }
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
