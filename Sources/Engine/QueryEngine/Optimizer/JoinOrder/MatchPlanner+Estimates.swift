internal import Cypher
internal import GraphModel
internal import Storage

// A pattern that has to begin with many nodes begins where the fewest rows arise. Samples tell how strict its
// conditions are.
extension MatchPlanner {
    /// Each vertex is tried as the start, with all edges.
    private static let estimatedEdgeCountMaximum = 8

    /// A vertex from which the pattern takes less than half of the work; nil when there is none.
    ///
    /// - Parameter rowCount: the number of nodes that the scan or look-up for `usual` is expected to find.
    mutating func betterStart(than usual: Int, finding rowCount: Double, among vertices: [Int], _ edges: Set<Int>)
        -> Int?
    {
        guard planner.context.rewords, bound.isEmpty, vertices.count > 1,
            rowCount >= Double(planner.options.sampledRowCountMinimum),
            1...Self.estimatedEdgeCountMaximum ~= edges.count, vertices.allSatisfy({ equalities(of: $0).isEmpty }),
            graph.connected(with: [usual]).isSuperset(of: vertices)
        else { return nil }
        sample(vertices, edges)
        // A start is tested on all nodes of its label. A calculation might fail for one that the pattern never reaches.
        let safe = vertices.filter { ownConditions(of: $0).allSatisfy { conditions[$0].expression.isPlainCondition } }
        let costs = safe.map { (vertex: $0, work: work(from: $0, edges)) }
        guard let best = costs.min(by: { $0.work < $1.work }), 2 * best.work < work(from: usual, edges) else {
            return nil
        }
        return best.vertex
    }

    /// For so many nodes of a vertex, following the pattern from each costs as much as finding all matches at once. nil when
    /// that is not a small part of its nodes.
    mutating func breakEvenRowCount(from name: String) -> Int? {
        let (vertices, edges) = (Array(graph.vertices.indices), Set(graph.edges.indices))
        guard let own = graph.vertices.firstIndex(where: { codeUnitsEqual($0.name, name) }),
            1...Self.estimatedEdgeCountMaximum ~= edges.count, graph.connected(with: [own]).count == vertices.count,
            // All matches may reach entities that no row's subquery does, so no condition may fail.
            conditions.allSatisfy(\.expression.isPlainCondition), conditions.contains(where: { $0.names != [name] })
        else { return nil }
        let best = leastWork(vertices, edges)
        let all = work(from: own, edges)
        return 4 * best < all ? Int(best / all * population(own).count) : nil
    }

    /// The work of following the edges from the best of their vertices.
    mutating func leastWork(_ vertices: [Int], _ edges: Set<Int>) -> Double {
        guard edges.count <= Self.estimatedEdgeCountMaximum else { return .infinity }
        sample(vertices, edges)
        return vertices.map { work(from: $0, edges) }.min() ?? .infinity
    }

    private mutating func sample(_ vertices: [Int], _ edges: Set<Int>) {
        guard sampledShares.isEmpty else { return }
        for vertex in vertices { sampledShares[graph.vertices[vertex].name] = share(ofVertex: vertex) }
        for edge in edges { sampledShares[graph.edges[edge].name] = share(ofEdge: edge) }
    }

    /// The number of nodes that a look-up finds, by a sample; nil when its values are not known yet.
    func sampledRowCount(_ seek: SeekCandidate, of name: String) -> Double? {
        let (context, served) = (planner.context, seek.conditions.map { conditions[$0].expression })
        guard context.rewords, served.allSatisfy({ $0.canBeSampled && $0.variables == [name] }) else { return nil }
        let key = ([seek.name] + served.map(\.text)).map(CodeUnitKey.init)
        if let known = context.sampledRowCounts[key] { return known }
        let sample = Sample(of: .node, planner.transaction.token(.label, seek.name), context)
        context.sampledRowCounts[key] = sample.share(of: name, meeting: served).map { $0 * Double(count(seek.name)) }
        return context.sampledRowCounts[key]
    }

    /// The rarest label of a vertex, and the number of its nodes.
    func population(_ vertex: Int) -> (label: String?, count: Double) {
        let label = labels(of: vertex).min { count($0) < count($1) }
        return (label, Double(label.map(count) ?? planner.transaction.nodeCount()))
    }

    /// The share of the vertex's population that meets its conditions.
    private func share(ofVertex vertex: Int) -> Double {
        let (label, count) = population(vertex)
        let token = label.flatMap { planner.transaction.token(.label, $0) }
        let share = share(of: graph.vertices[vertex].name, .node, token)
        guard let seek = seek(vertex: vertex), case .equal = seek.probe else { return share }
        return min(share, seek.rowCount / max(count, 1))
    }

    private func share(ofEdge index: Int) -> Double {
        let edge = graph.edges[index]
        guard edge.pattern.length == nil else { return 1 }
        let types = edge.pattern.types
        let token = types.count == 1 ? planner.transaction.token(.relationshipType, types[0]) : nil
        return share(of: edge.name, .relationship, token)
    }

    private func share(of name: String, _ type: VariableType, _ token: TokenID?) -> Double {
        let own = conditions.map(\.expression).filter { condition in
            if case .hasLabels = condition.kind { false } else { condition.variables == [name] }
        }
        let tried = own.filter(\.canBeSampled)
        let found = tried.isEmpty ? nil : Sample(of: type, token, planner.context).share(of: name, meeting: tried)
        return own.filter { found == nil || !$0.canBeSampled }.reduce(found ?? 1) { $0 * $1.guessedShare }
    }

    /// Roughly the number of rows that are made when the edges are followed from a vertex, the strictest one first.
    private func work(from start: Int, _ edges: Set<Int>) -> Double {
        func passing(_ name: String) -> Double { sampledShares[name] ?? 1 }
        let count = population(start).count
        var rows = count * passing(graph.vertices[start].name)
        // A scan tests several nodes in the time that a relationship takes.
        var work = min(count / 2, seek(vertex: start).map { max(rows, min($0.rowCount, 10 * rows)) } ?? .infinity)
        var (reached, left) = (Set([start]), edges.sorted())
        func growth(_ index: Int) -> (read: Double, kept: Double) {
            let edge = graph.edges[index]
            let (near, far) = reached.contains(edge.from) ? (edge.from, edge.to) : (edge.to, edge.from)
            var degree = relationshipCount(edge.pattern) / max(population(near).count, 1)
            if let length = edge.pattern.length {
                degree = (0..<min(length.maximum ?? 4, 4)).reduce(1) { product, _ in product * max(degree, 1) }
            }
            if reached.contains(far) { return (2, 0.1) }
            return (degree, degree * passing(edge.name) * passing(graph.vertices[far].name))
        }
        while let next = left.filter({ !reached.isDisjoint(with: [graph.edges[$0].from, graph.edges[$0].to]) })
            .min(by: { growth($0).kept < growth($1).kept })
        {
            work += rows * (1 + growth(next).read)
            rows *= growth(next).kept
            reached.formUnion([graph.edges[next].from, graph.edges[next].to])
            left.removeAll { $0 == next }
        }
        return work + rows
    }
}

extension Expression {
    /// The share of the rows that meet it, where nothing is known.
    fileprivate var guessedShare: Double {
        switch kind {
        case .compare(.equal, _, _): 0.05
        case .in, .stringMatch: 0.1
        case .compare(.notEqual, _, _), .not: 0.9
        default: 0.4
        }
    }
}
