internal import Cypher
internal import GraphModel
internal import Storage

extension Vector {
    /// Compares a property with a date or time by abbreviated keys. Only values with the key of the bound are decoded.
    ///
    /// - Parameter keys: memory for the keys.
    func compare(
        _ comparison: Expression.Comparison, _ slot: Slot, _ name: Int, with bound: Temporal, keys: Vector,
        _ frame: Frame
    ) -> Bool {
        let (ids, areNodes, word) = (frame.batch.columns[slot.index].ids, slot.holding == .node, bound.orderKey)
        let (transaction, key) = (frame.transaction, frame.token(name))
        guard transaction.readOrderKeys(key, bound.sort, of: ids, areNodes: areNodes, into: keys) else { return false }
        frame.hitCount &+= ids.count
        let cells = keys.cells
        guard bound.sort != .date, cells.rows.contains(where: { cells.words[$0] == word }) else {
            return compare(comparison, keys, with: .integer(word))
        }
        for row in cells.rows where !cells.isNull[row] {
            guard cells.words[row] == word else {
                cells.words[row] = cells.words[row] < word ? -1 : 1
                continue
            }
            let value =
                areNodes
                ? transaction.property(key, ofNode: NodeID(ids[row]))
                : transaction.property(key, ofRelationship: RelationshipID(ids[row]))
            guard case .temporal(let temporal) = value else { return false }
            cells.words[row] = Int64(temporal.content.order(bound))
        }
        return compare(comparison, keys, with: .integer(0))
    }
}
