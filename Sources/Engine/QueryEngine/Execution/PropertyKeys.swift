internal import GraphModel
internal import Storage

/// The property keys that a query meets as values, in `keys(n)` and `n[key]`. Entities with the same keys share one list.
struct PropertyKeys {
    /// Each by a hash of its tokens.
    private var lists: ContiguousArray<(tokens: [TokenID], names: Value)?> = []
    /// Each by the address of its name.
    private var tokens: ContiguousArray<(name: StringValue, token: TokenID)?> = []
    private var found: [TokenID] = []

    private static let placeBitCount = 6

    private static func place(_ number: UInt64) -> Int {
        Int(truncatingIfNeeded: (number &* 0x9E37_79B9_7F4A_7C15) >> (64 - placeBitCount))
    }

    /// The list of the keys of a node or relationship.
    mutating func list(of id: UInt64, isNode: Bool, _ transaction: Transaction) -> Value {
        if lists.isEmpty { lists = ContiguousArray(repeating: nil, count: 1 << Self.placeBitCount) }
        transaction.readKeys(of: id, isNode: isNode, into: &found)
        let place = Self.place(found.reduce(1) { $0 &* 31 &+ UInt64($1) })
        if let known = lists[place], known.tokens == found { return known.names }
        let names = Value.list(found.map { .string(transaction.name(.propertyKey, $0)) })
        lists[place] = (found, names)
        return names
    }

    /// nil as long as the store does not have the name.
    mutating func token(_ name: StringValue, _ transaction: Transaction) -> TokenID? {
        if tokens.isEmpty { tokens = ContiguousArray(repeating: nil, count: 1 << Self.placeBitCount) }
        let place = Self.place(UInt64(UInt(bitPattern: ObjectIdentifier(name))))
        if let known = tokens[place], known.name === name { return known.token }
        let token = transaction.token(.propertyKey, name.text)
        tokens[place] = token.map { (name, $0) }
        return token
    }

    /// Call it before another transaction is read: that may number new names in another way.
    mutating func reset() { if !lists.isEmpty || !tokens.isEmpty { self = PropertyKeys() } }
}
