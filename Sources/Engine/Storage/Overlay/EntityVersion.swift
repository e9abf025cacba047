internal import GraphModel

/// The state of a node, or the properties of a relationship, as one transaction has made them. It is an address in the arena
/// of an overlay or of that transaction, and valid as long as that exists. The properties follow the header, sorted by key.
///
/// Only the transaction that made a version changes it, before any reader can see it. A reader that looks for an earlier
/// version reads only ``transactionID`` and ``older`` of this one.
struct EntityVersion {
    private struct Header {
        let transactionID: UInt64
        let older: UInt
        var labels: Unmanaged<LabelSet>?
        var propertyCount: UInt32
        /// For how many more properties there is room.
        var spareCount: UInt16
        let exists: Bool
        let isPartial: Bool
    }

    private let header: UnsafeMutablePointer<Header>

    /// nil for 0.
    @inline(__always)
    init?(address: UInt) {
        guard let header = UnsafeMutablePointer<Header>(bitPattern: address) else { return nil }
        self.header = header
    }

    private init(_ header: Header, capacity: Int, in arena: inout Arena) {
        let byteCount = Self.byteCount(capacity: capacity)
        self.header = arena.allocate(byteCount: byteCount).initializeMemory(
            as: Header.self, repeating: header, count: 1)
    }

    static func byteCount(capacity: Int) -> Int {
        MemoryLayout<Header>.stride + capacity * MemoryLayout<PackedProperty>.stride
    }

    /// A version without properties.
    ///
    /// - Parameter capacity: for how many of them it has room.
    init(
        _ transactionID: UInt64 = 0, after older: UInt = 0, exists: Bool = true, isPartial: Bool = false,
        labels: Unmanaged<LabelSet>? = nil, capacity: Int = 0, in arena: inout Arena
    ) {
        let spareCount = UInt16(clamping: capacity)
        let header = Header(
            transactionID: transactionID, older: older, labels: labels, propertyCount: 0, spareCount: spareCount,
            exists: exists, isPartial: isPartial)
        self.init(header, capacity: Int(spareCount), in: &arena)
    }

    /// A version with the same labels and properties.
    private func copy(_ transactionID: UInt64, after older: UInt, spareCount: UInt16, in arena: inout Arena) -> Self {
        let next = Header(
            transactionID: transactionID, older: older, labels: header.pointee.labels,
            propertyCount: header.pointee.propertyCount, spareCount: spareCount, exists: exists, isPartial: isPartial)
        let copy = EntityVersion(next, capacity: cells.count + Int(spareCount), in: &arena)
        copy.firstCell.initialize(from: firstCell, count: cells.count)
        return copy
    }

    /// The version of a later transaction, with the same content as this one.
    func successor(_ transactionID: UInt64, in arena: inout Arena) -> EntityVersion {
        invariant(transactionID > self.transactionID, "a version of \(transactionID) follows a later one")
        return copy(transactionID, after: address, spareCount: 0, in: &arena)
    }

    // MARK: Reading

    var address: UInt { UInt(bitPattern: header) }
    var transactionID: UInt64 { header.pointee.transactionID }
    /// The next older version in the same overlay.
    var older: EntityVersion? { EntityVersion(address: header.pointee.older) }
    var exists: Bool { header.pointee.exists }
    /// Whether the properties are only the changes to what is below, with null for a removed one. So a change of one
    /// property does not copy the others.
    var isPartial: Bool { header.pointee.isPartial }

    /// The newest version, from this one on, that a snapshot as of a transaction may see.
    @inline(__always)
    func visible(at transactionID: UInt64) -> EntityVersion? {
        var version: EntityVersion? = self
        while let newer = version, newer.transactionID > transactionID { version = newer.older }
        return version
    }

    var labelSet: Unmanaged<LabelSet>? {
        get { header.pointee.labels }
        nonmutating set { header.pointee.labels = newValue }
    }

    var labels: [TokenID] { labelSet?._withUnsafeGuaranteedRef { $0.tokens } ?? [] }

    @inline(__always)
    func hasLabel(_ label: TokenID) -> Bool {
        labelSet?._withUnsafeGuaranteedRef { $0.tokens.contains(label) } ?? false
    }

    private var firstCell: UnsafeMutablePointer<PackedProperty> {
        UnsafeMutableRawPointer(header + 1).assumingMemoryBound(to: PackedProperty.self)
    }

    /// The properties as they are kept.
    var cells: UnsafeBufferPointer<PackedProperty> {
        UnsafeBufferPointer(start: firstCell, count: Int(header.pointee.propertyCount))
    }

    var properties: [Property] { cells.map { Property(key: $0.key, value: $0.value) } }

    /// The value of a property, null if it is not set; nil when what is below has to be asked.
    @inline(__always)
    func value(_ key: TokenID) -> Value? { cells.property(key)?.value ?? (isPartial ? nil : .null) }

    // MARK: Changing

    /// Sets a property. Null removes it. The version moves when it has no room; the old address stays readable.
    ///
    /// - Parameter property: its bytes must live as long as the arena.
    @inline(__always)
    mutating func set(_ property: PackedProperty, in arena: inout Arena) {
        let count = cells.count
        // Keys mostly come in ascending order.
        let place = count == 0 || firstCell[count - 1].key < property.key ? count : cells.place(of: property.key)
        let isKnown = place < count && firstCell[place].key == property.key
        if property.isNull, !isPartial {
            if isKnown { remove(at: place) }
        } else if isKnown {
            firstCell[place] = property
        } else {
            insert(property, at: place, in: &arena)
        }
    }

    @inline(__always)
    private mutating func insert(_ property: PackedProperty, at place: Int, in arena: inout Arena) {
        let count = cells.count
        invariant(place == 0 || firstCell[place - 1].key < property.key, "key \(property.key) follows a higher one")
        invariant(place == count || property.key < firstCell[place].key, "key \(property.key) precedes a lower one")
        if header.pointee.spareCount == 0 {
            let spareCount = UInt16(clamping: max(1, count))
            self = copy(transactionID, after: header.pointee.older, spareCount: spareCount, in: &arena)
        }
        if place < count { (firstCell + place + 1).moveInitialize(from: firstCell + place, count: count - place) }
        (firstCell + place).initialize(to: property)
        header.pointee.propertyCount += 1
        header.pointee.spareCount -= 1
    }

    private func remove(at place: Int) {
        (firstCell + place).moveInitialize(from: firstCell + place + 1, count: cells.count - place - 1)
        header.pointee.propertyCount -= 1
        if header.pointee.spareCount < .max { header.pointee.spareCount += 1 }
    }
}
