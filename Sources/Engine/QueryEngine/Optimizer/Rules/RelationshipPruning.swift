internal import Cypher
internal import GraphModel

// Lets expansions leave out the ids of relationships that the query itself does not read.
extension [Step] {
    /// With more of them, reading the ids costs less than comparing nodes.
    private static let usedCountMaximum = 4

    /// It comes behind the other rewrites, because these know neither of its forms.
    func withoutUnreadRelationships(needed: Set<Slot>) -> [Step] {
        var (steps, live) = (self, needed)
        guard
            contains(where: {
                if case .expand(let own) = $0 { own.length != nil || !own.unique.isEmpty } else { false }
            })
        else { return self }
        for index in indices.reversed() {
            defer { live = [steps[index]].liveSlots(after: live)[0] }
            guard case .expand(var expansion) = steps[index] else { continue }
            if expansion.length != nil {
                steps.readOnlyLengths(at: index)
            } else if !expansion.isInto, !live.contains(expansion.relationship), !isBeforeExpandInto(index),
                expansion.unique.count <= Self.usedCountMaximum, let used = usedRelationships(of: expansion)
            {
                (expansion.used, expansion.unique) = (used, [])
                steps[index] = .expand(expansion)
            }
        }
        return steps
    }

    /// The two may become one operator.
    private func isBeforeExpandInto(_ index: Int) -> Bool {
        if case .expand(let next)? = dropFirst(index + 1).first { next.isInto } else { false }
    }

    /// Lets a variable length make no list for each path, if an aggregation reads nothing but the lengths.
    private mutating func readOnlyLengths(at index: Int) {
        guard case .expand(var expansion) = self[index],
            let end = self[(index + 1)...].firstIndex(where: {
                !$0.isFilter || $0.reads.contains(expansion.relationship)
            }),
            case .aggregate(var keys, var aggregates) = self[end]
        else { return }
        let list = expansion.relationship
        var readsList = aggregates.contains { $0.parameter?.slots.contains(list) == true }
        func ofLength(_ expression: Compiled) -> Compiled {
            if case .length(list) = expression.shape { return .reading(list) }
            readsList = readsList || expression.slots.contains(list)
            return expression
        }
        for place in keys.indices { keys[place].expression = ofLength(keys[place].expression) }
        for place in aggregates.indices { aggregates[place].argument = aggregates[place].argument.map(ofLength) }
        if readsList { return }
        expansion.tellsOnlyLength = true
        (self[index], self[end]) = (.expand(expansion), .aggregate(keys: keys, aggregates: aggregates))
    }

    /// The earlier relationships of the pattern, each of which may be among those of an expansion. nil when the nodes of
    /// the rows do not tell that.
    func usedRelationships(of own: Step.Expansion) -> [UsedRelationship]? {
        let used = own.unique.compactMap { other -> UsedRelationship? in
            for case .expand(let earlier) in self where earlier.relationship == other.slot {
                guard earlier.length == nil,
                    own.types.isEmpty
                        || !earlier.types.isEmpty
                            && earlier.types.allSatisfy({ type in own.types.contains { codeUnitsEqual($0, type) } })
                else { return nil }
                // Two directed relationships have their corresponding ends here.
                var ends = other.onlyWhereToIs.map { (near: other.onlyWhereFromIs ?? own.from, far: $0) }
                if own.direction == .both, own.from == earlier.from { ends = (earlier.from, earlier.to) }
                if own.direction == .both, own.from == earlier.to { ends = (earlier.to, earlier.from) }
                return ends.map { UsedRelationship(near: $0.near, far: $0.far) }
            }
            return nil
        }
        return used.count == own.unique.count ? used : nil
    }
}
