internal import Cypher
internal import GraphModel

/// The look-ups for a condition such as `n.id = 1 OR n.name = 'Ann'`, where an index serves each alternative.
struct AlternativeSeeks {
    /// The index of the condition.
    let condition: Int
    /// For each alternative a planner whose conditions are its parts and those that help them, and its look-up there.
    let branches: [(alternative: Expression, planner: MatchPlanner, seek: SeekCandidate)]

    var rowCount: Double { branches.reduce(0) { $0 + $1.seek.rowCount } }
}

extension MatchPlanner {
    /// Each alternative tests all earlier ones.
    private static let alternativeCountMaximum = 8

    /// nil when no condition of the vertex has alternatives that indexes serve.
    func alternativeSeeks(_ vertex: Int) -> AlternativeSeeks? {
        guard planner.context.dialect == .cypher9 else { return nil }
        let name = graph.vertices[vertex].name
        for (index, condition) in conditions.enumerated() where !condition.isSettled {
            let alternatives = condition.expression.disjuncts
            guard 2...Self.alternativeCountMaximum ~= alternatives.count, condition.names.contains(name),
                condition.names.subtracting([name]).isSubset(of: available),
                condition.expression.first(where: { $0.isRandom || $0.looksAround }) == nil
            else { continue }
            // Alternative labels need the other conditions. Other alternatives need the labels.
            let others = conditions.filter { other in
                if case .hasLabels = other.expression.kind { return other.names == [name] }
                return condition.expression.kind.alternativeLabels != nil
            }
            let branches = alternatives.compactMap { alternative in
                var own = self
                own.conditions = others + alternative.conjuncts.map(condition.with)
                return own.seek(vertex: vertex).map { (alternative, own, $0) }
            }
            if branches.count == alternatives.count { return AlternativeSeeks(condition: index, branches: branches) }
        }
        return nil
    }

    /// Adds one look-up after the other. Each leaves out the nodes that an earlier one has found.
    mutating func add(_ seeks: AlternativeSeeks, _ vertex: Int) throws(GraphError) {
        let (slot, outside) = (graph.vertices[vertex].slot, planner.steps)
        var branches: [Step.Branch] = []
        for (index, branch) in seeks.branches.enumerated() {
            planner.steps = []
            var own = branch.planner
            try own.add(branch.seek, slot, of: graph.vertices[vertex].name)
            try planner.add(filter: branch.alternative)
            for (earlier, _, _) in seeks.branches[..<index] {
                let truth = [earlier, Expression(.literal(.boolean(false)), at: 0)]
                let isTrue = Expression(.function("coalesce", distinct: false, truth), at: earlier.offset)
                try planner.add(filter: Expression(.not(isTrue), at: earlier.offset))
            }
            branches.append(.init(steps: planner.steps, columns: [slot]))
        }
        planner.steps = outside + [.union(branches, outputs: [slot])]
        conditions[seeks.condition].isSettled = true
    }
}

extension MatchPlanner.Condition {
    /// A part of this condition, as one of its own.
    fileprivate func with(_ part: Expression) -> Self {
        Self(
            expression: part, names: names.intersection(part.variables), mayFail: false, isOfPattern: false,
            asksForNull: false)
    }
}
