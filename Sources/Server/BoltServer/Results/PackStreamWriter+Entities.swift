package import BoltProtocol
package import GraphModel
package import Storage

extension PackStreamWriter {
    /// Writes any value; entities as the transaction sees them. Call `requireRoom` afterwards.
    package mutating func value(_ value: Value, _ form: ValueForm, in transaction: Transaction) {
        self.value(value, form) { writer, entity in
            guard writer.makeRoom(for: 0) else { return }
            switch entity {
            case .node(let id): writer.node(id, form, in: transaction)
            case .relationship(let id): writer.relationship(id, form, in: transaction)
            case .path(let path): writer.path(path, form, in: transaction)
            default: writer.null()
            }
        }
    }

    /// As `elementId()` gives it; negative for what exists only in this result.
    private mutating func elementID(_ id: UInt64, _ kind: ElementID.Kind) {
        string(ElementID.text(Int64(bitPattern: id), kind))
    }

    private mutating func number(_ id: UInt64) { value(Int64(bitPattern: id)) }

    private mutating func properties(
        _ properties: [(key: TokenID, value: Value)], _ form: ValueForm, in transaction: Transaction
    ) {
        guard makeRoom(for: properties.reduce(0) { $0 + $1.value.byteCount }) else { return }
        map(count: properties.count)
        for (key, value) in properties {
            string(transaction.name(.propertyKey, key))
            self.value(value, form)
        }
    }

    /// A node that the transaction has deleted has neither labels nor properties.
    private mutating func node(_ id: NodeID, _ form: ValueForm, in transaction: Transaction) {
        structure(0x4E, fieldCount: form.hasElementIDs ? 4 : 3)
        number(id.rawValue)
        let labels = transaction.labels(of: id)
        list(count: labels.count)
        for label in labels { string(transaction.name(.label, label)) }
        properties(transaction.properties(ofNode: id), form, in: transaction)
        if form.hasElementIDs { elementID(id.rawValue, .node) }
    }

    private mutating func relationship(_ id: RelationshipID, _ form: ValueForm, in transaction: Transaction) {
        guard let record = transaction.relationshipOrDeleted(id) else { return null() }
        structure(0x52, fieldCount: form.hasElementIDs ? 8 : 5)
        number(id.rawValue)
        number(record.start.rawValue)
        number(record.end.rawValue)
        string(transaction.name(.relationshipType, record.type))
        properties(transaction.properties(ofRelationship: id), form, in: transaction)
        if form.hasElementIDs {
            elementID(id.rawValue, .relationship)
            elementID(record.start.rawValue, .node)
            elementID(record.end.rawValue, .node)
        }
    }

    /// Each node and relationship once, and then the walk over them: the number of a relationship from 1, negative when it
    /// is walked against its direction, and the number of a node from 0, for every step.
    private mutating func path(_ path: Path, _ form: ValueForm, in transaction: Transaction) {
        let nodes = Numbered(path.nodes)
        let relationships = Numbered(path.relationships)
        structure(0x50, fieldCount: 3)
        list(count: nodes.distinct.count)
        for node in nodes.distinct where makeRoom(for: 0) { self.node(node, form, in: transaction) }
        list(count: relationships.distinct.count)
        for id in relationships.distinct where makeRoom(for: 0) {
            structure(0x72, fieldCount: form.hasElementIDs ? 4 : 3)
            number(id.rawValue)
            string(transaction.relationshipOrDeleted(id).map { transaction.name(.relationshipType, $0.type) } ?? "")
            properties(transaction.properties(ofRelationship: id), form, in: transaction)
            if form.hasElementIDs { elementID(id.rawValue, .relationship) }
        }
        list(count: 2 * path.relationships.count)
        for (index, id) in path.relationships.enumerated() {
            let isForward = transaction.relationshipOrDeleted(id)?.start == path.nodes[index]
            let number = Int64(relationships.numbers[index]) + 1
            value(isForward ? number : -number)
            value(Int64(nodes.numbers[index + 1]))
        }
    }

    private struct Numbered<ID: Hashable> {
        private(set) var distinct: [ID] = []
        /// Of each element its place among the distinct ones.
        private(set) var numbers: [Int] = []

        init(_ ids: [ID]) {
            var known: [ID: Int] = [:]
            for id in ids {
                if known[id] == nil {
                    known[id] = distinct.count
                    distinct.append(id)
                }
                numbers.append(known[id] ?? 0)
            }
        }
    }
}
