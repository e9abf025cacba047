internal import GraphModel

// WITH and RETURN, with the GROUP BY of Cypher 25.
extension Parser {
    /// Parses what follows the word WITH or RETURN, through the WHERE of a WITH.
    mutating func projectingClauses(isReturn: Bool, _ offset: Int) throws(GraphError) -> [Clause] {
        let columns = try columns(needsAliases: !isReturn)
        let keys = try groupingKeys(of: columns)
        let written = try ordered(
            isDistinct: columns.isDistinct, includesAll: columns.includesAll, items: columns.items)
        let condition = isReturn ? [] : try filter()
        func clause(_ projection: Projection) -> Clause {
            Clause(kind: isReturn ? .return(projection) : .with(projection), offset: offset)
        }
        switch keys {
        case .implicit: return [clause(written)] + condition
        case .all: return [clause(written.groupedByAll)] + condition
        case .listed(let keys):
            var grouping = ExplicitGrouping(keys, of: written)
            let projection = try grouping.rewrite(written)
            let filters = try condition.map { filter throws(GraphError) in try grouping.rewrite(filter) }
            let first = Clause(kind: .with(grouping.projection(at: offset)), offset: offset, form: .ordering)
            return [first, clause(projection)] + filters
        }
    }

    private enum GroupingKeys {
        case implicit
        case all
        case listed([Expression])
    }

    private mutating func groupingKeys(of columns: Projection) throws(GraphError) -> GroupingKeys {
        guard dialect == .cypher9, isWord("GROUP"), isNext(.by, 1) else { return .implicit }
        position += 2
        if !isNext(.openParenthesis, 1), accept(.all) { return .all }
        if isNext(.openParenthesis), isNext(.closeParenthesis, 1) {
            position += 2
            return .listed([])
        }
        let keys = try list { parser throws(GraphError) in try parser.expression() }.map(columns.resolvingAlias)
        if let aggregate = keys.lazy.compactMap({ $0.first(where: \.isAggregate) }).first {
            throw fail("an aggregate cannot be a key of GROUP BY", at: aggregate.offset)
        }
        return .listed(keys)
    }
}

/// Splits a projection with GROUP BY into two that group implicitly.
///
/// The first has the keys and the aggregates as its columns. The second is the written one, with those columns in place of
/// the keys and aggregates. Any other variable is out of scope there, which is the error that it should be.
///
///     RETURN n.a, sum(n.b) + 1 GROUP BY n.a, n.c
///     WITH n.a AS k1, n.c AS k2, sum(n.b) AS s RETURN k1, s + 1
private struct ExplicitGrouping {
    private typealias Column = (name: String, value: Expression)

    private let keys: [Column]
    private var aggregates: [Column] = []
    /// The names of the written columns. In ORDER BY and WHERE they hide earlier variables.
    private let aliases: Set<String>

    init(_ keys: [Expression], of written: Projection) {
        var distinct: [Column] = []
        for key in keys where !distinct.contains(where: { $0.value.isSame(as: key) }) {
            // A variable keeps its name, so that subqueries and map projections find it.
            let name = if case .variable(let own) = key.kind { own } else { "group key \(distinct.count + 1)" }
            distinct.append((name, key))
        }
        self.keys = distinct
        aliases = Set(written.items.map(\.name)).subtracting(written.items.compactMap(\.passedVariable))
    }

    /// The first projection. Call it after the others have been rewritten, which finds the aggregates.
    func projection(at offset: Int) -> Projection {
        if keys.isEmpty, aggregates.isEmpty { return Projection([("group size", Expression(.countAll, at: offset))]) }
        return Projection(keys + aggregates, isDistinct: aggregates.isEmpty)
    }

    mutating func rewrite(_ written: Projection) throws(GraphError) -> Projection {
        var items = try written.items.map { item throws(GraphError) in
            Projection.Item(expression: try rewrite(item.expression, hidden: []), name: item.name, hasAlias: true)
        }
        if written.includesAll {
            // `*` stands for the variables among the keys.
            let variables = keys.filter { key in key.value.isVariable && !items.contains { $0.name == key.name } }
            items = Projection(variables.sorted { $0.name < $1.name }).items + items
        }
        let order = try written.order.map { key throws(GraphError) in
            key.with(try rewrite(key.expression, hidden: aliases))
        }
        var projection = Projection(
            isDistinct: written.isDistinct, includesAll: false, items: items, order: order, skip: written.skip,
            limit: written.limit)
        projection.followsGrouping = true
        return projection
    }

    mutating func rewrite(_ filter: Clause) throws(GraphError) -> Clause {
        guard case .filter(let condition) = filter.kind else { return filter }
        return Clause(kind: .filter(try rewrite(condition, hidden: aliases)), offset: filter.offset)
    }

    /// - Parameter hidden: the names that mean something else here than they do in the keys.
    private mutating func rewrite(_ expression: Expression, hidden: Set<String>) throws(GraphError) -> Expression {
        if let name = column(for: expression, hidden: hidden) {
            return Expression(.variable(name), at: expression.offset)
        }
        let loop = expression.loop
        var childCount = 0
        return try expression.mappingChildren { child throws(GraphError) in
            childCount += 1
            return try rewrite(child, hidden: childCount > loop.outerChildCount ? hidden.union(loop.variables) : hidden)
        }
    }

    private mutating func column(for expression: Expression, hidden: Set<String>) -> String? {
        guard expression.isAggregate else {
            let key = keys.first { $0.value.isSame(as: expression) }
            return key?.value.variables.isDisjoint(with: hidden) == true ? key?.name : nil
        }
        // Within a loop it stays where it is, and the planner refuses it.
        guard expression.variables.isDisjoint(with: hidden.subtracting(aliases)) else { return nil }
        if let known = aggregates.first(where: { $0.value.isSame(as: expression) }) { return known.name }
        aggregates.append(("aggregate \(aggregates.count + 1)", expression))
        return aggregates.last?.name
    }
}

extension Projection {
    /// Every column that is no aggregate is a key, as it is without GROUP BY. With no aggregate at all, that is DISTINCT.
    fileprivate var groupedByAll: Projection {
        let aggregates = items.contains(where: \.expression.containsAggregate)
        return Projection(
            isDistinct: isDistinct || !aggregates, includesAll: includesAll, items: items, order: order, skip: skip,
            limit: limit)
    }

    /// The expression of the column that a key names; else the key.
    fileprivate func resolvingAlias(_ key: Expression) -> Expression {
        guard case .variable(let name) = key.kind else { return key }
        return items.first { $0.hasAlias && codeUnitsEqual($0.name, name) }?.expression ?? key
    }
}

extension Projection.Item {
    fileprivate var passedVariable: String? {
        if case .variable(let variable) = expression.kind, codeUnitsEqual(variable, name) { name } else { nil }
    }
}

extension Expression {
    /// The variables that it declares, and how many of its first children do not see them.
    fileprivate var loop: (variables: [String], outerChildCount: Int) {
        switch kind {
        case .listComprehension(let variable, _, _, _), .quantifier(_, let variable, _, _): ([variable], 1)
        case .reduce(let accumulator, _, let variable, _, _): ([accumulator, variable], 2)
        default: ([], 0)
        }
    }
}
