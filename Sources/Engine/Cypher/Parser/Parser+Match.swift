internal import GraphModel

// What stands around the patterns of a MATCH: the match mode and hints.
extension Parser {
    mutating func matchPatterns() throws(GraphError) -> [PatternPart] {
        guard dialect == .cypher9 else { return try patterns() }
        let allowsRepeats = try matchMode()
        var parts = try patterns()
        for index in parts.indices where allowsRepeats {
            guard parts[index].selector == nil, parts[index].relationships.allSatisfy({ $0.length == nil }) else {
                throw fail(
                    "REPEATABLE ELEMENTS takes patterns of a fixed length: write the relationships out",
                    at: parts[index].offset)
            }
            parts[index].allowsRepeats = true
        }
        while isNext(.using) {
            let offset = current.start
            directives.append(Directive(kind: try hint(), offset: offset))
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

    /// Parses USING and what follows it. Hints correct Neo4j's cost model, so no plan follows them.
    private mutating func hint() throws(GraphError) -> Directive.Kind {
        let offset = current.start
        try expect(.using)
        if accept(.join) {
            try expect(.on)
            _ = try list { parser throws(GraphError) in try parser.name("a variable") }
            return .hint(text(from: offset))
        }
        if accept(.scan) {
            _ = try name("a variable")
            try expect(.colon)
            _ = try symbolicName("a label or a type")
            return .hint(text(from: offset))
        }
        _ = accept(.range) || accept(.text) || accept(.point) || acceptWord("BTREE")
        guard accept(.index) else { throw expected("INDEX, SCAN or JOIN") }
        if !isNext(.colon, 1) { try expectWord("SEEK") }
        _ = try name("a variable")
        let (labelOrType, keys) = try oldTarget()
        return .indexHint(labelOrType: labelOrType, keys: keys)
    }
}
