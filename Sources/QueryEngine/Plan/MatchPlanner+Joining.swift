internal import Cypher
internal import GraphModel

extension MatchPlanner {
    /// The equalities between a vertex alone and what the rows have by now: `b.day = a.day`.
    func equalities(of vertex: Int) -> [(own: Expression, other: Expression)] {
        guard planner.options.usesIndexes, planner.context.dialect == .cypher9 else { return [] }
        let name = graph.vertices[vertex].name
        return conditions.flatMap { condition -> [(own: Expression, other: Expression)] in
            guard !condition.isSettled, condition.names.subtracting(available) == [name],
                case .compare(.equal, let left, let right) = condition.expression.kind
            else { return [] }
            return [(left, right), (right, left)].filter { own, other in
                own.variables == [name] && !other.variables.isEmpty && !other.variables.contains(name)
            }
        }
    }

    /// A hash join in place of the scan for a vertex; nil when no equality connects it with the rows.
    func join(_ vertex: Int, label: String?) throws(GraphError) -> Step? {
        var join = Step.Join(slot: graph.vertices[vertex].slot, label: label)
        for equality in equalities(of: vertex) {
            let (own, other) = (try planner.compile(equality.own), try planner.compile(equality.other))
            // Entities are numbered by their ids, but values that hold entities are not.
            if case .slot(let slot) = other.shape, slot.isID { continue }
            guard !equality.own.isVariable, own.slots == [join.slot], !own.isRandom, !other.isRandom else { continue }
            join.nodeKeys.append(own)
            join.rowKeys.append(other)
        }
        return join.nodeKeys.isEmpty ? nil : .join(join)
    }
}
