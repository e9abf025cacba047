internal import Synchronization

/// An immutable map. Keys are unique; entries keep the order in which they were given.
public final class MapValue: Sendable {
    /// The place of each key among the entries.
    private final class Places: Sendable {
        let byKey: [CodeUnitKey: Int]

        init(_ entries: [(key: String, value: Value)]) {
            byKey = Dictionary(zip(entries.lazy.map { CodeUnitKey($0.key) }, 0...), uniquingKeysWith: min)
        }
    }

    /// Up to so many entries, a scan is as fast as a hash.
    private static let scannedCountMaximum = 24
    /// Hashing all keys costs about as much as so many scans.
    private static let scansBeforeHashing = 16

    public let entries: [(key: String, value: Value)]
    /// See ``ListValue/depth``.
    public let depth: Int
    /// See ``ListValue/byteCount``.
    public let byteCount: Int
    private let scanCount = Atomic(0)
    private let places = AtomicLazyReference<Places>()

    public init(_ entries: [(key: String, value: Value)]) {
        self.entries = entries
        var size = ContainerSize()
        for entry in entries {
            size.add(entry.value)
            size.byteCount = addSaturating(size.byteCount, 16 + entry.key.utf8.count)
        }
        depth = size.depth
        byteCount = size.byteCount
    }

    /// - Complexity: constant, amortized. A large map gets a hash table once it has been asked often.
    public subscript(key: String) -> Value? { place(of: key).map { entries[$0].value } }

    /// The same for maps that mostly have their keys in the same order.
    ///
    /// - Parameter place: where the last map had the key.
    package func value(_ key: String, tryingFirst place: inout Int) -> Value? {
        if place < entries.count, codeUnitsEqual(entries[place].key, key) { return entries[place].value }
        guard let found = self.place(of: key) else { return nil }
        place = found
        return entries[found].value
    }

    @inline(__always)
    private func place(of key: String) -> Int? {
        guard entries.count > Self.scannedCountMaximum, let places = placesIfWorthIt() else {
            return entries.indices.first { codeUnitsEqual(entries[$0].key, key) }
        }
        return places.byKey[CodeUnitKey(key)]
    }

    private func placesIfWorthIt() -> Places? {
        if let known = places.load() { return known }
        guard scanCount.add(1, ordering: .relaxed).newValue > Self.scansBeforeHashing else { return nil }
        return places.storeIfNil(Places(entries))
    }
}
