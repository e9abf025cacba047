internal import GraphModel

// Statements for indexes and constraints.
extension Parser {
    /// Parses a statement that creates or drops an index or constraint; nil when another statement begins here.
    mutating func schemaCommand() throws(GraphError) -> SchemaCommand? {
        guard dialect == .cypher9 || isNext(.create) || isNext(.drop) else { return nil }
        let offset = current.start
        var variant = SchemaVariant.plain
        switch (current.keyword, ahead(1).keyword) {
        case (.create, .index), (.create, .constraint): break
        case (.create, .range), (.create, .text), (.create, .point), (.create, .lookup), (.create, .fulltext),
            (.create, .vector):
            guard isNext(.index, 2) else { return nil }
            position += 1
            if !isNext(.lookup) { variant = try SchemaVariant(indexType: current.keyword.text.uppercased()) }
        // Neo4j 4's name for a range index.
        case (.create, _) where isWord("BTREE", 1) && isNext(.index, 2): position += 1
        case (.drop, .index), (.drop, .constraint): return try drop(offset)
        case (.drop, _): throw fail("expected INDEX or CONSTRAINT after DROP", at: ahead(1).start)
        default: return nil
        }
        let (isLookup, isIndex) = (isNext(.lookup), isNext(.index, 1))
        position += 2
        if isIndex, variant == .plain, accept(.on) {
            let (label, keys) = try oldTarget()
            return SchemaCommand(
                action: .create(name: nil, .index, on: .label(label), keys: keys, ifNotExists: false), offset: offset,
                hasLegacySyntax: true)
        }
        let isNamedFor = isNext(.for) && (isNext(.for, 1) || isNext(.if, 1))
        let hasName = isNamedFor || !(isNext(.for) || isNext(.on) || isNext(.if) && isNext(.not, 1))
        let isParameter = accept(.dollar)
        let name = hasName ? try symbolicName("a name") : nil
        let ifNotExists = accept(.if)
        if ifNotExists {
            try expect(.not)
            try expect(.exists)
        }
        let hasLegacySyntax = !isIndex && isNext(.on)
        let targets =
            variant.isSearch
            ? try searchTargets() : [isLookup ? try lookupTarget() : try target(hasLegacySyntax ? .on : .for).target]
        let (rule, keys) = isIndex ? (.index, isLookup ? [] : try indexKeys(variant)) : try requirement(&variant)
        guard variant == .plain || variant.isFullText || keys.count == 1 else {
            throw fail(
                "this kind of \(isIndex ? "index" : "constraint") takes one property, not \(keys.count)", at: offset)
        }
        let filterKeys = variant.isSearch && !variant.isFullText ? try filterKeys(beside: keys) : []
        var options: Expression?
        if acceptWord("OPTIONS") {
            guard isNext(.openBrace) || isNext(.dollar) else { throw expected("a map of options") }
            options = try primary()
        }
        if let options, !variant.isSearch { noteIgnored(options) }
        return SchemaCommand(
            action: .create(name: name, rule, on: targets[0], keys: keys + filterKeys, ifNotExists: ifNotExists),
            offset: offset,
            hasLegacySyntax: hasLegacySyntax, nameParameter: isParameter ? name : nil, variant: variant,
            otherTargets: targets.dropFirst().map(\.name), options: variant.isSearch ? options : nil)
    }

    /// The options of other indexes than those for search choose and tune Neo4j's providers.
    private mutating func noteIgnored(_ options: Expression) {
        guard case .map(let entries) = options.kind else {
            return directives.append(Directive(kind: .option(text(from: options.offset)), offset: options.offset))
        }
        for entry in entries {
            let isKnown = ["indexprovider", "indexconfig"].contains(entry.key.lowercased())
            let kind: Directive.Kind = isKnown ? .option(entry.key) : .unknownOption(entry.key)
            directives.append(Directive(kind: kind, offset: entry.value.offset))
        }
    }

    /// `FOR (n:A|B)` or `FOR ()-[r:A|B]-()`.
    private mutating func searchTargets() throws(GraphError) -> [SchemaCommand.Target] {
        try expect(.for)
        if isNext(.closeParenthesis, 1) {
            let part = try chain(nil, current.start)
            guard part.relationships.count == 1, !part.relationships[0].types.isEmpty else {
                throw fail("expected ()-[r:TYPE]-()", at: part.offset)
            }
            return part.relationships[0].types.map { .relationshipType($0) }
        }
        try expect(.openParenthesis)
        _ = try name("a variable")
        try expect(.colon)
        var labels: [SchemaCommand.Target] = []
        repeat { labels.append(.label(try symbolicName("a label"))) } while accept(.bar)
        try expect(.closeParenthesis)
        return labels
    }

    /// `FOR (n) ON EACH labels(n)` or `FOR ()-[r]-() ON EACH type(r)`.
    private mutating func lookupTarget() throws(GraphError) -> SchemaCommand.Target {
        try expect(.for)
        let isOfNodes = try chain(nil, current.start).relationships.isEmpty
        try expect(.on)
        _ = accept(.each)
        try expectWord(isOfNodes ? "LABELS" : "TYPE")
        try expect(.openParenthesis)
        _ = try name("a variable")
        try expect(.closeParenthesis)
        return isOfNodes ? .label("") : .relationshipType("")
    }

    /// `FOR (n:Label)` or `FOR ()-[r:TYPE]-()`.
    private mutating func target(_ keyword: Keyword) throws(GraphError) -> (
        target: SchemaCommand.Target, variable: String
    ) {
        try expect(keyword)
        let offset = current.start
        let part = try chain(nil, offset)
        if part.relationships.isEmpty, let variable = part.nodes[0].variable, part.nodes[0].labels.count == 1 {
            return (.label(part.nodes[0].labels[0]), variable)
        }
        if part.relationships.count == 1, let variable = part.relationships[0].variable,
            part.relationships[0].types.count == 1
        {
            return (.relationshipType(part.relationships[0].types[0]), variable)
        }
        throw fail("expected (n:Label) or ()-[r:TYPE]-()", at: offset)
    }

    private mutating func indexKeys(_ variant: SchemaVariant) throws(GraphError) -> [String] {
        try expect(.on)
        if variant.isFullText {
            try expect(.each)
            return try bracketedKeys()
        }
        return try keys()
    }

    /// `WITH [n.a, n.b]` of a vector index. A filter may use any property here, but Neo4j needs them in an export.
    private mutating func filterKeys(beside indexedKeys: [String]) throws(GraphError) -> [String] {
        guard accept(.with) else { return [] }
        var seen = Set(indexedKeys)
        return try bracketedKeys().filter { seen.insert($0).inserted }
    }

    private mutating func bracketedKeys() throws(GraphError) -> [String] {
        try expect(.openBracket)
        let keys = try list { parser throws(GraphError) in try parser.key() }
        try expect(.closeBracket)
        return keys
    }

    /// `(n.a, n.b)` or `n.a`.
    private mutating func keys() throws(GraphError) -> [String] {
        guard accept(.openParenthesis) else { return [try key()] }
        let keys = try list { parser throws(GraphError) in try parser.key() }
        try expect(.closeParenthesis)
        return keys
    }

    private mutating func key() throws(GraphError) -> String {
        let offset = current.start
        guard case .property(_, let key, _) = try postfix().kind else {
            throw fail("expected a property, like n.name", at: offset)
        }
        return key
    }

    /// `:Label(a, b)`, the older form.
    mutating func oldTarget() throws(GraphError) -> (String, [String]) {
        try expect(.colon)
        let label = try symbolicName("a label")
        try expect(.openParenthesis)
        let keys = try list { parser throws(GraphError) in try parser.symbolicName("a property key") }
        try expect(.closeParenthesis)
        return (label, keys)
    }

    /// `REQUIRE n.a IS UNIQUE`, `… IS NOT NULL`, `… IS NODE KEY`, or the older `ASSERT exists(n.a)`.
    private mutating func requirement(_ variant: inout SchemaVariant) throws(GraphError) -> (
        SchemaCommand.Rule, [String]
    ) {
        guard accept(.require) || accept(.assert) else { throw expected("REQUIRE") }
        if accept(.exists) {
            try expect(.openParenthesis)
            let key = try key()
            try expect(.closeParenthesis)
            return (.exists, [key])
        }
        let keys = try self.keys()
        let offset = current.start
        if let test = try typeTest() {
            guard !test.isNegated, let type = PropertyType(test.type) else {
                throw fail(
                    "a constraint takes property types such as STRING or LIST<FLOAT NOT NULL>, or a union of them",
                    at: offset)
            }
            variant = .propertyType(type)
            return (.exists, keys)
        }
        try expect(.is)
        if accept(.not) {
            try expect(.null)
            guard keys.count == 1 else { throw fail("IS NOT NULL is said of one property") }
            return (.exists, keys)
        }
        _ = accept(.node) || accept(.relationship) || accept(.rel)
        if accept(.unique) { return (.unique, keys) }
        guard accept(.key) else { throw expected("UNIQUE, NOT NULL or NODE KEY") }
        return (.key, keys)
    }

    private mutating func drop(_ offset: Int) throws(GraphError) -> SchemaCommand {
        position += 1
        let isConstraint = isNext(.constraint)
        position += 1
        if isNext(.on), !isConstraint {
            position += 1
            let (label, keys) = try oldTarget()
            return SchemaCommand(action: .dropRule(.index, on: .label(label), keys: keys), offset: offset)
        }
        if isNext(.on), isConstraint {
            let (target, _) = try target(.on)
            var variant = SchemaVariant.plain
            let (rule, keys) = try requirement(&variant)
            return SchemaCommand(action: .dropRule(rule, on: target, keys: keys), offset: offset, variant: variant)
        }
        let isParameter = accept(.dollar)
        let name = try symbolicName("a name")
        var ifExists = false
        if accept(.if) {
            try expect(.exists)
            ifExists = true
        }
        return SchemaCommand(
            action: .drop(name: name, ifExists: ifExists, isConstraint: isConstraint), offset: offset,
            nameParameter: isParameter ? name : nil)
    }
}
