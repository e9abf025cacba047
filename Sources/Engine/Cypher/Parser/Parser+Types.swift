internal import GraphModel

// Types, as type predicates and constraints write them.
extension Parser {
    func isDoubleColon(_ count: Int = 0) -> Bool {
        dialect == .cypher9 && isNext(.colon, count) && isNext(.colon, count + 1)
    }

    /// Parses `IS [NOT] :: type`, `IS [NOT] TYPED type` or `:: type`; nil when something else follows.
    mutating func typeTest() throws(GraphError) -> (type: CypherType, isNegated: Bool)? {
        let count = isNext(.is) ? (isNext(.not, 1) ? 2 : 1) : 0
        // `n IS Typed` tests a label.
        guard isDoubleColon(count) || count > 0 && isWord("TYPED", count) && typeName(count + 1) != nil else {
            return nil
        }
        position += count + (isDoubleColon(count) ? 2 : 1)
        return (try unionType(), count == 2)
    }

    mutating func typePredicate(_ value: Expression) throws(GraphError) -> Expression? {
        let offset = current.start
        guard let (type, isNegated) = try typeTest() else { return nil }
        let test = try bounded(
            Intrinsic.isTyped.call(value, Expression(.literal(type.literal), at: offset)), at: offset)
        return isNegated ? try bounded(.not(test), at: offset) : test
    }

    private mutating func unionType() throws(GraphError) -> CypherType {
        var type = try singleType()
        // In a comprehension the bar may begin the result, such as `date(x)`.
        while isNext(.bar), let name = typeName(1),
            ![.openParenthesis, .dot].contains(ahead(1 + name.words.count).kind)
                || name.words == ["VECTOR"] && isNext(.integer, 3)
        {
            position += 1
            let (offset, other) = (current.start, try singleType())
            guard other.isNullable == type.isNullable || other == .nothing || type == .nothing else {
                throw fail("the types of a union are either all NOT NULL, or none is", at: offset)
            }
            type = type.union(other)
        }
        return type
    }

    private mutating func singleType() throws(GraphError) -> CypherType {
        guard let (words, named) = typeName(0) else { throw expected("a type, such as INTEGER or LIST<STRING>") }
        position += words.count
        if words == ["VECTOR"], isNext(.less) || isNext(.openParenthesis) { return try suffixed(try vectorType()) }
        let isList = named == CypherType([.list, .null])
        guard isList || named == .any && isNext(.less) else { return try suffixed(named) }
        try expect(.less)
        let inner = try nested { parser throws(GraphError) in try parser.unionType() }
        try expect(.greater)
        return try suffixed(isList ? .list(of: inner) : inner)
    }

    /// Parses `<type>`, `(dimension)`, both, or `(dimension, type)` behind VECTOR.
    private mutating func vectorType() throws(GraphError) -> CypherType {
        var type: CoordinateType?
        if accept(.less) {
            type = try coordinateType()
            try expect(.greater)
        }
        guard accept(.openParenthesis) else { return .vector(of: type, dimension: nil) }
        let dimension = isNext(.integer) ? try Literals.integer(current, source, isNegated: false) : 0
        guard VectorOptions.dimensionCounts.contains(Int(dimension)) else {
            throw expected("a dimension from 1 to 4096")
        }
        position += 1
        if type == nil, accept(.comma) { type = try coordinateType() }
        try expect(.closeParenthesis)
        return .vector(of: type, dimension: dimension)
    }

    private mutating func coordinateType() throws(GraphError) -> CoordinateType {
        _ = acceptWord("SIGNED")
        guard let type = CoordinateType(name: text(current)) else {
            throw expected("a type such as FLOAT32 or INTEGER8")
        }
        position += 1
        if accept(.not) { try expect(.null) } else { _ = accept(.exclamation) }
        return type
    }

    /// Parses NOT NULL, `!` and LIST behind a type.
    private mutating func suffixed(_ type: CypherType) throws(GraphError) -> CypherType {
        let isNotNull = isNext(.not) && isNext(.null, 1)
        if isNotNull { position += 2 }
        let type = isNotNull || accept(.exclamation) ? type.notNull : type
        guard acceptWord("LIST") || acceptWord("ARRAY") else { return type }
        return try nested { parser throws(GraphError) in try parser.suffixed(.list(of: type)) }
    }

    private func typeName(_ count: Int) -> (words: [String], type: CypherType)? {
        // Before Cypher 25, `| uuid` is the result of a comprehension.
        if !isCypher25, isWord("UUID", count) { return nil }
        return Self.typeNames.first { name in name.words.indices.allSatisfy { isWord(name.words[$0], count + $0) } }
    }

    /// The longest first.
    private static let typeNames: [(words: [String], type: CypherType)] = {
        let synonyms: [CypherType.Kind: [String]] = [
            .boolean: ["BOOL"], .string: ["VARCHAR"], .integer: ["INT", "SIGNED INTEGER"], .list: ["ARRAY"],
            .map: ["ANY MAP"],
            .localTime: ["TIME WITHOUT TIME ZONE", "TIME WITHOUT TIMEZONE"],
            .zonedTime: ["TIME WITH TIME ZONE", "TIME WITH TIMEZONE"],
            .localDateTime: ["TIMESTAMP WITHOUT TIME ZONE", "TIMESTAMP WITHOUT TIMEZONE"],
            .zonedDateTime: ["TIMESTAMP WITH TIME ZONE", "TIMESTAMP WITH TIMEZONE"],
            .node: ["ANY NODE", "VERTEX", "ANY VERTEX"], .relationship: ["ANY RELATIONSHIP", "EDGE", "ANY EDGE"],
        ]
        var types: [String: CypherType] = [
            "NOTHING": .nothing, "ANY": .any, "ANY VALUE": .any, "PROPERTY VALUE": .propertyValue,
            "ANY PROPERTY VALUE": .propertyValue,
        ]
        for kind in CypherType.Kind.allCases where kind != .bytes {
            for name in [kind.name] + (synonyms[kind] ?? []) { types[name] = CypherType([kind, .null]) }
        }
        return types.sorted { $0.key.count > $1.key.count }.map {
            ($0.key.split(separator: " ").map(String.init), $0.value)
        }
    }()
}
