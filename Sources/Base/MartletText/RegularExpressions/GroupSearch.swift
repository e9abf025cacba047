internal import GraphModel

/// Matches an expression with back-references or atomic groups, by backtracking with memoization.
///
/// How such an expression goes on depends on the text that its groups have matched, so its state alone does not decide
/// it. The search therefore tries one way after the other, the preferred one first. It never tries the same state at
/// the same place with the same groups twice. Even so there can be very many ways, so their number is limited.
struct GroupSearch {
    /// Where each group begins and ends; -1 for none.
    private struct Groups: Hashable {
        /// Three numbers for each group: where it began last, and the beginning and end of its match.
        var places: [Int32]

        init(count: Int) { places = [Int32](repeating: -1, count: 3 * count) }

        mutating func open(_ group: Int, _ position: Int) { places[3 * group] = Int32(truncatingIfNeeded: position) }

        mutating func close(_ group: Int, _ position: Int) {
            places[3 * group + 1] = places[3 * group]
            places[3 * group + 2] = Int32(truncatingIfNeeded: position)
        }

        /// The match of a group; nil while it has none.
        func range(_ group: Int) -> Range<Int>? {
            let (start, end) = (Int(places[3 * group + 1]), Int(places[3 * group + 2]))
            return start >= 0 && start <= end ? start..<end : nil
        }

        /// Forgets the groups that are not needed any more. So ways that differ only in them become the same.
        mutating func keep(_ needed: UInt64) {
            for group in 0..<places.count / 3 where needed & RegularExpression.bit(ofGroup: group) == 0 {
                if places[3 * group] < 0 && places[3 * group + 1] < 0 { continue }
                for index in 3 * group..<3 * group + 3 { places[index] = -1 }
            }
        }
    }

    private struct Way: Hashable {
        var state: Int
        var position: Int { didSet { if position != oldValue { emptyIterationCount = 0 } } }
        var groups: Groups
        /// How many of the innermost open iterations began at `position`.
        var emptyIterationCount = 0
    }

    private let program: RegularExpression.Program
    private let text: SearchedText
    private let control: any Interruptible
    private let pattern: String
    private var stepCount = 0
    private var wayCount = 0
    /// The number of steps: instructions carried out, and characters compared with those of a group.
    private static let stepCountMaximum = 10_000_000
    /// The number of ways that are remembered at a time. Each takes about 100 bytes.
    private static let wayCountMaximum = 400_000

    init(
        _ program: RegularExpression.Program, _ text: SearchedText, _ control: any Interruptible, _ pattern: String
    ) {
        self.program = program
        self.text = text
        self.control = control
        self.pattern = pattern
    }

    /// - Throws: `.executionLimit` when the query must end, `.argumentError` when a limit is reached.
    mutating func matchesAll() throws(GraphError) -> Bool {
        let groups = Groups(count: program.groupCount)
        return try find(program.instructions, program.neededGroups, from: 0, to: text.scalars.count, groups) != nil
    }

    /// The preferred match that begins at a place.
    mutating func match(at start: Int) throws(GraphError) -> (end: Int, groups: [Range<Int>?])? {
        try find(program.instructions, [], from: start, to: nil, Groups(count: program.groupCount)).map {
            ($0.position, (0..<program.groupCount).map($0.groups.range))
        }
    }

    /// Finds the first way that matches from `start`, up to `end` if that is given. Returns its end; nil when there
    /// is none.
    private mutating func find(
        _ instructions: [RegularExpression.Instruction], _ needed: [UInt64], from start: Int, to end: Int?,
        _ groups: Groups
    ) throws(GraphError) -> Way? {
        var known: Set<Way> = []
        defer { wayCount -= known.count }
        var pending = [Way(state: 0, position: start, groups: groups)]
        while var way = pending.popLast() {
            var goesOn = true
            while goesOn {
                try count(1)
                switch instructions[way.state] {
                case .scalar, .any, .set:
                    goesOn =
                        way.position < text.scalars.count
                        && instructions[way.state].takes(text.scalars[way.position])
                    way.position += 1
                    way.state += 1
                case .jump(let target): way.state = target
                case .split(let first, let second):
                    // Ways separate only here, and every loop passes a split.
                    if !needed.isEmpty { way.groups.keep(needed[way.state]) }
                    goesOn = known.insert(way).inserted
                    if !goesOn { break }
                    try countWay()
                    way.state = second
                    pending.append(way)
                    way.state = first
                case .assert(let assertion):
                    goesOn = text.holds(assertion, way.position)
                    way.state += 1
                case .look(let number, let isNegated):
                    goesOn = text.places[number].contains(way.position) != isNegated
                    way.state += 1
                case .search(let number, let isNegated):
                    let found = try look(program.searches[number], way.position, way.groups)
                    goesOn = (found != nil) != isNegated
                    if let found, !isNegated { way.groups = found.groups }
                    way.state += 1
                case .atomic(let number):
                    let found = try look(program.searches[number], way.position, way.groups)
                    goesOn = found != nil
                    if let found { (way.position, way.groups) = (found.position, found.groups) }
                    way.state += 1
                case .beginIteration:
                    way.emptyIterationCount += 1
                    way.state += 1
                case .endIteration(let exit):
                    way.state = way.emptyIterationCount > 0 ? exit : way.state + 1
                    way.emptyIterationCount = max(0, way.emptyIterationCount - 1)
                case .open(let group):
                    way.groups.open(group, way.position)
                    way.state += 1
                case .close(let group):
                    way.groups.close(group, way.position)
                    way.state += 1
                case .reference(let group, let rule):
                    goesOn = try passes(group, rule, &way)
                    way.state += 1
                case .match:
                    if end == nil || end == way.position { return way }
                    goesOn = false
                }
            }
        }
        return nil
    }

    /// Tests a look-ahead or look-behind at a place. A look-behind is tried from every earlier place, the nearest
    /// first.
    private mutating func look(
        _ look: RegularExpression.Look, _ position: Int, _ groups: Groups
    ) throws(GraphError) -> Way? {
        if look.isAhead { return try find(look.instructions, [], from: position, to: nil, groups) }
        for start in stride(from: position, through: 0, by: -1) {
            if let found = try find(look.instructions, [], from: start, to: position, groups) { return found }
        }
        return nil
    }

    /// Reads the match of a group once more. Returns false when the text differs, or the group has no match yet.
    private mutating func passes(
        _ group: Int, _ rule: RegularExpression.CaseRule, _ way: inout Way
    ) throws(GraphError) -> Bool {
        guard let held = way.groups.range(group), held.count <= text.scalars.count - way.position else { return false }
        try count(held.count)
        for offset in 0..<held.count {
            let (wanted, found) = (text.scalars[held.lowerBound + offset], text.scalars[way.position + offset])
            if wanted == found { continue }
            if case .exact = rule { return false }
            var isUnicode = false
            if case .ignoring = rule { isUnicode = true }
            guard CharacterSet.otherCases(wanted, unicode: isUnicode).contains(found) else { return false }
        }
        way.position += held.count
        return true
    }

    private mutating func count(_ steps: Int) throws(GraphError) {
        let before = stepCount
        stepCount += steps
        if before >> 14 != stepCount >> 14 { try control.check() }
        if stepCount > Self.stepCountMaximum { throw tooMuch }
    }

    private mutating func countWay() throws(GraphError) {
        wayCount += 1
        if wayCount > Self.wayCountMaximum { throw tooMuch }
    }

    private var tooMuch: GraphError {
        GraphError(
            .argumentError,
            "the regular expression \"\(pattern.prefix(100))\" has too many ways to match a string "
                + "of \(text.scalars.count) characters: let its groups match less, or avoid back-references and atomic groups"
        )
    }
}

extension RegularExpression {
    /// The bit for a group that the expression refers to. Groups from number 63 on share one.
    static func bit(ofGroup group: Int) -> UInt64 { 1 << UInt64(min(group, 63)) }
}
