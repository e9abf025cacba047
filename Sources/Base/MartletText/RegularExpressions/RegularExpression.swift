package import GraphModel

/// A regular expression in Java's notation.
///
/// To match a whole string, it runs as a set of states over the text, and the time is proportional to the
/// length of the text times that of the pattern. No pattern can run away. Look-aheads and look-behinds are tested
/// beforehand for all places of the text at once. Only back-references and atomic groups need backtracking, which has
/// limits (``GroupSearch``).
package final class RegularExpression {
    enum Instruction {
        case scalar(UInt32)
        case any(includingNewlines: Bool)
        case set(CharacterSet)
        /// Goes on at both targets. The first one is preferred, which decides what groups match.
        case split(Int, Int)
        case jump(Int)
        case assert(Assertion)
        /// Goes on if a look-ahead or look-behind holds here. The number is its index in ``Program/looks``.
        case look(Int, isNegated: Bool)
        /// The same for one whose groups are referred to. The number is its index in ``Program/searches``.
        case search(Int, isNegated: Bool)
        /// Consumes the first match of an atomic group. The number is its index in ``Program/searches``.
        case atomic(Int)
        /// An iteration of a loop within an atomic group begins.
        case beginIteration
        /// Leaves the loop if the iteration has consumed nothing, as Java does.
        case endIteration(exit: Int)
        /// A group begins. Numbers count only groups that the expression refers to.
        case open(Int)
        /// A group ends.
        case close(Int)
        /// Reads the match of a group once more.
        case reference(Int, CaseRule)
        case match
    }
    enum Assertion {
        case start, end
        /// Of the characters before and behind, exactly one is in this set, the characters of words.
        case wordBoundary(CharacterSet)
        case noWordBoundary(CharacterSet)
        /// The beginning of a line. `isUnix`: only \n ends a line.
        case lineStart(isUnix: Bool)
        /// The end of a line. The last line needs no line end.
        case lineEnd(isUnix: Bool)
        /// The end of the text, or the place before its last line end.
        case lastLineEnd(isUnix: Bool)
        /// The next character is not in this set, or there is none.
        case notBefore(CharacterSet)
    }
    enum CaseRule { case exact, ignoringASCII, ignoring }

    struct Look {
        /// They end with the only `match`. Those of a look-ahead in `Program.looks` read the text backwards.
        let instructions: [Instruction]
        let isAhead: Bool
    }
    struct Program {
        var instructions: [Instruction] = []
        /// An inner one comes before the one around it.
        var looks: [Look] = []
        var searches: [Look] = []
        /// The number of groups that the expression refers to.
        var groupCount = 0
        /// For each instruction the groups that later ones may refer to, each with a bit. Empty when there are no such
        /// groups.
        var neededGroups: [UInt64] = []
    }

    private let pattern: String
    private let program: Program
    /// The numbers of the groups that have names, from 1.
    package let groupNumbers: [String: Int]
    private lazy var automaton = ASCIIAutomaton(program.instructions)
    /// The UTF-8 bytes with which each match begins, and others that it contains behind these. Either may be empty.
    package private(set) lazy var requiredTexts: (prefix: [UInt8], inner: [UInt8]) = Self.requiredTexts(
        of: program.instructions)

    /// - Parameter capturesAll: whether ``forEachMatch(in:_:_:)`` gives the groups.
    package init(_ pattern: String, capturesAll: Bool = false) throws(GraphError) {
        // Far more than the instructions of a program allow, but their number is known only once all is parsed.
        let byteCountMaximum = 256 << 10
        guard pattern.utf8.count <= byteCountMaximum else {
            throw GraphError(
                .syntaxError,
                "a regular expression has \(pattern.utf8.count) bytes, and \(byteCountMaximum) are the most: use a shorter one"
            )
        }
        self.pattern = pattern
        var parser = RegularExpressionParser(pattern)
        program = try parser.program(capturesAll: capturesAll)
        groupNumbers = parser.groupNames
    }

    /// The first and the longest other series of characters that no branch leads around.
    private static func requiredTexts(of instructions: [Instruction]) -> (prefix: [UInt8], inner: [UInt8]) {
        var series: [[UInt8]] = [[]]
        var farthestTarget = 0
        for (place, instruction) in instructions.enumerated() {
            switch instruction {
            case .scalar(let number) where place >= farthestTarget:
                guard let scalar = Unicode.Scalar(number) else { break }
                series[series.count - 1] += scalar.utf8
                continue
            case .assert(.start) where place == 0: continue
            case .split(let a, let b): farthestTarget = max(farthestTarget, a, b)
            case .jump(let target): farthestTarget = max(farthestTarget, target)
            default: break
            }
            series.append([])
        }
        return (series[0], series.dropFirst().max { $0.count < $1.count } ?? [])
    }

    /// Whether the whole text matches.
    ///
    /// - Throws: `.executionLimit` when the query must end, `.argumentError` when back-references take too many steps.
    package func matchesAll(of text: String, _ control: any Interruptible) throws(GraphError) -> Bool {
        let text = try prepare(text, control)
        if program.groupCount > 0 || !program.searches.isEmpty {
            var search = GroupSearch(program, text, control, pattern)
            return try search.matchesAll()
        }
        var machine = StateMachine(program.instructions)
        machine.begin(at: 0, in: text)
        for position in 0..<text.scalars.count {
            if machine.isStuck { return false }
            if position & 0xFFF == 0xFFF { try control.check() }
            machine.read(text.scalars[position], before: position + 1, in: text)
        }
        return machine.isMatched
    }

    /// Finds matches from left to right, as Java's `Matcher.find` does, by backtracking.
    ///
    /// - Parameter body: gets the range of the match and of each group, counted in code points.
    package func forEachMatch(
        in text: String, _ control: any Interruptible, _ body: (Range<Int>, [Range<Int>?]) throws(GraphError) -> Void
    ) throws(GraphError) {
        let text = try prepare(text, control)
        var (search, start) = (GroupSearch(program, text, control, pattern), 0)
        while start <= text.scalars.count {
            let match = try search.match(at: start)
            if let match { try body(start..<match.end, match.groups) }
            start = max(start + 1, match?.end ?? 0)
        }
    }

    private func prepare(_ text: String, _ control: any Interruptible) throws(GraphError) -> SearchedText {
        var text = SearchedText(text)
        for look in program.looks {
            let found = try places(of: look, text, control)
            text.places.append(found)
        }
        return text
    }

    /// Whether all of some UTF-8 bytes match. It is much faster from the first few texts on.
    package func matchesAll(of bytes: UnsafeRawBufferPointer, _ control: any Interruptible) throws(GraphError) -> Bool {
        if let matches = automaton?.matchesAll(of: bytes) { return matches }
        return try matchesAll(of: String(decoding: bytes, as: UTF8.self), control)
    }

    /// The places where a look-ahead or look-behind holds. The machine begins anew at each place, and knows there
    /// whether something matches up to it. For a look-ahead it goes from the end of the text to the start.
    private func places(
        of look: Look, _ text: SearchedText, _ control: any Interruptible
    ) throws(GraphError) -> PlaceSet {
        let count = text.scalars.count
        var result = PlaceSet(count: count + 1)
        var machine = StateMachine(look.instructions)
        for step in 0...count {
            if step & 0xFFF == 0xFFF { try control.check() }
            let position = look.isAhead ? count - step : step
            if step > 0 {
                machine.read(text.scalars[look.isAhead ? position : position - 1], before: position, in: text)
            }
            machine.begin(at: position, in: text)
            if machine.isMatched { result.insert(position) }
        }
        return result
    }
}

/// A text, and the places where look-aheads and look-behinds hold.
struct SearchedText {
    let scalars: [UInt32]
    /// The places where each one holds, by its number.
    var places: [PlaceSet] = []

    init(_ text: String) { scalars = text.unicodeScalars.map(\.value) }

    func holds(_ assertion: RegularExpression.Assertion, _ position: Int) -> Bool {
        switch assertion {
        case .start: return position == 0
        case .end: return position == scalars.count
        case .lineStart(let isUnix):
            // No line begins at the end of the text.
            if position == scalars.count { return false }
            if position == 0 { return true }
            let isInside = scalars[position] == 10 && scalars[position - 1] == 13 && !isUnix
            return endsLine(position - 1, isUnix) && !isInside
        case .lineEnd(let isUnix): return position == scalars.count || isLineEnd(position, isUnix)
        case .lastLineEnd(let isUnix):
            let rest = scalars.count - position
            return rest == 0 || rest == 1 && isLineEnd(position, isUnix)
                || rest == 2 && !isUnix && scalars[position] == 13 && scalars[position + 1] == 10
        case .wordBoundary(let word): return isOf(word, position - 1) != isOf(word, position)
        case .noWordBoundary(let word): return isOf(word, position - 1) == isOf(word, position)
        case .notBefore(let set): return position == scalars.count || !set.contains(scalars[position])
        }
    }

    private func endsLine(_ position: Int, _ isUnix: Bool) -> Bool {
        isUnix ? scalars[position] == 10 : CharacterSet.isLineEnd(scalars[position])
    }

    /// Whether a line ends before this character. None does between \r and \n.
    private func isLineEnd(_ position: Int, _ isUnix: Bool) -> Bool {
        endsLine(position, isUnix)
            && (isUnix || position == 0 || scalars[position] != 10 || scalars[position - 1] != 13)
    }

    private func isOf(_ set: CharacterSet, _ position: Int) -> Bool {
        scalars.indices.contains(position) && set.contains(scalars[position])
    }
}

/// A set of places in a text, with a bit for each.
struct PlaceSet {
    private var words: [UInt64]
    init(count: Int) { words = [UInt64](repeating: 0, count: (count + 63) / 64) }
    func contains(_ place: Int) -> Bool { words[place >> 6] >> UInt64(place & 63) & 1 == 1 }
    mutating func insert(_ place: Int) { words[place >> 6] |= 1 << UInt64(place & 63) }
}

/// Runs instructions without groups. It is in all possible states at once.
private struct StateMachine {
    private let instructions: [RegularExpression.Instruction]
    private var current: StateList
    private var following: StateList
    private var pending: [Int] = []

    init(_ instructions: [RegularExpression.Instruction]) {
        self.instructions = instructions
        current = StateList(instructions.count)
        following = StateList(instructions.count)
    }

    /// Whether no text can match any more.
    var isStuck: Bool { current.states.isEmpty }
    /// Whether the text read so far matches. `match` is the last instruction.
    var isMatched: Bool { current.contains(instructions.count - 1) }

    /// Begins a match at a place. Earlier ones go on beside it.
    mutating func begin(at position: Int, in text: SearchedText) {
        Self.add(0, to: &current, &pending, instructions, text, position)
    }

    /// Reads a character, and comes to the place `position`.
    mutating func read(_ scalar: UInt32, before position: Int, in text: SearchedText) {
        following.removeAll()
        for state in current.states where instructions[state].takes(scalar) {
            Self.add(state + 1, to: &following, &pending, instructions, text, position)
        }
        swap(&current, &following)
    }

    /// Adds a state, and all others that it leads to without reading a character.
    private static func add(
        _ state: Int, to list: inout StateList, _ pending: inout [Int],
        _ instructions: [RegularExpression.Instruction], _ text: SearchedText, _ position: Int
    ) {
        pending.append(state)
        while let state = pending.popLast() {
            guard list.insert(state) else { continue }
            switch instructions[state] {
            case .jump(let target): pending.append(target)
            case .split(let a, let b):
                pending.append(b)
                pending.append(a)
            case .assert(let assertion):
                if text.holds(assertion, position) { pending.append(state + 1) }
            case .look(let number, let isNegated):
                if text.places[number].contains(position) != isNegated { pending.append(state + 1) }
            case .scalar, .any, .set, .match: break
            // Only programs for searches have these.
            case .search, .atomic, .beginIteration, .endIteration, .open, .close, .reference: break
            }
        }
    }

    private struct StateList {
        private(set) var states: [Int] = []
        private var marks: [Bool]
        init(_ count: Int) { marks = [Bool](repeating: false, count: count) }
        func contains(_ state: Int) -> Bool { marks[state] }
        mutating func insert(_ state: Int) -> Bool {
            if marks[state] { return false }
            marks[state] = true
            states.append(state)
            return true
        }
        mutating func removeAll() {
            for state in states { marks[state] = false }
            states.removeAll(keepingCapacity: true)
        }
    }
}

extension RegularExpression.Instruction {
    /// Whether it reads this character.
    @inline(__always)
    func takes(_ scalar: UInt32) -> Bool {
        switch self {
        case .scalar(let wanted): wanted == scalar
        case .any(let includingNewlines): includingNewlines || !CharacterSet.isLineEnd(scalar)
        case .set(let set): set.contains(scalar)
        case .split, .jump, .assert, .look, .search, .atomic, .beginIteration, .endIteration, .open, .close, .reference,
            .match:
            false
        }
    }
}

/// The compiled patterns of one execution. A pattern that comes with every row is parsed only once.
package struct PatternCache {
    private var expressions: [Value: RegularExpression] = [:]
    private var last: (pattern: StringValue, expression: RegularExpression)?

    package init() {}

    package mutating func removeAll() { if last != nil { self = PatternCache() } }

    package mutating func expression(_ pattern: StringValue) throws(GraphError) -> RegularExpression {
        if let last, last.pattern === pattern { return last.expression }
        let key = Value.string(pattern)
        let expression: RegularExpression
        if let known = expressions[key] {
            expression = known
        } else {
            expression = try RegularExpression(pattern.text)
            if expressions.count >= 64 { expressions.removeAll() }
            expressions[key] = expression
        }
        last = (pattern, expression)
        return expression
    }
}
