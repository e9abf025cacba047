// The steps for quantified path patterns and path selectors.
extension Step {
    /// A part of a path: a pattern of a fixed length that is matched several times in a row.
    struct Stretch: Sendable {
        /// Find the matches that begin at the node in `start`.
        let steps: [Step]
        /// Where `steps` put the nodes and relationships of a match, in the order in which they are written.
        let elements: [Slot]
        /// Whether the pattern is followed against that order.
        let isReversed: Bool
        /// How often the pattern is matched.
        let minimum: Int
        let maximum: Int
        /// Gets all relationships: a list, or the only one.
        let relationships: Slot
        /// The slots that get a list with one of `elements` from each match.
        let groups: [(element: Int, slot: Slot)]
        /// The node at which the stretch ends.
        let to: Slot
        /// Whether the row has that node already.
        let isInto: Bool

        var start: Slot { elements[isReversed ? elements.count - 1 : 0] }
        /// The number of relationships in one match.
        var hopCount: Int { elements.count / 2 }
        var reads: Set<Slot> { steps.liveSlots(after: Set(elements))[0].subtracting([start]).union(isInto ? [to] : []) }
        var writes: Set<Slot> { Set([relationships] + groups.map(\.slot) + (isInto ? [] : [to])) }
        var text: String { "{\(minimum),\(maximum == .max ? "" : String(maximum))} #\(to.index)" }
    }

    /// Finds all paths along one stretch.
    struct Repetition: Sendable {
        let from: Slot
        let stretch: Stretch
        /// Relationships of the same MATCH, or lists of them, that must not be used again.
        let unique: [Slot]
    }

    /// Finds the shortest paths along several stretches, for each node at which such paths end.
    struct PathSelection: Sendable {
        let from: Slot
        let stretches: [Stretch]
        /// For each stretch, the conditions on the node at its end.
        let endTests: [[CompiledPredicate]]
        /// Drop a row with a whole path unless that meets the other conditions of the pattern.
        let wholeTests: [Step]
        let count: Compiled
        let countsGroups: Bool

        var writes: Set<Slot> { stretches.reduce(into: []) { $0.formUnion($1.writes) } }

        var reads: Set<Slot> {
            var slots = wholeTests.liveSlots(after: [from])[0]
            for stretch in stretches { slots.formUnion(stretch.reads) }
            for test in endTests.joined() { slots.formUnion(test.slots) }
            return slots.subtracting(writes)
        }
    }
}
