internal import Cypher
internal import GraphModel

// Plans a path with a selector, such as `SHORTEST 2 (a)-->+(b)`. Conditions within the pattern are tested before paths
// are selected, those of the clause's WHERE afterwards. For a condition on the two ends alone that makes no difference.
extension MatchPlanner {
    mutating func plan(_ selector: PathSelector) throws(GraphError) {
        let (first, last) = (graph.edges[0].from, graph.edges[graph.edges.count - 1].to)
        try test(isEnd: false)
        if bound.isDisjoint(with: [first, last]) { try start(among: [first, last]) }
        let isReversed = !bound.contains(first)
        let (near, far) = isReversed ? (last, first) : (first, last)
        if !bound.contains(far), isCheapToFind(far) { try start(among: [far]) }

        var stretches: [Step.Stretch] = []
        var endTests: [[CompiledPredicate]] = []
        for edge in isReversed ? graph.edges.reversed() : graph.edges {
            if let part = edge.pattern.repeated {
                stretches.append(try stretch(edge, repeating: part, isReversed: isReversed))
            } else {
                stretches.append(try stretch(edge, isReversed: isReversed))
            }
            let end = isReversed ? edge.from : edge.to
            endTests.append(try settle(with: [graph.vertices[end].name], in: planner.scope, includesWhere: end == far))
        }
        for index in graph.edges.indices { markFollowed(index) }
        let selection = Step.PathSelection(
            from: graph.vertices[near].slot, stretches: stretches, endTests: endTests, wholeTests: try wholeTests(),
            count: try planner.compile(selector.count), countsGroups: selector.countsGroups,
            allowsRepeats: graph.edges[0].mode == .walk)
        planner.steps.append(searchFromBothEnds(selector, selection) ?? .pathSelection(selection))
        try addPaths()
        try test(isEnd: true)
    }

    /// Takes the conditions of the pattern that can be tested as soon as these names have values.
    private mutating func settle(
        with names: [String], in scope: Scope, includesWhere: Bool = false
    ) throws(GraphError) -> [CompiledPredicate] {
        let known = available.union(names)
        var tests: [CompiledPredicate] = []
        for (index, condition) in conditions.enumerated()
        where !condition.isSettled && (condition.isOfPattern || includesWhere) && condition.names.isSubset(of: known) {
            conditions[index].isSettled = true
            var compiler = ExpressionCompiler(planner.context, scope)
            tests.append(try compiler.compilePredicate(condition.expression))
        }
        return tests
    }

    private mutating func wholeTests() throws(GraphError) -> [Step] {
        let tests = try settle(with: graph.paths.map(\.name), in: planner.scope)
        return tests.isEmpty ? [] : graph.paths.map(step) + tests.map { .filter($0, isLenient: false) }
    }

    /// The stretch for a relationship, of a variable length or not.
    private mutating func stretch(_ edge: PatternGraph.Edge, isReversed: Bool) throws(GraphError) -> Step.Stretch {
        let context = planner.context
        let (from, relationship, to) = (context.slot(.node), context.slot(.relationship), context.slot(.node))
        let expansion = Step.Expansion(
            from: isReversed ? to : from, to: isReversed ? from : to, relationship: relationship,
            direction: isReversed ? edge.pattern.direction.reversed : edge.pattern.direction,
            types: uniqueTypes(edge.pattern), isInto: false, unique: [], length: nil)
        var hop = Step.HopTests(from: expansion.from, relationship: relationship, to: expansion.to)
        if edge.pattern.length != nil { try settle(&hop, of: edge, from: nil) }
        var tests = hop.conditions
        if edge.pattern.length == nil {
            let own = [
                Variable(name: graph.vertices[edge.from].name, slot: from, type: .node),
                Variable(name: edge.name, slot: relationship, type: .relationship),
                Variable(name: graph.vertices[edge.to].name, slot: to, type: .node),
            ]
            var scope = planner.scope
            for variable in own where !available.contains(variable.name) { scope.add(variable) }
            tests += try settle(with: own.map(\.name), in: scope)
        }
        if edge.isBound { tests.append(.identity(relationship, edge.slot, is: true)) }
        let far = isReversed ? edge.from : edge.to
        return Step.Stretch(
            steps: [.expand(expansion)] + tests.map { .filter($0, isLenient: false) },
            elements: [from, relationship, to], isReversed: isReversed, minimum: edge.pattern.length?.minimum ?? 1,
            maximum: edge.pattern.length.map { $0.maximum ?? .max } ?? 1,
            relationships: edge.isBound ? context.slot(.relationship) : edge.slot, groups: [],
            to: graph.vertices[far].slot, isInto: bound.contains(far))
    }

    /// The much faster search of `shortestPath`, if the selection asks no more than that; else nil. That search finds
    /// no way from a node back to itself, so the selection still does that.
    private func searchFromBothEnds(_ selector: PathSelector, _ selection: Step.PathSelection) -> Step? {
        let (edge, stretch) = (graph.edges[0], selection.stretches[0])
        guard graph.edges.count == 1, edge.pattern.repeated == nil, edge.pattern.length != nil, stretch.isInto,
            stretch.minimum <= 1, stretch.maximum >= 1, stretch.steps.count == 1, selection.wholeTests.isEmpty,
            case .literal(.integer(1)) = selector.count.kind
        else { return nil }
        let search = Step.ShortestPath(
            from: graph.vertices[edge.from].slot, to: graph.vertices[edge.to].slot, relationships: edge.slot,
            direction: edge.pattern.direction, types: uniqueTypes(edge.pattern), minimum: 1, maximum: stretch.maximum,
            findsAll: selector.countsGroups, tests: nil)
        let branches = [(false, Step.shortestPath(search)), (true, .pathSelection(selection))].map { isCycle, step in
            Step.Branch(
                steps: [.filter(.identity(search.from, search.to, is: isCycle), isLenient: false), step],
                columns: [edge.slot])
        }
        return .union(branches, outputs: [edge.slot])
    }
}

extension CompiledPredicate {
    /// Tests whether two columns have the same entity, or with false whether they have not.
    fileprivate static func identity(_ a: Slot, _ b: Slot, is wanted: Bool) -> Self {
        CompiledPredicate(
            test: { frame, row in
                Truth((frame.batch.columns[a.index].ids[row] == frame.batch.columns[b.index].ids[row]) == wanted)
            }, slots: [a, b], text: "#\(a.index) \(wanted ? "=" : "<>") #\(b.index)")
    }
}
