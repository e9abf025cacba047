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
            if side.isSame(as: element) {
                return planner.context.allows(.entitySeek) ? (.equalEntity, .entityList) : nil
            }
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
            if let comparison = ElementIDComparison(lowered: condition.expression) {
                add(comparison.value, modes(comparison.id).map { comparison.isWithList ? $0.list : $0.one })
                continue
            }
            switch (planner.context.allows(.entitySeek) ? condition.expression.asMembership : condition.expression).kind
            {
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
        guard planner.context.allows(.entitySeek), edge.pattern.length == nil, edge.pattern.repeated == nil,
            edge.shortest == .none,
            !isBound(edge: index)
        else { return nil }
        return idSeek(of: edge.name)
    }

    /// The nodes that a condition such as `(a)-->(b)` leaves for a vertex, as a list; nil when it has no such condition. The
    /// other end must be known, or have a label and properties.
    func neighbours(_ vertex: Int) -> Compiled? {
        let name = graph.vertices[vertex].name
        for condition in conditions where planner.context.allows(.entitySeek) && !condition.isSettled {
            if case .subquery(let kind, _) = condition.expression.kind, kind != .exists { continue }
            guard let part = condition.expression.barePattern, part.relationships.count == 1, part.selector == nil,
                part.shortest == .none, part.relationships[0].length == nil, part.relationships[0].repeated == nil,
                condition.names.subtracting(available) == [name],
                case let others = part.nodes.filter({ $0.variable != name }), others.count == 1,
                others[0].variable.flatMap(planner.scope.find) != nil
                    || !others[0].labels.isEmpty && others[0].properties != nil,
                part.expressions.allSatisfy({ $0.first(where: \.isRandom) == nil })
            else { continue }
            // Without the vertex's variable, the pattern introduces one of that name.
            var scope = Scope()
            for variable in planner.scope.variables where variable.name != name { scope.add(variable) }
            var compiler = ExpressionCompiler(planner.context, scope)
            let end = Expression(.variable(name), at: part.offset)
            // What is wrong with the condition shows when it is compiled as it stands.
            return try? compiler.compile(
                Expression(.patternComprehension(part, predicate: nil, result: end), at: part.offset))
        }
        return nil
    }

    func compile(idsOf seek: IDSeekCandidate) throws(GraphError) -> Compiled {
        seek.mode.takesList ? try planner.compile(searchedList: seek.ids) : try planner.compile(seek.ids)
    }

    mutating func add(_ seek: IDSeekCandidate, vertex: Int) throws(GraphError) {
        conditions[seek.condition].isSettled = true
        if seek.mode.takesEntities { planner.context.record(.entitySeek) }
        planner.steps.append(.nodesByID(graph.vertices[vertex].slot, try compile(idsOf: seek), seek.mode))
        try bind(vertex)
    }
}
