internal import GraphModel

// What stands around the patterns of a MATCH: the match mode and hints.
extension Parser {
    mutating func matchPatterns() throws(GraphError) -> [PatternPart] {
        guard dialect == .cypher9 else { return try patterns() }
        let allowsRepeats = try matchMode()
        let parts = try list { parser throws(GraphError) in try parser.patternPart(allowsRepeats: allowsRepeats) }
        while isNext(.using) {
            let offset = current.start
            let (kind, variables) = try hint()
            let hint = Hint(kind: kind, variables: variables, text: text(from: offset), patternOffset: parts[0].offset)
            directives.append(Directive(kind: .hint(hint), offset: offset))
        }
        return parts
    }

    /// Returns whether a relationship may occur more than once in a match.
    private mutating func matchMode() throws(GraphError) -> Bool {
        guard isNext(.word, 1) else { return false }
        let isRepeatable = acceptWord("REPEATABLE")
        guard isRepeatable || acceptWord("DIFFERENT") else { return false }
        let noun = isRepeatable ? "ELEMENT" : "RELATIONSHIP"
        try expectWord(noun + "S", or: noun)
        if !isNext(.equal, 1) { _ = acceptWord("BINDINGS") }
        return isRepeatable
    }

    /// Whether what follows MATCH begins so many tokens ahead. No clause begins in one of these ways.
    func beginsPatterns(_ distance: Int) -> Bool {
        let namesPath = isName(distance) && !isNext(.match, distance) && isNext(.equal, distance + 1)
        let prefixes =
            ["REPEATABLE", "DIFFERENT", "ALL", "ANY", "SHORTEST", "SHORTESTPATH", "ALLSHORTESTPATHS"]
            + PathMode.allCases.map(\.keyword)
        return isNext(.openParenthesis, distance) || namesPath || prefixes.contains { isWord($0, distance) }
    }

    /// Parses USING and what follows it.
    private mutating func hint() throws(GraphError) -> (kind: Hint.Kind, variables: [String]) {
        try expect(.using)
        if accept(.join) {
            try expect(.on)
            return (.join, try list { parser throws(GraphError) in try parser.name("a variable") })
        }
        if accept(.scan) {
            let variable = try name("a variable")
            try expect(.colon)
            return (.scan(labelOrType: try symbolicName("a label or a type")), [variable])
        }
        _ = accept(.range) || accept(.text) || accept(.point) || acceptWord("BTREE")
        guard accept(.index) else { throw expected("INDEX, SCAN or JOIN") }
        if !isNext(.colon, 1) { try expectWord("SEEK") }
        let variable = try name("a variable")
        let (labelOrType, keys) = try oldTarget()
        return (.index(labelOrType: labelOrType, keys: keys), [variable])
    }
}
