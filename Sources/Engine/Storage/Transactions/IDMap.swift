/// A dictionary by ids, for what a large transaction looks up for each entity. `Dictionary` would spend most of that time
/// on a hash that resists chosen keys. Clients do not choose ids.
struct IDMap<Element> {
    /// In the order of their insertion, until one is removed.
    private(set) var entries: ContiguousArray<(id: UInt64, element: Element)> = []
    /// A hash table with linear probing, of indexes into `entries`; -1 marks a free place. Empty while there are so few
    /// entries that a search through all is faster.
    private var places: ContiguousArray<Int32> = []
    private static var searchedCountMaximum: Int { 8 }

    var count: Int { entries.count }
    var isEmpty: Bool { entries.isEmpty }

    /// Each group of 64 ids begins at a random place, and its ids follow one another there. So a transaction that goes
    /// through ids in their order seldom waits for memory.
    @inline(__always)
    private func home(_ id: UInt64) -> Int {
        Int(truncatingIfNeeded: ((id >> 6) &* 0xD6E8_FEB8_6659_FD93) >> 32 &+ id) & (places.count &- 1)
    }

    /// The place to try after another one. The step leaves the group, and is odd so that it comes to every place.
    @inline(__always)
    private func place(after place: Int) -> Int { (place &+ 65) & (places.count &- 1) }

    /// How many steps lead from one place to another. The factor is the inverse of the step, modulo 2^64.
    private func stepCount(from start: Int, to end: Int) -> Int {
        ((end &- start) &* 0x0FC0_FC0F_C0FC_0FC1) & (places.count &- 1)
    }

    /// The place of an id, or the free one where it would be.
    @inline(__always)
    private func place(of id: UInt64) -> Int {
        var place = home(id)
        while places[place] >= 0, entries[Int(places[place])].id != id { place = self.place(after: place) }
        return place
    }

    /// The index in ``entries``.
    @inline(__always)
    func index(of id: UInt64) -> Int? {
        if places.isEmpty { return entries.indices.first { entries[$0].id == id } }
        let index = places[place(of: id)]
        return index < 0 ? nil : Int(index)
    }

    func contains(_ id: UInt64) -> Bool { index(of: id) != nil }

    subscript(id: UInt64) -> Element? { index(of: id).map { entries[$0].element } }

    subscript(at index: Int) -> Element {
        get { entries[index].element }
        _modify { yield &entries[index].element }
    }

    /// The element of an id, which gets `initial` if it has none.
    subscript(id: UInt64, default initial: Element) -> Element {
        get { self[id] ?? initial }
        _modify {
            let index = index(of: id) ?? add(id, initial)
            yield &entries[index].element
        }
    }

    mutating func set(_ id: UInt64, _ element: consuming Element) {
        if let index = index(of: id) { entries[index].element = element } else { _ = add(id, element) }
    }

    /// Adds an id that the map does not have, and returns its index.
    mutating func add(_ id: UInt64, _ element: consuming Element) -> Int {
        entries.makeRoom(for: 1)
        entries.append((id, element))
        if places.isEmpty ? count > Self.searchedCountMaximum : count * 2 > places.count {
            let placeCount = max(64, places.count * 4)
            places = []
            places.extend(with: -1, count: placeCount)
            for index in entries.indices { places[place(of: entries[index].id)] = Int32(index) }
        } else if !places.isEmpty {
            places[place(of: id)] = Int32(count - 1)
        }
        return count - 1
    }

    /// The last entry takes the index of the removed one.
    mutating func remove(at index: Int) {
        if !places.isEmpty {
            free(place(of: entries[index].id))
            if index < count - 1 { places[place(of: entries[count - 1].id)] = Int32(index) }
        }
        entries.swapAt(index, count - 1)
        entries.removeLast()
    }

    /// Keeps the memory, unless that is far more than these entries have needed.
    mutating func removeAll() {
        guard places.count <= 16 * count else { return self = IDMap() }
        entries.removeAll(keepingCapacity: true)
        places.withUnsafeMutableBufferPointer { $0.update(repeating: -1) }
    }

    /// Moves later entries back into the gap, where a search for them would otherwise end.
    private mutating func free(_ place: Int) {
        var (gap, next) = (place, self.place(after: place))
        while places[next] >= 0 {
            if stepCount(from: home(entries[Int(places[next])].id), to: next) >= stepCount(from: gap, to: next) {
                (places[gap], gap) = (places[next], next)
            }
            next = self.place(after: next)
        }
        places[gap] = -1
    }
}

extension IDMap: Sendable where Element: Sendable {}

extension IDMap<Void> {
    mutating func insert(_ id: UInt64) { set(id, ()) }
}
