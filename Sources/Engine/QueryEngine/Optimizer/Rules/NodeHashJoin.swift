internal import Cypher
internal import GraphModel

extension Step {
    /// Joins each row with the matches of a sub-pattern that have the same node: see ``HashJoinPlan``.
    struct HashJoin: Sendable {
        let node: Slot
        /// Finds all matches. It reads only slots that are likely to be the same in all rows.
        let build: [Step]
        /// Finds the matches of a row from its node.
        let nestedLoop: [Step]
        /// The other nodes and the relationships of a match.
        let produced: [Slot]
        /// Numbers the rows for the nested loop.
        let row: Slot
        /// For so many rows the nested loop costs as much as the build side.
        let breakEvenRowCount: Int
        /// Whether it is a semi-join: nothing reads a match, and equal rows make no difference.
        var wantsOneMatch = false
    }
}

extension MatchPlanner {
    /// A planner for some edges on their own. Of the rows it knows only the constants.
    ///
    /// It may meet entities that no row leads to, so it gets only conditions that cannot fail.
    func buildSide(_ edges: [Int]) -> MatchPlanner {
        var side = self
        side.bound = bound.filter { constantSlots.contains(graph.vertices[$0].slot) }
        side.available = Set(side.bound.map { graph.vertices[$0].name })
        side.conditions = movableConditions(edges).map { index in
            var condition = conditions[index]
            condition.isSettled = condition.names.isSubset(of: side.available)
            return condition
        }
        side.hints = []
        (side.done, side.scannedCount, side.followsRows, side.mayHashJoin) = ([], 0, false, false)
        return side
    }

    private func movableConditions(_ edges: [Int]) -> [Int] {
        let own = Set(graph.ends(of: edges).map { graph.vertices[$0].name } + edges.map { graph.edges[$0].name })
        return conditions.indices.filter { index in
            let condition = conditions[index]
            return !condition.names.isEmpty && condition.names.isSubset(of: own)
                && !condition.expression.mayFailAsCondition(in: planner.scope)
                && condition.expression.variables.subtracting(own).allSatisfy { name in
                    planner.scope.find(name).map { constantSlots.contains($0.slot) } ?? false
                }
        }
    }

    /// - Parameters:
    ///   - edges: single relationships that meet the rest of the pattern only at `vertex` and at constants.
    ///   - match: adds the steps of the build side.
    mutating func addHashJoin(
        on vertex: Int, _ edges: [Int], breakEvenRowCount: Int, match: (inout MatchPlanner) throws(GraphError) -> Void
    ) throws(GraphError) {
        let moved = movableConditions(edges)
        var (builder, loop) = (buildSide(edges), self)
        (loop.conditions, loop.done, loop.mayHashJoin) = (moved.map { conditions[$0] }, [], false)
        loop.hints = []
        let join = Step.HashJoin(
            node: graph.vertices[vertex].slot,
            build: try planner.nested { () throws(GraphError) in try match(&builder) },
            nestedLoop: try planner.nested { () throws(GraphError) in try loop.follow(Set(edges)) },
            produced: graph.ends(of: edges).subtracting(bound).sorted().map { graph.vertices[$0].slot }
                + edges.map { graph.edges[$0].slot },
            row: planner.context.slot(.node), breakEvenRowCount: breakEvenRowCount)
        planner.steps.append(.hashJoin(join))
        planner.context.record(.nodeHashJoin)
        try markJoined(Set(edges), settling: moved)
    }
}
