internal import GraphModel

extension Value {
    /// nil for null, which is never stored.
    var stored: Value? { isNull ? nil : self }
}

extension [Property] {
    /// The value of a key. The properties must be sorted by key.
    func value(_ key: TokenID) -> Value? {
        if count > 16 {
            let index = place(of: key)
            return index < count && self[index].key == key ? self[index].value : nil
        }
        for index in indices where self[index].key == key { return self[index].value }
        return nil
    }

    /// The value of a key, null if it is not set; nil when these are only changes, and none of them concerns the key.
    @inline(__always)
    func value(_ key: TokenID, isPartial: Bool) -> Value? { value(key) ?? (isPartial ? nil : .null) }

    /// The index of the first property whose key is not less.
    private func place(of key: TokenID) -> Int {
        // New keys have the highest numbers and are often set last.
        if last.map({ $0.key < key }) ?? true { return count }
        var (low, high) = (0, count - 1)
        while low < high {
            let middle = (low + high) / 2
            if self[middle].key < key { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// The properties sorted by key. Of several values of one key only the last stays.
    consuming func settled() -> [Property] {
        let all = self
        var index = 1
        while index < all.count, all[index - 1].key < all[index].key { index += 1 }
        if index >= all.count { return all }
        var result: [Property] = []
        result.reserveCapacity(all.count)
        // Few are sorted fastest by insertion.
        let order = all.count <= 16 ? nil : all.indices.sorted { (all[$0].key, $0) < (all[$1].key, $1) }
        for index in all.indices { result.set(all[order?[index] ?? index].key, all[order?[index] ?? index].value) }
        return result
    }

    /// The properties after some changes, among which null removes a property.
    consuming func changed(by changes: [Property]) -> [Property] {
        for change in changes { set(change.key, change.value.stored) }
        return self
    }

    /// Sets the value of a key, or removes it with nil. The properties stay sorted.
    mutating func set(_ key: TokenID, _ value: Value?) {
        let index = place(of: key)
        if index < count && self[index].key == key {
            if let value { self[index] = Property(key: key, value: value) } else { remove(at: index) }
        } else if let value {
            let property = Property(key: key, value: value)
            if index == count { append(property) } else { insert(property, at: index) }
        }
    }
}

/// Lets entities share one array where the same value for one key is their only change, as in `SET n.done = true`.
struct SharedChange {
    private var last: [Property] = []

    /// Sets a value among the changes of an entity. Null stands for a removal.
    mutating func set(_ key: TokenID, _ value: Value, in changes: inout [Property]) {
        guard changes.isEmpty || changes.count == 1 && changes[0].key == key else { return changes.set(key, value) }
        if last.isEmpty || last[0].key != key || !last[0].value.isSurelySame(as: value) {
            last = [Property(key: key, value: value)]
        }
        changes = last
    }
}

extension Value {
    /// Whether both are stored as the same bytes. Tells that only of null, booleans, integers and strings.
    func isSurelySame(as other: Value) -> Bool {
        switch (self, other) {
        case (.null, .null): true
        case (.boolean(let a), .boolean(let b)): a == b
        case (.integer(let a), .integer(let b)): a == b
        case (.string(let a), .string(let b)): a == b
        default: false
        }
    }
}
