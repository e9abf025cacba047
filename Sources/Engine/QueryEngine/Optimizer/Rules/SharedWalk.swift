internal import Cypher
internal import GraphModel

extension Step {
    /// Lets the walks of all rows share what they find above the same node: see ``AncestorLists``.
    struct SharedWalk: Sendable {
        /// Conditions on the end of a walk. Later steps test them again, so the walk may leave out nodes for which
        /// they are not true. It keeps those for which the last one gives an error.
        let conditions: [CompiledPredicate]
    }
}

extension Optimizer {
    /// In a forest no node has more parents.
    private static let parentCountMaximum = 1.0

    /// Marks the directed walks without a greatest length of which only the ends are read, if they are likely to lead up a tree.
    ///
    /// Nothing else of the row may decide where such a walk goes. Then its ends depend on its start alone.
    func shareWalks() {
        for index in steps.indices {
            guard case .expand(var walk) = steps[index], walk.dependsOnlyOnStart,
                estimator.fanOut(of: walk) <= Self.parentCountMaximum,
                steps.liveSlots(after: needed)[index + 1].isDisjoint(with: walk.pathSlots)
            else { continue }
            var conditions: [CompiledPredicate] = []
            for step in steps[(index + 1)...] {
                guard case .filter(let test, _) = step, !test.isRandom else { break }
                if test.slots == [walk.to] { conditions.append(test) }
                // A later condition could drop the row for which this one gives an error.
                if test.mayFail { break }
            }
            walk.sharedWalk = Step.SharedWalk(conditions: conditions)
            steps[index] = .expand(walk)
        }
    }
}

extension Step.Expansion {
    fileprivate var dependsOnlyOnStart: Bool {
        guard let length, length.maximum == nil, lengthBound == nil, length.minimum ?? 1 <= 1 else { return false }
        return direction != .both && !isInto && hopTests == nil && unique.isEmpty && used.isEmpty
    }
}
