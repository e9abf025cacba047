internal import GraphModel

/// The syntax tree of a regular expression.
indirect enum RegularExpressionNode {
    case empty
    /// An instruction that reads a character, asserts something, or refers to a group.
    case single(RegularExpression.Instruction)
    case sequence([RegularExpressionNode])
    case choice([RegularExpressionNode])
    /// A repetition: the least number of times, and the most; nil for no limit.
    case `repeat`(RegularExpressionNode, Int, Int?, isReluctant: Bool)
    /// A group that can be referred to. Numbers begin at 1.
    case group(Int, RegularExpressionNode)
    /// A look-ahead or look-behind. Numbers begin at 1; their order does not matter.
    case look(Int, RegularExpressionNode, isAhead: Bool, isNegated: Bool)
    /// `(?>…)`: only its first match counts.
    case atomic(RegularExpressionNode)
}

/// Turns the syntax tree of a regular expression into a program.
struct RegularExpressionLayout {
    private var program = RegularExpression.Program()
    /// The instructions that are being made: those of the program, or of a look-ahead or look-behind.
    private var instructions: [RegularExpression.Instruction] = []
    /// Whether these instructions will read the text backwards.
    private var isReversed = false
    /// Within an atomic group the order of matches decides the result.
    private var isAtomic = false
    /// The number of instructions in look-aheads and look-behinds that are complete.
    private var finishedCount = 0
    /// The groups that the expression refers to, with their numbers in the program.
    private let groups: [Int: Int]
    /// Look-aheads and look-behinds that are complete. One inside a repetition is made only once.
    private var looks: [Int: (index: Int, needsSearch: Bool)] = [:]
    private let fail: (String) -> GraphError
    private static let instructionCountMaximum = 20_000

    /// - Parameters:
    ///   - references: the numbers of the groups that the expression refers to, from 1.
    ///   - fail: makes an error with this message.
    init(references: Set<Int>, fail: @escaping (String) -> GraphError) {
        var groups: [Int: Int] = [:]
        for group in references.sorted() { groups[group] = groups.count }
        self.groups = groups
        self.fail = fail
    }

    mutating func layOut(_ node: RegularExpressionNode) throws(GraphError) -> RegularExpression.Program {
        try emit(node)
        // The limit always leaves room for this instruction.
        instructions.append(.match)
        program.instructions = instructions
        program.groupCount = groups.count
        if !groups.isEmpty { program.neededGroups = neededGroups() }
        return program
    }

    private mutating func append(_ instruction: RegularExpression.Instruction) throws(GraphError) {
        guard finishedCount + instructions.count < Self.instructionCountMaximum else { throw fail("too large") }
        instructions.append(instruction)
    }

    private mutating func emit(_ node: RegularExpressionNode) throws(GraphError) {
        switch node {
        case .empty: break
        case .single(.reference(let group, let rule)):
            // The parser has checked that the group exists.
            if let number = groups[group] { try append(.reference(number, rule)) }
        case .single(let instruction): try append(instruction)
        case .sequence(let parts):
            if isReversed {
                for part in parts.reversed() { try emit(part) }
            } else {
                for part in parts { try emit(part) }
            }
        case .choice(let branches): try emit(choice: branches)
        case .repeat(let inner, let minimum, let maximum, let isReluctant):
            try emit(inner, minimum, maximum, isReluctant)
        case .group(let group, let inner):
            guard let number = groups[group] else { return try emit(inner) }
            try append(.open(number))
            try emit(inner)
            try append(.close(number))
        case .look(let number, let inner, let isAhead, let isNegated):
            try emit(look: number, inner, isAhead, isNegated)
        case .atomic(let inner):
            let body = try layOut(look: inner, isReversed: false, isAtomic: true)
            try append(.atomic(program.searches.count))
            program.searches.append(.init(instructions: body, isAhead: true))
        }
    }

    private mutating func emit(choice branches: [RegularExpressionNode]) throws(GraphError) {
        var jumps: [Int] = []
        for (index, branch) in branches.enumerated() {
            if index == branches.count - 1 {
                try emit(branch)
                break
            }
            let split = instructions.count
            try append(.split(0, 0))
            try emit(branch)
            jumps.append(instructions.count)
            try append(.jump(0))
            instructions[split] = .split(split + 1, instructions.count)
        }
        for jump in jumps { instructions[jump] = .jump(instructions.count) }
    }

    private mutating func emit(
        _ inner: RegularExpressionNode, _ minimum: Int, _ maximum: Int?, _ isReluctant: Bool
    ) throws(GraphError) {
        func split(_ inside: Int, _ outside: Int) -> RegularExpression.Instruction {
            isReluctant ? .split(outside, inside) : .split(inside, outside)
        }
        var iterationEnds: [Int] = []
        defer { for end in iterationEnds { instructions[end] = .endIteration(exit: instructions.count) } }
        for _ in 0..<minimum {
            let before = instructions.count
            try emit(iteration: inner, &iterationEnds)
            if instructions.count == before { return }
        }
        guard let maximum else {
            let start = instructions.count
            try append(.split(0, 0))
            try emit(iteration: inner, &iterationEnds)
            try append(.jump(start))
            instructions[start] = split(start + 1, instructions.count)
            return
        }
        var starts: [Int] = []
        for _ in minimum..<maximum {
            starts.append(instructions.count)
            try append(.split(0, 0))
            try emit(iteration: inner, &iterationEnds)
        }
        for start in starts { instructions[start] = split(start + 1, instructions.count) }
    }

    private mutating func emit(iteration inner: RegularExpressionNode, _ ends: inout [Int]) throws(GraphError) {
        if case .single = inner { return try emit(inner) }
        guard isAtomic else { return try emit(inner) }
        try append(.beginIteration)
        try emit(inner)
        try append(.endIteration(exit: 0))
        ends.append(instructions.count - 1)
    }

    private mutating func emit(
        look number: Int, _ inner: RegularExpressionNode, _ isAhead: Bool, _ isNegated: Bool
    ) throws(GraphError) {
        let known: (index: Int, needsSearch: Bool)
        if let done = looks[number] {
            known = done
        } else {
            let needsSearch = hasGroups(inner)
            let look = RegularExpression.Look(
                instructions: try layOut(look: inner, isReversed: isAhead && !needsSearch), isAhead: isAhead)
            known = (needsSearch ? program.searches.count : program.looks.count, needsSearch)
            if needsSearch { program.searches.append(look) } else { program.looks.append(look) }
            looks[number] = known
        }
        try append(
            known.needsSearch
                ? .search(known.index, isNegated: isNegated) : .look(known.index, isNegated: isNegated))
    }

    private mutating func layOut(
        look inner: RegularExpressionNode, isReversed: Bool, isAtomic: Bool = false
    ) throws(GraphError) -> [RegularExpression.Instruction] {
        let (outer, wasReversed, wasAtomic) = (instructions, self.isReversed, self.isAtomic)
        defer { (instructions, self.isReversed, self.isAtomic) = (outer, wasReversed, wasAtomic) }
        finishedCount += outer.count
        instructions = []
        (self.isReversed, self.isAtomic) = (isReversed, isAtomic)
        try emit(inner)
        try append(.match)
        let result = instructions
        finishedCount += result.count - outer.count
        return result
    }

    /// Whether a part refers to groups, or has groups that are atomic or that the expression refers to.
    private func hasGroups(_ node: RegularExpressionNode) -> Bool {
        switch node {
        case .empty: false
        case .single(.reference(_, _)), .atomic: true
        case .single: false
        case .sequence(let parts), .choice(let parts): parts.contains { hasGroups($0) }
        case .repeat(let inner, _, _, _): hasGroups(inner)
        case .group(let group, let inner): groups[group] != nil || hasGroups(inner)
        case .look(_, let inner, _, _): hasGroups(inner)
        }
    }

    /// For each instruction the groups that it or a later one may refer to.
    private func neededGroups() -> [UInt64] {
        var result = [UInt64](repeating: 0, count: instructions.count)
        var hasChanged = true
        // Goes backwards, so that only loops need another round.
        while hasChanged {
            hasChanged = false
            for index in instructions.indices.reversed() {
                var needed: UInt64
                switch instructions[index] {
                case .match: needed = 0
                case .jump(let target): needed = result[target]
                case .split(let first, let second): needed = result[first] | result[second]
                case .reference(let group, _): needed = result[index + 1] | RegularExpression.bit(ofGroup: group)
                // A search may refer to any group.
                case .search, .atomic: needed = .max
                default: needed = result[index + 1]
                }
                needed |= result[index]
                if needed != result[index] {
                    result[index] = needed
                    hasChanged = true
                }
            }
        }
        return result
    }
}
