internal import Cypher
internal import GraphModel

// The outer variables of a subquery. They stay in scope to its end, whatever a WITH lists.
extension Planner {
    /// Each one nests the plan one level deeper.
    private static let nestedAggregationCountMaximum = 50

    func isImported(_ name: String) -> Bool { imports.find(name) != nil }

    /// The imports that a projection does not list and that must stay in scope behind it.
    ///
    /// An aggregation keeps only those that are read afterwards, because it has to be nested for them.
    func keptImports(behind projection: Projection, _ later: ArraySlice<Clause>) -> [Variable] {
        guard !imports.variables.isEmpty else { return [] }
        let unlisted = imports.visible.filter { variable in
            !projection.items.contains { codeUnitsEqual($0.name, variable.name) }
        }
        let aggregating = projection.items.map(\.expression).filter(\.containsAggregate)
        guard !aggregating.isEmpty else { return unlisted.compactMap { scope.find($0.name) } }
        var read = QueryBody(branches: [Array(later)], unionIsDistinct: false, offset: 0).mentionedNames
        for expression in aggregating + projection.order.map(\.expression) {
            read.formUnion(expression.variablesOutsideAggregates)
        }
        return unlisted.filter { read.contains($0.name) }
    }

    /// Makes the steps up to an aggregation a subplan. An aggregation drops all other columns, but the operator around a
    /// subplan carries those of its input, which here is the outer row.
    func nestAggregation(_ outputs: [Slot], at offset: Int) throws(GraphError) {
        context.nestedAggregationCount += steps.first?.isUnion == true ? 1 : 0
        guard context.nestedAggregationCount <= Self.nestedAggregationCountMaximum else {
            throw fail(
                "more than \(Self.nestedAggregationCountMaximum) aggregations drop a variable that a subquery imports: list it in each WITH",
                at: offset)
        }
        addCountsOfCollectedLists()
        steps = [.union([.init(steps: steps, columns: outputs)], outputs: outputs)]
    }
}

extension Step {
    fileprivate var isUnion: Bool { if case .union = self { true } else { false } }
}

extension Expression {
    fileprivate var variablesOutsideAggregates: Set<String> {
        if isAggregate { return [] }
        return containsAggregate ? children.reduce(into: []) { $0.formUnion($1.variablesOutsideAggregates) } : variables
    }
}
