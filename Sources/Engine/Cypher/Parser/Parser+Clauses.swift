internal import GraphModel

extension Parser {
    /// Parses one clause, and a WHERE behind it as a second one.
    mutating func clause(isFirst: Bool) throws(GraphError) -> [Clause] {
        let offset = current.start
        let keyword = current.keyword
        func clause(_ kind: Clause.Kind) -> Clause { Clause(kind: kind, offset: offset) }
        if isFirst && dialect == .cypher18 && keyword != .start && keyword != .create {
            throw expected("START or CREATE")
        }
        switch keyword {
        case .start:
            position += 1
            let items = try list { parser throws(GraphError) in try parser.startItem() }
            return try [clause(.start(items))] + filter()
        case .optional, .match:
            let optional = accept(.optional)
            if optional, isNext(.call) {
                var clauses = try callClause(offset)
                clauses[0].isOptional = true
                return clauses
            }
            try expect(.match)
            let (parts, condition) = (try matchPatterns(), try filter())
            if dialect == .cypher9, acceptWord("SEARCH") {
                return try search(in: parts, condition, isOptional: optional, from: offset)
            }
            return [clause(.match(parts, optional: optional))] + condition
        case .unwind:
            position += 1
            let list = try expression()
            try expect(.as)
            return [clause(.unwind(list, variable: try name("a name for each element")))]
        case .with:
            position += 1
            return try projectingClauses(isReturn: false, offset)
        case .return:
            position += 1
            return try projectingClauses(isReturn: true, offset)
        case .call: return try callClause(offset)
        case .show where isCypher25: return try showClause()
        case .load: return [clause(.call(try loadCSV()))]
        default: break
        }
        if dialect == .cypher9, let short = try shortClause(offset) { return [short] }
        if dialect == .cypher18, isNext(.equal), isNext(.equal, 1), isNext(.equal, 2) { return try oldWith(offset) }
        if let updating = try updatingClause(offset) { return [updating] }
        let start = position
        let isPeriodicCommit = acceptWord("USING") && acceptWord("PERIODIC")
        position = start
        if isPeriodicCommit {
            throw fail(
                "USING PERIODIC COMMIT was removed in Neo4j 5: write LOAD CSV … AS row CALL (row) { … } IN TRANSACTIONS"
            )
        }
        throw expected(
            dialect == .cypher18
                ? "START, MATCH, WHERE, WITH, CREATE, SET, DELETE, FOREACH or RETURN"
                : "MATCH, WITH, UNWIND, CREATE, MERGE, SET, REMOVE, DELETE, FOREACH, CALL or RETURN")
    }

    /// Parses FINISH, ORDER BY, SKIP, LIMIT, FILTER, FOR or LET; nil when another clause comes next.
    private mutating func shortClause(_ offset: Int) throws(GraphError) -> Clause? {
        switch current.keyword {
        case .finish:
            position += 1
            return Clause(kind: .return(Projection([])), offset: offset)
        case .order, .skip, .offset, .limit:
            let projection = try ordered(isDistinct: false, includesAll: true, items: [])
            return Clause(kind: .with(projection), offset: offset, form: .ordering)
        case .filter:
            position += 1
            _ = accept(.where)
            return Clause(kind: .filter(try expression()), offset: offset, form: .filter)
        case _ where acceptWord("FOR"):
            let variable = try name("a name for each element")
            try expect(.in)
            return Clause(kind: .unwind(try expression(), variable: variable), offset: offset)
        case .none where acceptWord("LET"):
            let definitions = try list { parser throws(GraphError) in
                let name = try parser.name("a variable")
                try parser.expect(.equal)
                return (name: name, value: try parser.expression())
            }
            return Clause(kind: .with(Projection(definitions, includesAll: true)), offset: offset, form: .let)
        default: return nil
        }
    }

    /// Parses a clause that changes the graph; nil when the next clause does not.
    private mutating func updatingClause(_ offset: Int) throws(GraphError) -> Clause? {
        func clause(_ kind: Clause.Kind) -> Clause { Clause(kind: kind, offset: offset) }
        switch current.keyword {
        case .create:
            position += 1
            if accept(.unique) { return clause(.createUnique(try creatableParts())) }
            return clause(.create(try creatableParts()))
        case .merge:
            position += 1
            return try merge(offset)
        case .set:
            position += 1
            return clause(.set(try list { parser throws(GraphError) in try parser.setItem() }))
        case .remove:
            position += 1
            return clause(.remove(try list { parser throws(GraphError) in try parser.removeItem() }))
        case .none where acceptWord("INSERT"): return clause(.create(try creatableParts()))
        case .none where isWord("NODETACH"), .detach, .delete:
            let detach = accept(.detach)
            if !isNext(.delete), !detach { position += 1 }
            try expect(.delete)
            return clause(.delete(try list { parser throws(GraphError) in try parser.expression() }, detach: detach))
        case .foreach:
            position += 1
            return try nested { parser throws(GraphError) in try parser.forEach(offset) }
        default: return nil
        }
    }

    mutating func filter() throws(GraphError) -> [Clause] {
        let offset = current.start
        guard accept(.where) else { return [] }
        return [Clause(kind: .filter(try expression()), offset: offset)]
    }

    private mutating func merge(_ offset: Int) throws(GraphError) -> Clause {
        let part = try creatablePart()
        var onCreate: [SetItem] = []
        var onMatch: [SetItem] = []
        while accept(.on) {
            let creates = isNext(.create)
            guard accept(.create) || accept(.match) else { throw expected("CREATE or MATCH") }
            try expect(.set)
            var items = try list { parser throws(GraphError) in try parser.setItem() }
            items[0].beginsClause = true
            if creates { onCreate += items } else { onMatch += items }
        }
        return Clause(kind: .merge(part, onCreate: onCreate, onMatch: onMatch), offset: offset)
    }

    /// `FOREACH (x IN list | updates)`. Cypher 1.8 has a colon in place of the bar.
    private mutating func forEach(_ offset: Int) throws(GraphError) -> Clause {
        try expect(.openParenthesis)
        let variable = try name("a name for each element")
        try expect(.in)
        let list = try expressionBeforeBar()
        guard accept(.bar) || accept(.colon) else { throw expected(dialect == .cypher18 ? "\":\"" : "\"|\"") }
        var clauses: [Clause] = []
        while !isNext(.closeParenthesis) {
            guard let update = try updatingClause(current.start) else {
                throw expected("CREATE, MERGE, SET, DELETE, REMOVE or FOREACH")
            }
            clauses.append(update)
        }
        try expect(.closeParenthesis)
        guard !clauses.isEmpty else { throw fail("FOREACH needs something to do for each element", at: offset) }
        return Clause(kind: .forEach(variable: variable, list: list, clauses), offset: offset)
    }

    /// `=== a, b ===`, the older form of WITH.
    private mutating func oldWith(_ offset: Int) throws(GraphError) -> [Clause] {
        while accept(.equal) {}
        let projection = try projection(needsAliases: true)
        guard isNext(.equal), isNext(.equal, 1), isNext(.equal, 2) else { throw expected("===") }
        while accept(.equal) {}
        return try [Clause(kind: .with(projection), offset: offset)] + filter()
    }

    // MARK: START

    private mutating func startItem() throws(GraphError) -> StartItem {
        let offset = current.start
        let variable = try name("a variable")
        try expect(.equal)
        let isNode: Bool
        switch current.keyword {
        case .node: isNode = true
        case .relationship, .rel: isNode = false
        default: throw expected("node or relationship")
        }
        position += 1
        func item(_ source: StartItem.Source) -> StartItem {
            StartItem(variable: variable, isNode: isNode, source: source, offset: offset)
        }
        if accept(.colon) {
            let index = try symbolicName("the name of an index")
            try expect(.openParenthesis)
            let first = try startKey()
            let source: StartItem.Source
            if accept(.equal) {
                source = .index(name: index, key: first, value: try expression())
            } else {
                source = .indexQuery(name: index, query: first)
            }
            if isNext(.comma) { throw fail("an index is asked for one key only: write a query string") }
            try expect(.closeParenthesis)
            return item(source)
        }
        try expect(.openParenthesis)
        if accept(.star) {
            try expect(.closeParenthesis)
            return item(.all)
        }
        let idOffset = current.start
        let ids = try list { parser throws(GraphError) in try parser.expression() }
        try expect(.closeParenthesis)
        return item(.ids(ids.count == 1 ? ids[0] : Expression(.list(ids), at: idOffset)))
    }

    /// The key of an index look-up. A bare word stands for its own text.
    private mutating func startKey() throws(GraphError) -> Expression {
        if current.kind == .word || current.kind == .quotedName, isNext(.equal, 1) {
            defer { position += 1 }
            return Expression(.literal(.string(Literals.name(current, source))), at: current.start)
        }
        return try additive()
    }

    // MARK: SET, REMOVE

    private mutating func setItem() throws(GraphError) -> SetItem {
        let offset = current.start
        if isName(), isNext(.colon, 1) || isNext(.is, 1) && dialect == .cypher9 {
            return SetItem(kind: try changedLabels(of: try name("a variable")), offset: offset)
        }
        if isName(), isNext(.equal, 1) || isNext(.plusEqual, 1) {
            let variable = try name("a variable")
            let adds = isNext(.plusEqual)
            position += 1
            return SetItem(kind: .all(variable: variable, map: try expression(), adds: adds), offset: offset)
        }
        return try propertyItem(isRemoval: false)
    }

    private mutating func removeItem() throws(GraphError) -> SetItem {
        let offset = current.start
        if isName(), isNext(.colon, 1) || isNext(.is, 1) && dialect == .cypher9 {
            return SetItem(kind: try changedLabels(of: try name("a variable")), offset: offset)
        }
        return try propertyItem(isRemoval: true)
    }

    /// `n.key` or `n[key]`; in SET with its value.
    private mutating func propertyItem(isRemoval: Bool) throws(GraphError) -> SetItem {
        let offset = current.start
        func value() throws(GraphError) -> Expression {
            if isRemoval { return Expression(.literal(.null), at: offset) }
            try expect(.equal)
            return try expression()
        }
        let target = try postfix()
        if case .property(let entity, let key, _) = target.kind {
            return SetItem(kind: .property(entity, key: key, value: try value()), offset: offset)
        }
        guard case .subscripted(let entity, let key) = target.kind else {
            throw fail(
                isRemoval
                    ? "expected a property or a label to remove" : "expected a property, a variable or a label to set",
                at: offset)
        }
        let entry = try bounded(Intrinsic.mapEntry.call(key, try value()), at: offset)
        guard case .variable(let name) = entity.kind else {
            return SetItem(kind: .property(entity, key: "", value: entry), offset: offset)
        }
        return SetItem(kind: .all(variable: name, map: entry, adds: true), offset: offset)
    }

    // MARK: WITH, RETURN

    mutating func projection(needsAliases: Bool) throws(GraphError) -> Projection {
        let columns = try columns(needsAliases: needsAliases)
        return try ordered(isDistinct: columns.isDistinct, includesAll: columns.includesAll, items: columns.items)
    }

    /// Parses what stands between WITH or RETURN and the order.
    mutating func columns(needsAliases: Bool) throws(GraphError) -> Projection {
        let isDistinct = acceptPrefix(.distinct)
        if isCypher25, !isDistinct, !isQuantifierNext { _ = acceptPrefix(.all) }
        var includesAll = false
        var items: [Projection.Item] = []
        repeat {
            if !includesAll && items.isEmpty && accept(.star) {
                includesAll = true
                continue
            }
            items.append(try projectionItem(needsAlias: needsAliases))
        } while accept(.comma)
        // A map projection is named after its variable, unless another column has that name.
        for (index, item) in items.enumerated() where !item.hasAlias {
            guard let name = item.expression.projectedVariable,
                needsAliases || !includesAll && items.count(where: { $0.mayBeNamed(name) }) == 1
            else { continue }
            items[index] = .init(expression: item.expression, name: name, hasAlias: false)
        }
        return Projection(
            isDistinct: isDistinct, includesAll: includesAll, items: items, order: [], skip: nil, limit: nil)
    }

    /// Parses ORDER BY, SKIP and LIMIT behind the columns.
    mutating func ordered(
        isDistinct: Bool, includesAll: Bool, items: [Projection.Item]
    ) throws(GraphError) -> Projection {
        var order: [Projection.Order] = []
        if accept(.order) {
            try expect(.by)
            order = try list { parser throws(GraphError) in
                let key = try parser.expression()
                let isDescending = parser.accept(.desc) || parser.accept(.descending)
                if !isDescending { _ = parser.accept(.asc) || parser.accept(.ascending) }
                return Projection.Order(expression: key, isDescending: isDescending)
            }
        }
        let skip = accept(.skip) || accept(.offset) ? try expression() : nil
        let limit = accept(.limit) ? try expression() : nil
        return Projection(
            isDistinct: isDistinct, includesAll: includesAll, items: items, order: order, skip: skip, limit: limit)
    }

    private mutating func projectionItem(needsAlias: Bool) throws(GraphError) -> Projection.Item {
        let start = current.start
        let followsAll = tokens[position - 1].keyword == .all
        let item = try expression()
        if accept(.as) {
            return .init(expression: item, name: try alias("an alias"), hasAlias: true)
        }
        if case .variable(let name) = item.kind {
            // In the statement's result, `(n)` and `+n` are named as they are written.
            let isBare =
                source[start] != UInt8(ascii: "(") && (source[start] != UInt8(ascii: "+") || dialect == .cypher18)
            if isBare || needsAlias || followsAll || depth > 0 {
                return .init(expression: item, name: name, hasAlias: false)
            }
        }
        if needsAlias, item.projectedVariable == nil {
            throw fail("an expression in WITH needs a name: add AS name", at: start)
        }
        var name = text(from: start)
        if dialect == .cypher18 { name.unicodeScalars.removeAll { $0 == "`" } }
        return .init(expression: item, name: name, hasAlias: false)
    }

}

extension Expression {
    /// The variable of a map projection; nil for other expressions.
    fileprivate var projectedVariable: String? {
        if case .mapProjection(let subject, _) = kind, case .variable(let name) = subject.kind { name } else { nil }
    }
}

extension Projection.Item {
    fileprivate func mayBeNamed(_ other: String) -> Bool {
        name == other || !hasAlias && expression.projectedVariable == other
    }
}
