internal import Cypher
internal import GraphModel

extension MatchPlanner {
    /// A condition by its number, with its side that reads the vertex, and the other one.
    typealias Equality = (condition: Int, own: Expression, other: Expression)

    /// The equalities between a vertex alone and what the rows have by now: `b.day = a.day`.
    func equalities(of vertex: Int) -> [Equality] {
        guard planner.options.usesIndexes, planner.context.dialect == .cypher9 else { return [] }
        let name = graph.vertices[vertex].name
        return conditions.enumerated().flatMap { index, condition -> [Equality] in
            guard !condition.isSettled, condition.names.subtracting(available) == [name],
                case .compare(.equal, let left, let right) = condition.expression.kind
            else { return [] }
            return [(index, left, right), (index, right, left)].filter { _, own, other in
                own.variables == [name] && !other.variables.isEmpty && !other.variables.contains(name)
            }
        }
    }

    /// The conditions that read only a vertex and may leave few of its nodes, by their numbers.
    func ownConditions(of vertex: Int) -> [Int] {
        guard planner.options.usesIndexes, planner.context.dialect == .cypher9 else { return [] }
        return conditions.indices.filter { index in
            if case .hasLabels = conditions[index].expression.kind { return false }
            return !conditions[index].isSettled
                && conditions[index].expression.variables == [graph.vertices[vertex].name]
        }
    }

    /// A table of nodes in place of the scan for a vertex; nil when no equality connects it with the rows, and it has no
    /// conditions of its own that each row would test again.
    mutating func join(_ vertex: Int, label: String?) throws(GraphError) -> Step.Join? {
        var join = Step.Join(slot: graph.vertices[vertex].slot, label: label)
        for equality in equalities(of: vertex) {
            let (own, other) = (try planner.compile(equality.own), try planner.compile(equality.other))
            // Entities are numbered by their ids, but values that hold entities are not.
            if case .slot(let slot) = other.shape, slot.isID { continue }
            guard !equality.own.isVariable, own.slots == [join.slot], !own.isRandom, !other.isRandom else { continue }
            join.nodeKeys.append(own)
            join.rowKeys.append(other)
            conditions[equality.condition].joinedSlot = join.slot
        }
        for index in !join.nodeKeys.isEmpty || scannedCount > 4 ? ownConditions(of: vertex) : [] {
            var compiler = planner.compiler()
            let test = try compiler.compilePredicate(conditions[index].expression)
            guard test.slots == [join.slot], !test.isRandom else { continue }
            join.tests.append(test)
            conditions[index].joinedSlot = join.slot
        }
        return join.nodeKeys.isEmpty && join.tests.isEmpty ? nil : join
    }
}
