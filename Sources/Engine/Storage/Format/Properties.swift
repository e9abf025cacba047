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
