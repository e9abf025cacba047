package import GraphModel

/// Creates many nodes, or many relationships, with the same names. It looks each name up once, and allocates nothing for an
/// entity. The commands and the errors are those of ``Transaction/createNode(labels:properties:)`` and its like.
package struct EntityCreator: ~Copyable {
    private let transaction: Transaction
    /// The labels, or the type alone.
    private let names: [String]
    private let keys: [String]
    /// nil before the first entity.
    private var nameTokens: [TokenID]?
    /// nil for a key that has had no value yet, because the store must not learn of a key that nothing uses.
    private var keyTokens: [TokenID?]
    private var stored: [Property] = []
    /// Those of the next entity, one for each key. Null is left out.
    package var values: [Value]

    /// Keys out of order are sorted by insertion.
    package static var keyCountMaximum: Int { 256 }

    /// - Parameter names: the labels, or the type alone.
    package init(_ transaction: Transaction, names: [String], keys: [String]) {
        self.transaction = transaction
        self.names = names
        self.keys = keys
        keyTokens = Array(repeating: nil, count: keys.count)
        values = Array(repeating: .null, count: keys.count)
    }

    /// How many properties the last entity got values for.
    package private(set) var valueCount = 0

    package mutating func createNode() throws(GraphError) -> NodeID {
        try transaction.requireWritable()
        let labels = try numberNames(.label)
        try storeValues()
        return try transaction.createNode(labels, stored)
    }

    package mutating func createRelationship(from start: NodeID, to end: NodeID) throws(GraphError) -> RelationshipID {
        try transaction.requireWritable()
        try transaction.requireAttachable(start)
        try transaction.requireAttachable(end)
        let type = try numberNames(.relationshipType)[0]
        try storeValues()
        return try transaction.createRelationship(type, from: start, to: end, stored)
    }

    private mutating func numberNames(_ kind: TokenKind) throws(GraphError) -> [TokenID] {
        if let nameTokens { return nameTokens }
        let tokens = try transaction.distinctNumbers(kind, names)
        nameTokens = tokens
        return tokens
    }

    private mutating func storeValues() throws(GraphError) {
        stored.removeAll(keepingCapacity: true)
        valueCount = 0
        for index in values.indices where !values[index].isNull {
            var value = exchange(&values[index], with: .null)
            if keyTokens[index] == nil || !value.isStorable {
                value = try Transaction.storable(value, keys[index])
                keyTokens[index] = try transaction.number(.propertyKey, keys[index])
            }
            guard let key = keyTokens[index] else { continue }
            if stored.isEmpty || stored[stored.count - 1].key < key {
                stored.append(Property(key: key, value: value))
            } else {
                stored.set(key, value)
            }
            valueCount += 1
        }
    }
}
