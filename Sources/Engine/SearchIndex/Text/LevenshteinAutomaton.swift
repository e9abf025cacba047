/// Accepts the terms that are at most two edits away from a word. An edit inserts, deletes or replaces a character, or
/// exchanges two neighbours: the optimal string alignment distance.
///
/// A state tells which prefixes of the word are within 0, 1 and 2 edits of the characters read so far, with a bit for each
/// (Wu and Manber, 1992). Such a prefix is at most two characters shorter or longer than what was read, so five bits suffice
/// (Ukkonen, 1985). Once no prefix is within the limit, none will be again.
struct LevenshteinAutomaton {
    /// A character as its UTF-8 bytes, the first in the highest bits. These sort as the terms of an index do.
    typealias Symbol = UInt32

    /// Bit `i` stands for the word's first `depth + i - reach` characters.
    fileprivate typealias Prefixes = UInt8

    struct State {
        /// The number of characters read.
        fileprivate(set) var depth: Int = 0
        fileprivate var exact: Prefixes = 0
        fileprivate var withinOne: Prefixes = 0
        fileprivate var withinTwo: Prefixes = 0
        /// Those that the next character reaches with one or two edits, if it completes an exchange with the last one.
        fileprivate var exchangingOne: Prefixes = 0
        fileprivate var exchangingTwo: Prefixes = 0
    }

    private static var reach: Int { 2 }
    private static var bandWidth: Int { 2 * reach + 1 }

    let wordLength: Int
    /// The word between fillers, so that the characters of the band at any depth begin at that depth.
    private let padded: [Symbol]
    private let limit: Int

    init(_ text: String, editCountMaximum: Int) {
        var word: [Symbol] = []
        Array(text.utf8).withUnsafeBufferPointer { bytes in
            var offset = 0
            while offset < bytes.count { word.append(Self.readSymbol(bytes, &offset)) }
        }
        wordLength = word.count
        padded = [Symbol](repeating: .max, count: Self.reach) + word + [Symbol](repeating: .max, count: Self.bandWidth)
        limit = editCountMaximum
    }

    var start: State {
        let existing = existingPrefixes(atDepth: 0)
        var state = State(exact: 1 << Self.reach)
        state.withinOne = (state.exact | state.exact << 1) & existing
        state.withinTwo = (state.withinOne | state.withinOne << 1) & existing
        return state
    }

    /// nil when no term that goes on with this character is accepted.
    func next(_ state: State, _ symbol: Symbol) -> State? {
        // The prefixes that end with this character.
        var matches: Prefixes = 0
        for bit in 0..<Self.bandWidth { matches |= (padded[state.depth + bit] == symbol ? 1 : 0) &<< Prefixes(bit) }
        let existing = existingPrefixes(atDepth: state.depth + 1)
        /// From the prefixes that had as many edits, those that had one less, and those that have one less now.
        func step(same: Prefixes, fewer: Prefixes, fewerNow: Prefixes, exchanging: Prefixes) -> Prefixes {
            let matched = same & matches
            let replacedOrInserted = fewer | fewer >> 1
            let deleted = fewerNow << 1
            let exchanged = exchanging & matches << 1
            return (matched | replacedOrInserted | deleted | exchanged) & existing
        }
        var next = State(depth: state.depth + 1, exact: state.exact & matches & existing)
        next.withinOne = step(
            same: state.withinOne, fewer: state.exact, fewerNow: next.exact, exchanging: state.exchangingOne)
        next.withinTwo = step(
            same: state.withinTwo, fewer: state.withinOne, fewerNow: next.withinOne, exchanging: state.exchangingTwo)
        next.exchangingOne = state.exact & matches >> 1
        next.exchangingTwo = state.withinOne & matches >> 1
        return withinLimit(next) == 0 ? nil : next
    }

    /// The edits between the word and a term that ends in this state; nil beyond the limit.
    func editCount(_ state: State) -> Int? {
        let wholeWord: Prefixes = 1 << (wordLength - state.depth + Self.reach)
        guard withinLimit(state) & wholeWord != 0 else { return nil }
        if state.exact & wholeWord != 0 { return 0 }
        return state.withinOne & wholeWord != 0 ? 1 : 2
    }

    /// The least character after a refused one that leads on. A state that refuses any character has no edit left, so only
    /// the word's own characters in the band can.
    func successor(of refused: Symbol, in state: State) -> Symbol? {
        var least = Symbol.max
        for place in state.depth..<state.depth + Self.bandWidth {
            let symbol = padded[place]
            if symbol > refused, symbol < least, next(state, symbol) != nil { least = symbol }
        }
        return least == .max ? nil : least
    }

    private func withinLimit(_ state: State) -> Prefixes {
        switch limit {
        case ...0: state.exact
        case 1: state.withinOne
        default: state.withinTwo
        }
    }

    /// Those that are no longer than the word.
    private func existingPrefixes(atDepth depth: Int) -> Prefixes {
        let count = max(0, min(Self.bandWidth, wordLength - depth + Self.reach + 1))
        return (1 &<< Prefixes(count)) - 1
    }

    /// Reads at least one byte, also where the bytes are not UTF-8.
    @inline(__always)
    static func readSymbol(_ bytes: UnsafeBufferPointer<UInt8>, _ offset: inout Int) -> Symbol {
        let byteCount = min(max(1, (~bytes[offset]).leadingZeroBitCount), 4, bytes.count - offset)
        var symbol: Symbol = 0
        for index in 0..<byteCount { symbol |= Symbol(bytes[offset + index]) << (24 - 8 * index) }
        offset += byteCount
        return symbol
    }

    static func append(_ symbol: Symbol, to bytes: inout [UInt8]) {
        var rest = symbol
        repeat {
            bytes.append(UInt8(rest >> 24))
            rest <<= 8
        } while rest != 0
    }
}
