internal import GraphModel

/// The changes of a range's properties for some keys, sorted by key and slot.
///
/// It begins with all keys from some key on. Whenever it grows beyond its size, it gives up its highest keys, until half of
/// that size is left. So it ends with every change of the keys that it still covers, and these are at least one.
struct ChangeWindow {
    /// Null removes a property. The bytes of a value are in its overlay.
    typealias Cell = (slot: Int, property: PackedProperty)

    private static let keyLimit: UInt64 = UInt64(TokenID.max) + 1
    /// Its array, and its places in the table.
    private static let byteCountOfKey: Int = 96

    private(set) var keys: Range<UInt64>
    private var cells: IDMap<[Cell]> = IDMap()
    private var byteCount: Int = 0
    private let byteCountMaximum: Int

    init(from firstKey: UInt64, byteCountMaximum: Int) {
        keys = firstKey..<Self.keyLimit
        self.byteCountMaximum = byteCountMaximum
    }

    /// In any order.
    var changedKeys: [TokenID] { cells.entries.map { TokenID($0.id) } }

    func cells(of key: TokenID) -> [Cell] { cells[UInt64(key)] ?? [] }

    /// An empty one for the keys that it has given up; nil when there are none.
    var following: ChangeWindow? {
        keys.upperBound < Self.keyLimit ? ChangeWindow(from: keys.upperBound, byteCountMaximum: byteCountMaximum) : nil
    }

    /// Slots must ascend. Of one slot's versions the oldest must come first.
    @inline(__always)
    mutating func add(slot: Int, _ version: EntityVersion) {
        let changes = version.cells
        let first = keys.lowerBound == 0 ? 0 : changes.place(of: TokenID(keys.lowerBound))
        for place in first..<changes.count {
            let key = UInt64(changes[place].key)
            guard key < keys.upperBound else { return }
            byteCount += Self.set((slot, changes[place]), in: &cells[key, default: []])
            if byteCount > byteCountMaximum, cells.count > 1 { giveUpHighestKeys() }
        }
    }

    /// Returns the memory that it adds.
    @inline(__always)
    private static func set(_ cell: Cell, in cells: inout [Cell]) -> Int {
        invariant(cells.last?.slot ?? -1 <= cell.slot, "the slots of key \(cell.property.key) do not ascend")
        if cells.last?.slot == cell.slot {
            cells[cells.count - 1] = cell
            return 0
        }
        cells.append(cell)
        return MemoryLayout<Cell>.stride + (cells.count == 1 ? byteCountOfKey : 0)
    }

    @inline(never)
    private mutating func giveUpHighestKeys() {
        let all = exchange(&cells, with: IDMap()).entries.sorted { $0.id < $1.id }
        byteCount = 0
        for (key, changes) in all {
            let more = changes.count * MemoryLayout<Cell>.stride + Self.byteCountOfKey
            guard cells.isEmpty || byteCount + more <= byteCountMaximum / 2 else {
                keys = keys.lowerBound..<key
                return
            }
            cells.set(key, changes)
            byteCount += more
        }
        invariant(false, "a window that was too large has kept all its keys")
    }
}
