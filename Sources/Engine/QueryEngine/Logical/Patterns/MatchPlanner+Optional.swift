internal import Cypher
internal import GraphModel

// Optional relationships in the patterns of Cypher 1.8.
extension MatchPlanner {
    /// The vertices that are known, and one vertex for each part of the pattern that is not connected with them.
    func roots() -> Set<Int> {
        var roots = bound
        for edge in graph.edges where edge.isBound { roots.formUnion([edge.from, edge.to]) }
        var reached = roots
        for index in graph.vertices.indices {
            reached = graph.connected(with: reached)
            if reached.insert(index).inserted { roots.insert(index) }
        }
        return roots
    }

    /// The edges that can be reached from the roots without crossing an optional one.
    func mandatoryEdges(from roots: Set<Int>) -> Set<Int> {
        if !graph.edges.contains(where: \.pattern.isOptional) { return Set(graph.edges.indices) }
        return closure(of: roots, avoiding: []).edges
    }

    func closure(of roots: Set<Int>, avoiding: Set<Int>) -> (vertices: Set<Int>, edges: Set<Int>) {
        var vertices = roots
        var edges: Set<Int> = []
        var grows = true
        while grows {
            grows = false
            for (index, edge) in graph.edges.enumerated() where !edge.pattern.isOptional && !edges.contains(index) {
                guard !done.contains(index), vertices.contains(edge.from) || vertices.contains(edge.to) else {
                    continue
                }
                edges.insert(index)
                for vertex in [edge.from, edge.to] where !avoiding.contains(vertex) { vertices.insert(vertex) }
                grows = true
            }
        }
        return (vertices, edges)
    }

    func hangsOnOptional(_ vertex: Int, _ mandatory: Set<Int>) -> Bool {
        graph.edges.indices.contains { index in
            !mandatory.contains(index) && (graph.edges[index].from == vertex || graph.edges[index].to == vertex)
        }
    }

    func isReachable(_ index: Int) -> Bool {
        let (from, to) = (bound.contains(graph.edges[index].from), bound.contains(graph.edges[index].to))
        // A shortest path is only searched for between two known nodes.
        return graph.edges[index].shortest == .none ? from || to : from && to
    }

    /// Plans an optional relationship with everything that is reached through it. Either all of this is found, or all
    /// of it is null.
    mutating func followOptional(_ index: Int) throws(GraphError) {
        let edge = graph.edges[index]
        var group = Group(edges: [index])
        for end in [edge.from, edge.to] where !bound.contains(end) {
            let behind = closure(of: [end], avoiding: bound)
            // With a and b known, a-[?]-x-[?]-b and a-[?]-x-->y-[?]-b are full outer joins.
            let joins = graph.edges.indices.filter { other in
                let (one, two) = (graph.edges[other].from, graph.edges[other].to)
                // A shortest path is only searched for when both of its ends are known.
                guard graph.edges[other].shortest == .none else { return false }
                return other != index && !done.contains(other) && graph.edges[other].pattern.isOptional
                    && (behind.vertices.contains(one) && bound.contains(two)
                        || behind.vertices.contains(two) && bound.contains(one))
            }
            if joins.count > 1 {
                throw planner.fail(
                    "no more than two optional relationships can stand between bound elements", at: edge.pattern.offset)
            }
            group.edges.formUnion(behind.edges)
            group.vertices.formUnion(behind.vertices)
            if let other = joins.first { return try followJoin(index, other, group) }
        }
        let outside = planner.steps
        planner.steps = []
        let names = enterOptional()
        try follow(group.edges)
        namesOutside = names
        planner.steps = outside + [.optional(planner.steps, nulls: slots(of: group), row: planner.context.slot(.node))]
    }

    /// Edges and vertices that are found together.
    private struct Group {
        var edges: Set<Int>
        var vertices: Set<Int> = []
    }

    private func slots(of group: Group) -> [Slot] {
        group.edges.sorted().map { graph.edges[$0].slot } + group.vertices.sorted().map { graph.vertices[$0].slot }
    }

    /// Remembers which names have a value before an optional part. Returns the names remembered before.
    private mutating func enterOptional() -> Set<String>? {
        defer { namesOutside = namesOutside ?? available }
        return namesOutside
    }

    /// Plans the part between two optional relationships that each start at a known node. The result has everything
    /// that either of them leads to, once. Where one of the two relationships is missing, it is null.
    private mutating func followJoin(_ first: Int, _ second: Int, _ group: Group) throws(GraphError) {
        let outside = planner.steps
        var joined = group
        joined.edges.insert(second)
        let outputs = slots(of: joined)
        let (fromFirst, finder) = try joinBranch(first, second, group.edges)
        var (fromSecond, _) = try joinBranch(second, first, group.edges)
        // Results that both relationships lead to have already been found from the first one.
        var compiler = planner.compiler()
        let name = Expression(.variable(graph.edges[first].name), at: graph.edges[first].pattern.offset)
        fromSecond.append(
            .filter(try compiler.compilePredicate(Expression(.isNull(name), at: name.offset)), isLenient: false))
        let union = Step.union(
            [.init(steps: fromFirst, columns: outputs), .init(steps: fromSecond, columns: outputs)], outputs: outputs)
        let names = namesOutside
        self = finder
        namesOutside = names
        planner.steps = outside + [.optional([union], nulls: outputs, row: planner.context.slot(.node))]
    }

    /// Follows the relationship `certain` and everything behind it, and then the other one, where it exists.
    ///
    /// - Returns: the steps, and the state of the planner after them.
    private func joinBranch(
        _ certain: Int, _ other: Int, _ between: Set<Int>
    ) throws(GraphError) -> (steps: [Step], after: MatchPlanner) {
        var branch = self
        _ = branch.enterOptional()
        planner.steps = []
        try branch.follow(certain)
        try branch.follow(between.subtracting([certain, other]))
        let lead = planner.steps
        planner.steps = []
        try branch.follow(other)
        let inner = planner.steps
        return (lead + [.optional(inner, nulls: [graph.edges[other].slot], row: planner.context.slot(.node))], branch)
    }
}
