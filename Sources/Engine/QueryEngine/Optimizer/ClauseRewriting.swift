internal import Cypher

extension [Clause] {
    /// Applies the rules on clauses, so that each MATCH knows as much as possible about where to begin.
    ///
    /// - Parameter hasVariables: whether the clauses see variables from outside.
    func rewritten(hasVariables: Bool, _ context: PlanContext) -> [Clause] {
        guard context.dialect == .cypher9 else { return self }
        return selectingShortestPaths(hasVariables: hasVariables, context)
            .joiningMatches(hasVariables: hasVariables, context)
            .pushingDownPredicates(hasVariables: hasVariables, context)
            // A WITH that has lost its WHERE may no longer be in the way.
            .joiningMatches(hasVariables: hasVariables, context)
    }
}
