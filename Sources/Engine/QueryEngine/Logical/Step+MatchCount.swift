internal import GraphModel

extension Step {
    /// Multiplies the number of matches that a row stands for by those of a tree at one of its nodes: see ``MatchCountPlan``.
    struct MatchCount: Sendable {
        struct Branch: Sendable {
            let expansion: Expansion
            /// They read only the end of the expansion.
            var filters: [CompiledPredicate] = []
            /// They start at the end of the expansion.
            var children: [Branch] = []
            /// Whether its nodes are likely to come several times.
            var isMemoised = false

            /// Only at the root of a tree.
            var mask: Mask?
        }

        /// The ends and relationships of an expansion that do not count for a row: see ``MaskedCounter``.
        struct Mask: Sendable {
            /// For `end <> node`.
            var nodes: [Slot] = []
            /// For `NOT (node)-[:T]-(end)`. Types are numbers in the plan's ``References``.
            var neighbours: [(node: Slot, direction: Direction, types: [Int])] = []
            var used: [UsedRelationship] = []
            var texts: [String] = []

            var reads: [Slot] { nodes + neighbours.map(\.node) + used.flatMap { [$0.near, $0.far] } }
        }

        let branch: Branch
        /// Whether a row without a match counts once.
        let isOptional: Bool
        /// The number so far, and the new one. These columns hold numbers in place of ids.
        let factor: Slot?
        let product: Slot
    }
}
