internal import FileSystem
internal import GraphModel

/// Finds the commands of a bulk change that give a property the value that it has, as most of a repeated import does. The
/// write set leaves them out, so they are not logged, shipped, indexed or written by a checkpoint.
///
/// It goes through the commands in their order. An assignment is redundant if
///
/// 1. the snapshot has the very same value,
/// 2. no earlier command that stays may have changed that property, and
/// 3. an earlier assignment to the entity stays.
///
/// By 3 the write set changes the same entities as before, and conflicts are between entities. So it has the same conflicts,
/// and it commits only where its entities are as in the snapshot. There, by 1 and 2, the assignment has no effect.
struct RedundantAssignments {
    /// Their numbers, in ascending order.
    private(set) var numbers: [Range<Int>] = []

    private let view: StoreView
    private let at: UInt64
    /// For each entity with a command that stays, a bit for each property that may have changed. Keys that are 64 apart
    /// share theirs.
    private var changedNodeKeys = IDMap<UInt64>()
    private var changedRelationshipKeys = IDMap<UInt64>()
    /// How many bytes may still be read in vain. The search ends when they are used up.
    private var credit = 64 << 10
    private var scratch = ByteWriter()

    /// With fewer commands the commit's own cost counts more, and a read might wait for the disk.
    private static var commandCountMinimum: Int { 256 }
    /// What finding a value costs beside its bytes.
    private static var lookUpByteCount: Int { 256 }
    /// To write a value costs at least so many times as much as to read it.
    private static var writingFactor: Int { 3 }
    /// A list is compared in an encoded copy, which no budget counts.
    private static var copiedByteCountMaximum: Int { 256 << 10 }

    init(in writes: Writes, over state: AppliedState) {
        view = state.view
        at = state.position.transactionID.rawValue
        let commandCount = writes.commands.count
        let entityCount = writes.changedNodeCount + writes.changedRelationshipCount
        guard commandCount >= Self.commandCountMinimum, commandCount > entityCount else { return }
        writes.commands.forEachNumberedEntityCommand(0..<commandCount) { number, command in
            if credit > 0, isRedundant(command) { add(number) }
        }
    }

    private mutating func add(_ number: Int) {
        if let last = numbers.last, last.upperBound == number {
            numbers[numbers.count - 1] = last.lowerBound..<number + 1
        } else {
            numbers.append(number..<number + 1)
        }
    }

    private mutating func isRedundant(_ command: EntityCommand) -> Bool {
        switch command {
        case .setNodeProperty(let id, let property):
            let changedKeys = changedNodeKeys[id]
            if mayRepeat(property, changedKeys), isSame(property, as: view.property(property.key, ofNode: id, at: at)) {
                return true
            }
            changedNodeKeys.set(id, (changedKeys ?? 0) | Self.bit(of: property.key))
        case .setRelationshipProperty(let id, let property):
            let changedKeys = changedRelationshipKeys[id]
            if mayRepeat(property, changedKeys),
                isSame(property, as: view.property(property.key, ofRelationship: id, at: at))
            {
                return true
            }
            changedRelationshipKeys.set(id, (changedKeys ?? 0) | Self.bit(of: property.key))
        // The snapshot has no value of a new entity, and a deleted one gets none.
        case .createNode, .createRelationship, .deleteNode, .deleteRelationship, .addLabel, .removeLabel: break
        }
        return false
    }

    private static func bit(of key: TokenID) -> UInt64 { 1 &<< UInt64(key) }

    /// Conditions 2 and 3.
    private func mayRepeat(_ property: PackedProperty, _ changedKeys: UInt64?) -> Bool {
        guard let changedKeys, property.key & Command.provisionalBit == 0 else { return false }
        return changedKeys & Self.bit(of: property.key) == 0
    }

    /// Condition 1. It also keeps the account of the ``credit``.
    private mutating func isSame(_ property: PackedProperty, as stored: Value?) -> Bool {
        let cost = Self.lookUpByteCount + (stored?.heapByteCount ?? 0)
        guard let stored, hasSameBytes(property, as: stored) else {
            credit -= cost
            return false
        }
        credit += Self.writingFactor * cost
        return true
    }

    private mutating func hasSameBytes(_ property: PackedProperty, as stored: Value) -> Bool {
        switch (property.content, stored) {
        case (.float(let number), .float(let other)): return number.bitPattern == other.bitPattern
        case (.encoded(let bytes), _):
            guard stored.heapByteCount <= Self.copiedByteCountMaximum else { return false }
            scratch.removeAll()
            ValueCodec.encode(stored, into: &scratch)
            return scratch.bytes.withUnsafeBytes { bytesEqual($0, bytes) }
        default: return property.isSurelySame(as: stored)
        }
    }
}
