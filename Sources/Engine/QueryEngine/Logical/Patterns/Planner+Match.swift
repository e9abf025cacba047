internal import Cypher
internal import GraphModel
internal import Storage

extension Planner {
    /// Plans one MATCH with its WHERE.
    ///
    /// - Parameter mustConnect: whether Cypher 1.8 refuses parts of the pattern that are not connected to a known
    ///   element.
    func match(
        _ parts: [PatternPart], _ filter: Expression?, isOptional: Bool, _ offset: Int, mustConnect: Bool = true,
        before later: ArraySlice<Clause> = []
    ) throws(GraphError) {
        if parts.count > 1, parts[0].mode == .walk, parts.contains(where: { $0.selector != nil }) {
            return try matchEach(parts, filter, isOptional: isOptional, offset)
        }
        let outer = scope
        var planner = try matchPlanner(parts, filter, connectedAt: mustConnect ? offset : nil)
        if !isOptional { planner.nextProjection = later.first?.projection }
        planner.hints = context.hints.entries(for: parts)
        let graph = planner.graph
        if !isOptional, context.allows(.factorisedCounting) { planner.namesBesideCounts = later.namesBesideCounts }
        if let selected = parts.first(where: { $0.selector != nil }), parts.count > 1 {
            throw fail("a path with a selector is the only one of its MATCH: write another MATCH", at: selected.offset)
        }
        func plan() throws(GraphError) {
            if let selector = parts[0].selector, !graph.edges.isEmpty {
                try planner.plan(selector)
            } else {
                try planner.plan()
            }
        }
        // Conversions of earlier values are steps of their own and stay outside of an optional part.
        let (first, inner) = (steps.count, isOptional ? try nested(plan) : [])
        if !isOptional { try plan() }
        // Who writes a MATCH for each part asks for their product.
        let hasComma = zip(parts, parts.dropFirst()).contains { $0.matchNumber == $1.matchNumber }
        if planner.hasCartesianProduct, hasComma { context.notify(.cartesianProduct, at: offset) }
        if isOptional {
            let own = scope.variables.filter { outer.find($0.name) == nil }
            for variable in own { scope.describe(variable.name) { $0.columns = nil } }
            let nulls = own.map(\.slot)
            steps.append(.optional(inner, nulls: nulls, row: context.slot(.node)))
        } else if context.dialect == .cypher9 {
            for path in graph.paths {
                for case .path(path.slot, let shape) in steps[first...] {
                    scope.describe(path.name) { $0.path = shape }
                }
            }
            for edge in graph.edges {
                guard let (start, end) = edge.ends else { continue }
                scope.describe(edge.name) { $0.ends = (graph.vertices[start].slot, graph.vertices[end].slot) }
            }
        }
        found = Scope()
        for vertex in graph.vertices { found.add(Variable(name: vertex.name, slot: vertex.slot, type: .node)) }
        for edge in graph.edges { found.add(Variable(name: edge.name, slot: edge.slot, type: .any)) }
        for path in graph.paths { found.add(Variable(name: path.name, slot: path.slot, type: .path)) }
        context.recorder?.name(scope)
        scope.removeHidden()
    }

    /// With REPEATABLE ELEMENTS the paths of a MATCH share only their variables, so each is a MATCH of its own.
    private func matchEach(_ parts: [PatternPart], _ filter: Expression?, isOptional: Bool, _ offset: Int)
        throws(GraphError)
    {
        let outer = scope
        let inner = try nested { () throws(GraphError) in
            for part in parts { try match([part], nil, isOptional: false, offset) }
            if let filter { try add(filter: filter) }
        }
        guard isOptional else { return steps += inner }
        let own = scope.variables.filter { outer.find($0.name) == nil }
        scope = outer
        for variable in own { scope.add(Variable(name: variable.name, slot: variable.slot, type: variable.type)) }
        steps.append(.optional(inner, nulls: own.map(\.slot), row: context.slot(.node)))
    }

    /// Checks a MATCH and declares its variables. The planner that it returns adds the steps.
    ///
    /// - Parameter offset: where Cypher 1.8 refuses parts that are not connected to a known element; nil allows them.
    func matchPlanner(
        _ parts: [PatternPart], _ filter: Expression?, connectedAt offset: Int? = nil
    ) throws(GraphError) -> MatchPlanner {
        let outer = scope
        var parts = parts
        let conjuncts = (filter?.conjuncts ?? []).filter { condition in
            !(context.allows(.predicateSimplification) && parts.takeTypes(from: condition)
                && context.applies(.predicateSimplification))
        }
        let graph = try patternGraph(parts)
        if context.dialect == .cypher18, let offset, !outer.visible.isEmpty { try requireConnected(graph, offset) }
        var conditions = graph.conditions
        for conjunct in conjuncts {
            try refuseAggregates(in: conjunct)
            for part in simplified(conjunct, in: graph) { conditions += inferred(from: part, in: graph) + [part] }
        }
        var planner = MatchPlanner(self, graph, outer: outer, conditions)
        planner.followsRows = context.allows(.memoisation) && !outer.variables.isEmpty && !(isOutermost && hasOneRow)
        return planner
    }

    /// Whether it is certain that the steps so far give at most one row.
    private var hasOneRow: Bool {
        for step in steps.reversed() {
            switch step {
            case .project, .filter, .entity, .eager: continue
            case .aggregate(let keys, _): return keys.isEmpty
            default: return false
            }
        }
        return true
    }

    /// The slot of an element of the last MATCH, whether it has a name or not.
    func everFound(_ name: String) -> Slot? { found.find(name)?.slot }

    /// Throws when a part of the pattern is not connected to a starting point. Cypher 1.8 does not allow that.
    private func requireConnected(_ graph: PatternGraph, _ offset: Int) throws(GraphError) {
        var reached = Set(graph.vertices.indices.filter { graph.vertices[$0].isBound })
        for edge in graph.edges where edge.isBound { reached.formUnion([edge.from, edge.to]) }
        if graph.connected(with: reached).count < graph.vertices.count {
            throw fail("a part of this pattern is not connected to any starting point", at: offset)
        }
    }
}
