internal import Cypher
internal import GraphModel

/// A condition that tells which entities an element can be: `id(v) = x` or `id(v) IN x`, whose x is already known. The same
/// goes for `elementId(v)`, and for `v` itself.
struct IDSeekCandidate {
    /// Its index.
    let condition: Int
    let ids: Expression
    let mode: Step.IDSeekMode

    /// Whether it is taken before any index. A list of entities is often a long one that an earlier clause has collected.
    var isPreferred: Bool { mode != .entityList }
}

extension MatchPlanner {
    /// nil when the element has no such condition.
    func idSeek(of name: String) -> IDSeekCandidate? {
        let element = Expression(.variable(name), at: 0)
        func modes(_ side: Expression) -> (one: Step.IDSeekMode, list: Step.IDSeekMode)? {
            if side.isSame(as: element) { return planner.context.rewords ? (.equalEntity, .entityList) : nil }
            guard case .function(let function, _, let arguments) = side.kind, arguments.count == 1,
                arguments[0].isSame(as: element)
            else { return nil }
            return ["id": (.equal, .list), "elementid": (.equalElementID, .elementIDList)][function]
        }
        var found: [IDSeekCandidate] = []
        for (index, condition) in conditions.enumerated() where !condition.isSettled && condition.names.contains(name) {
            guard condition.names.subtracting([name]).isSubset(of: available) else { continue }
            func add(_ ids: Expression, _ mode: Step.IDSeekMode?) {
                guard let mode, !ids.variables.contains(name) else { return }
                found.append(IDSeekCandidate(condition: index, ids: ids, mode: mode))
            }
            switch (planner.context.rewords ? condition.expression.asMembership : condition.expression).kind {
            case .compare(.equal, let left, let right):
                add(right, modes(left)?.one)
                add(left, modes(right)?.one)
            case .in(let left, let right): add(right, modes(left)?.list)
            default: continue
            }
        }
        return found.first(where: \.isPreferred) ?? found.first
    }

    /// The same for an edge that stands for one relationship.
    func idSeek(edge index: Int) -> IDSeekCandidate? {
        let edge = graph.edges[index]
        guard planner.context.rewords, edge.pattern.length == nil, edge.pattern.repeated == nil, edge.shortest == .none,
            !isBound(edge: index)
        else { return nil }
        return idSeek(of: edge.name)
    }

    mutating func add(_ seek: IDSeekCandidate, vertex: Int) throws(GraphError) {
        conditions[seek.condition].isSettled = true
        planner.steps.append(.nodesByID(graph.vertices[vertex].slot, try planner.compile(seek.ids), seek.mode))
        try bind(vertex)
    }
}
