internal import Cypher
internal import GraphModel

/// A WITH or RETURN with symbols in place of names.
struct BoundProjection {
    let projection: Projection
    /// With those of `*`.
    let columns: Binder.Names
    /// For ORDER BY and WHERE. These see the columns, and the earlier variables that no column hides.
    let binder: ExpressionBinder

    /// - Parameter renames: whether a variable that is passed on gets a new symbol too.
    init(
        _ written: Projection, isReturn: Bool, _ outer: ExpressionBinder, imports: Binder.Names, renames: Bool = false
    ) throws(GraphError) {
        var outer = outer
        if written.followsGrouping { outer.isBehindGrouping = true }
        let context = outer.context
        var columns = written.includesAll ? written.starColumns(outer.names, without: isReturn ? imports : [:]) : [:]
        // An item replaces the variable of its name in `*`.
        for item in written.items where context.dialect == .cypher9 { columns[CodeUnitKey(item.name)] = nil }
        var items: [Projection.Item] = []
        for item in written.items {
            let (key, expression) = (CodeUnitKey(item.name), try outer.bind(item.expression))
            if columns[key] != nil, context.dialect == .cypher9 {
                throw context.fail(
                    "Multiple result columns with the same name are not supported: `\(item.name)`",
                    at: expression.offset)
            }
            if !isReturn, imports[key] != nil, !item.passesOn {
                throw context.fail(
                    "Variable `\(item.name)` already declared in outer scope: choose another name",
                    at: expression.offset)
            }
            let known = columns[key] ?? (item.passesOn && !renames ? outer.names[key] : nil)
            let types = context.inference.variableTypes(of: expression)
            let symbol = known ?? context.symbols.makeSymbol(for: item.name, types)
            columns[key] = symbol
            if case .property(let subject, _, _) = expression.kind, case .variable(let name) = subject.kind,
                context.symbols.patternElements.contains(name)
            {
                context.symbols.propertyValues.insert(symbol)
            }
            items.append(.init(expression: expression, name: symbol, hasAlias: item.hasAlias))
        }
        let binder = Self.binder(behind: written, items, isReturn: isReturn, outer)
        let order = try written.order.map { key throws(GraphError) in
            // As in Neo4j, a sort key that repeats a whole grouping key means that column. There, so does one that repeats any column.
            let repeated = written.items.firstIndex {
                !$0.expression.isVariable && $0.expression.isSame(as: key.expression)
            }
            if let repeated, written.aggregates || context.options.answersAsNeo4j {
                return key.with(items[repeated].expression)
            }
            return key.with(try binder.bind(key.expression))
        }
        let constant = ExpressionBinder(
            context: context, names: [:],
            undefinedMessage: "SKIP and LIMIT take a number or a parameter, not a variable")
        (self.columns, self.binder) = (columns, binder)
        projection = Projection(
            isDistinct: written.isDistinct, includesAll: written.includesAll, items: items, order: order,
            skip: try written.skip.map(constant.bind), limit: try written.limit.map(constant.bind))
    }

    private static func binder(
        behind written: Projection, _ items: [Projection.Item], isReturn: Bool, _ outer: ExpressionBinder
    )
        -> ExpressionBinder
    {
        var (binder, hidden) = (outer, Set<String>())
        let unhidden = isReturn && !written.aggregates && !written.isDistinct ? written.subjectsReadByOrder : []
        for (item, bound) in zip(written.items, items) where !bound.passesOn {
            if outer.names[CodeUnitKey(item.name)] != nil, !item.passesOn { hidden.insert(item.name) }
            if !unhidden.contains(item.name) { binder.names[CodeUnitKey(item.name)] = bound.name }
        }
        for (item, bound) in zip(written.items.map(\.expression), items.map(\.expression)) {
            if hidden.isEmpty || item.containsAggregate || item.variables.isDisjoint(with: hidden) {
                binder.projected += [(item, bound)] + zip(item.aggregates, bound.aggregates).map { ($0, $1) }
            }
        }
        if written.aggregates { binder.aggregatedNames = outer.names }
        return binder
    }
}

extension Expression {
    fileprivate var aggregates: [Expression] { isAggregate ? [self] : children.flatMap(\.aggregates) }
}

extension Projection.Item {
    /// Whether it is a variable under its own name.
    var passesOn: Bool {
        if case .variable(let variable) = expression.kind { codeUnitsEqual(variable, name) } else { false }
    }
}

extension Projection {
    /// The same with the column `n` for `(n)`.
    var namingVariablesInParentheses: Projection {
        let named = items.map { item in
            guard !item.hasAlias, item.name.hasPrefix("("), case .variable(let name) = item.expression.kind else {
                return item
            }
            return Item(expression: item.expression, name: name, hasAlias: false)
        }
        var result = Projection(
            isDistinct: isDistinct, includesAll: includesAll, items: named, order: order, skip: skip, limit: limit)
        result.followsGrouping = followsGrouping
        return result
    }

    /// The same with items in place of `*`: the variables sorted by name, as in Neo4j, and then the written items.
    /// It stays as it is where `*` stands for nothing.
    func expandingStar(_ names: Binder.Names, without imports: Binder.Names, at offset: Int) -> Projection {
        guard includesAll else { return self }
        var variables = starColumns(names, without: imports)
        for item in items { variables[CodeUnitKey(item.name)] = nil }
        if variables.isEmpty, items.isEmpty { return self }
        let sorted = variables.keys.map(\.text).sorted { $0.utf16.lexicographicallyPrecedes($1.utf16) }
        let expanded = sorted.map { Item(expression: Expression(.variable($0), at: offset), name: $0, hasAlias: false) }
        return Projection(
            isDistinct: isDistinct, includesAll: false, items: expanded + items, order: order, skip: skip, limit: limit)
    }

    /// The variables that `*` stands for. A subquery does not return what it has imported, unless it has nothing else.
    fileprivate func starColumns(_ names: Binder.Names, without imports: Binder.Names) -> Binder.Names {
        let own = names.filter { imports[$0.key] == nil }
        return (own.isEmpty && items.isEmpty ? names : own).filter { !$0.key.text.hasPrefix(ProcedureCall.hitPrefix) }
    }

    var aggregates: Bool { items.contains(where: \.expression.containsAggregate) }

    /// The variables of items such as `n {.name}` that ORDER BY reads as they were before. It reads the map only where it
    /// names a computed entry or the whole map, so that `ORDER BY n.age` still finds the age.
    fileprivate var subjectsReadByOrder: [String] {
        items.filter { item in
            guard !item.hasAlias, case .mapProjection(let subject, let entries) = item.expression.kind else {
                return false
            }
            let computed = entries.compactMap { if case .entry(let key, _) = $0 { key } else { nil } }
            func readsEntry(_ part: Expression) -> Bool {
                guard case .property(let map, let key, _) = part.kind else { return false }
                return map.isSame(as: subject) && computed.contains(key)
            }
            return !order.contains {
                $0.expression.isSame(as: subject) || $0.expression.first(where: readsEntry) != nil
            }
        }.map(\.name)
    }
}
