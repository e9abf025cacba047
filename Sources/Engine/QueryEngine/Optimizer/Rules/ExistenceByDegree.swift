internal import Cypher
internal import GraphModel
internal import Storage

extension Optimizer {
    /// Tests the degree of a node where it only matters whether it has a relationship.
    func testExistenceByDegrees() {
        testAbsenceByDegrees()
        testPresenceByDegrees()
    }

    /// Keeps the nodes with relationships in place of an expansion of which nothing is read, before DISTINCT or the like.
    private func testPresenceByDegrees() {
        guard let end = steps.firstIndex(where: { $0.ignoresEqualRows != nil }),
            steps[end].ignoresEqualRows == true
        else { return }
        let projections = steps[..<end].reversed().prefix { if case .project = $0 { $0.isRowByRow } else { false } }
        let behind = end - projections.count
        guard let found = LabelledExpansion(endOf: steps[..<behind]), found.isPlain,
            let used = usedRelationships(of: found),
            steps.liveSlots(after: needed)[behind].isDisjoint(with: steps[found.start].writes)
        else { return }
        let count = degree(found, less: used)
        steps[found.start..<behind] = [.filter(count.test(isConnected: true), isLenient: false)]
    }

    /// Leaves out the nodes with relationships before `OPTIONAL MATCH (a)-[r]->() WITH … WHERE r IS NULL`.
    private func testAbsenceByDegrees() {
        for index in steps.indices.dropLast().reversed() {
            guard case .optional(let inner, let nulls, _) = steps[index],
                case .filter(let predicate, false) = steps[index + 1],
                case .isNull(.column(let slot))? = predicate.vector,
                nulls.contains(slot), let found = LabelledExpansion(endOf: inner[...]), found.start == 0,
                found.isPlain, found.expansion.unique.isEmpty
            else { continue }
            steps.insert(.filter(degree(found).test(isConnected: false), isLenient: false), at: index)
        }
    }

}
