internal import GraphModel

/// Finds the terms of a field that an automaton accepts, and skips most of the others.
///
/// The sorted terms are walked as if they were a trie:
///
/// 1. A term takes over the states of the prefix that it shares with the term before.
/// 2. It is read on, to its end or to a character that the automaton refuses.
/// 3. After a refusal, the walk jumps to the least character that is not refused after the same prefix, or else past that
///    prefix. Every term in between begins with the prefix and a refused character, so none is accepted.
struct SimilarTerms {
    private struct Prefix {
        let state: LevenshteinAutomaton.State
        let byteCount: Int
    }

    /// Sorts after every byte of UTF-8.
    private static let highestByte: UInt8 = 0xFF
    /// Beside one for each character that is compared or read.
    private static let stepsPerTerm: Int = 64

    private let automaton: LevenshteinAutomaton
    private let meter: WorkMeter
    /// Of the last term, from the empty one on.
    private var prefixes: [Prefix] = []
    /// Where the walk jumps to. One array serves all jumps.
    private var target: [UInt8] = []

    init(_ automaton: LevenshteinAutomaton, _ meter: WorkMeter) {
        self.automaton = automaton
        self.meter = meter
    }

    /// Hands over each term with its similarity: 1 less the edits per character of the shorter word, which may be negative.
    mutating func forEach(in part: TextPart, field: Int, _ body: (UnsafeBufferPointer<UInt8>, Float) -> Void)
        throws(GraphError)
    {
        let terms = part.terms(withPrefix: [UInt8(field)])
        // The first byte of a term is its field.
        prefixes = [Prefix(state: automaton.start, byteCount: 1)]
        var number = terms.lowerBound
        var previous = UnsafeBufferPointer<UInt8>(start: nil, count: 0)
        while number < terms.upperBound {
            let term = part.term(number)
            keepPrefixes(sharedBy: previous, term)
            previous = term
            let refused = readOn(term)
            try meter.count(steps: Self.stepsPerTerm + prefixes.count)
            let reached = prefixes[prefixes.count - 1]
            number += 1
            if let refused {
                aim(past: refused, after: reached, of: term)
                number = part.seek(term: target, in: number..<terms.upperBound)
            } else if let editCount = automaton.editCount(reached.state) {
                let shorterLength = max(1, min(reached.state.depth, automaton.wordLength))
                body(term, 1 - Float(editCount) / Float(shorterLength))
            }
        }
    }

    /// Step 1.
    private mutating func keepPrefixes(
        sharedBy previous: UnsafeBufferPointer<UInt8>, _ term: UnsafeBufferPointer<UInt8>
    ) {
        let end = min(previous.count, term.count)
        var byteCount = 1
        while byteCount < end, previous[byteCount] == term[byteCount] { byteCount += 1 }
        while prefixes[prefixes.count - 1].byteCount > byteCount { prefixes.removeLast() }
    }

    /// Step 2. Returns the refused character.
    private mutating func readOn(_ term: UnsafeBufferPointer<UInt8>) -> LevenshteinAutomaton.Symbol? {
        var prefix = prefixes[prefixes.count - 1]
        while prefix.byteCount < term.count {
            var end = prefix.byteCount
            let symbol = LevenshteinAutomaton.readSymbol(term, &end)
            guard let state = automaton.next(prefix.state, symbol) else { return symbol }
            prefix = Prefix(state: state, byteCount: end)
            prefixes.append(prefix)
        }
        return nil
    }

    /// Step 3.
    private mutating func aim(
        past refused: LevenshteinAutomaton.Symbol, after prefix: Prefix, of term: UnsafeBufferPointer<UInt8>
    ) {
        invariant(prefix.byteCount < term.count, "the refused character follows the prefix")
        target.removeAll(keepingCapacity: true)
        target.append(contentsOf: UnsafeBufferPointer(rebasing: term[..<prefix.byteCount]))
        if let successor = automaton.successor(of: refused, in: prefix.state) {
            LevenshteinAutomaton.append(successor, to: &target)
        } else {
            target.append(Self.highestByte)
        }
    }
}
