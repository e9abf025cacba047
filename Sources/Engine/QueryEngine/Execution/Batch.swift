internal import CWords
internal import GraphModel
internal import Storage

/// The column of a variable or an intermediate result. It is decided when the query is planned.
struct Slot: Hashable, Sendable {
    enum Holding: Sendable { case node, relationship, value }
    let index: Int
    let holding: Holding

    var isID: Bool { holding != .value }
}

/// Stands for a missing entity in columns of ids, such as the null of an optional match.
let noID = UInt64.max

/// One column of a batch. The slot decides which of the two arrays is used.
struct Column {
    var ids: ContiguousArray<UInt64> = []
    var values: ContiguousArray<Value> = []
}

/// Some rows of an execution, stored by columns.
///
/// Operators pass batches on by reference. The receiver may remove rows and add columns, but must copy whatever it
/// wants to keep. Columns that no later operator reads are not filled. So only live slots have `rowCount` entries.
final class Batch {
    var rowCount = 0
    var columns: Columns
    /// Where the columns of values are instead, for an operator that ``Operator/takesRuns``.
    var runs: Runs?
    /// A column that a projection need not compute if it has all rows, because an index has filled it.
    var indexedColumn: Int?
    /// A column that repeats one number in many rows. When it is cleared its values go to `spent`, where the next ones
    /// replace them: that costs less than to remove numbers.
    private var repeatingColumn: Int?
    private var spent: ContiguousArray<Value> = []

    init(slotCount: Int) { columns = Columns(count: slotCount) }

    func value(_ slot: Slot, _ row: Int) -> Value {
        switch slot.holding {
        case .value: return columns[slot.index].values[row]
        case .node:
            let id = columns[slot.index].ids[row]
            return id == noID ? .null : .node(NodeID(id))
        case .relationship:
            let id = columns[slot.index].ids[row]
            return id == noID ? .null : .relationship(RelationshipID(id))
        }
    }

    /// Sets the value of one row in a column that is not live.
    func put(_ value: Value, _ slot: Slot, _ row: Int) {
        columns[slot.index].values.append(.null, count: max(0, row + 1 - columns[slot.index].values.count))
        columns[slot.index].values[row] = value
    }

    /// Empties these columns but keeps their memory.
    func clear(_ slots: [Slot]) {
        for slot in slots {
            if slot.isID {
                columns[slot.index].ids.removeAll(keepingCapacity: true)
            } else {
                if slot.index == repeatingColumn {
                    swap(&columns[slot.index].values, &spent)
                    repeatingColumn = nil
                }
                columns[slot.index].values.removeAll(keepingCapacity: true)
            }
        }
    }

    /// Keeps the first rows of all columns.
    func truncate(to count: Int) {
        rowCount = count
        for index in columns.stored.indices {
            columns.stored[index].ids.removeLast(max(0, columns.stored[index].ids.count - count))
            columns.stored[index].values.removeLast(max(0, columns.stored[index].values.count - count))
        }
    }

    /// Removes all values, and frees the memory of columns that have grown unusually long.
    func trim() {
        if spent.capacity > 0 { spent = [] }
        for index in 0..<columns.stored.count {
            if columns.stored[index].ids.capacity > Self.keptCapacity { columns.stored[index].ids = [] }
            if columns.stored[index].values.capacity > Self.keptCapacity {
                columns.stored[index].values = []
            } else if !columns.stored[index].values.isEmpty {
                columns.stored[index].values.removeAll(keepingCapacity: true)
            }
        }
    }

    private static let keptCapacity = 1 << 12

    /// Appends a row of another batch `count` times. The caller must increase `rowCount`.
    func append(_ row: Int, of other: Batch, _ slots: [Slot], count: Int = 1) {
        for slot in slots {
            if slot.isID {
                let id = other.columns[slot.index].ids[row]
                if count == 1 {
                    columns[slot.index].ids.append(id)
                } else {
                    columns[slot.index].ids.append(contentsOf: repeatElement(id, count: count))
                }
            } else {
                let value = other.columns[slot.index].values[row]
                if count == 1 {
                    columns[slot.index].values.append(value)
                } else if count >= 256, value.isNumber, columns[slot.index].values.isEmpty {
                    swap(&columns[slot.index].values, &spent)
                    columns[slot.index].values.replace(with: value, count: count)
                    repeatingColumn = slot.index
                } else {
                    columns[slot.index].values.append(value, count: count)
                }
            }
        }
    }

    /// Appends rows of another batch, from `first` on, each as often as `counts` says. The caller must increase `rowCount`.
    func append(from first: Int, of other: Batch, _ slots: [Slot], counts: ContiguousArray<Int>) {
        if slots.isEmpty { return }
        let total = counts.reduce(0, &+)
        for slot in slots {
            guard slot.isID else {
                for (index, count) in counts.enumerated() where count > 0 {
                    columns[slot.index].values.append(other.columns[slot.index].values[first + index], count: count)
                }
                continue
            }
            let source = other.columns[slot.index].ids
            source[first..<first + counts.count].withUnsafeBytes { ids in
                counts.withUnsafeBufferPointer { counts in
                    guard let ids = ids.baseAddress?.assumingMemoryBound(to: Int64.self), let times = counts.baseAddress
                    else { return }
                    columns[slot.index].ids.append(
                        count: total, asWords: { martlet_repeat(ids, times, counts.count, total, $0) })
                }
            }
        }
    }

    /// Appends a row of null to these columns.
    func appendNull(_ slots: [Slot]) {
        for slot in slots {
            if slot.isID {
                columns[slot.index].ids.append(noID)
            } else {
                columns[slot.index].values.append(.null)
            }
        }
    }

    /// Appends some rows of another batch, in the given order.
    func append(_ rows: ArraySlice<Int>, of other: Batch, _ slots: [Slot]) {
        for slot in slots {
            let source = other.columns[slot.index]
            if slot.isID {
                columns[slot.index].ids.appendIDs(count: rows.count) { source.ids[rows[rows.startIndex + $0]] }
            } else {
                columns[slot.index].values.append(count: rows.count) { source.values[rows[rows.startIndex + $0]] }
            }
        }
        rowCount += rows.count
    }

    /// The same, with null for each -1. The caller must increase `rowCount`.
    func append(orNull rows: ArraySlice<Int>, of other: Batch, _ slots: [Slot]) {
        rows.withUnsafeBufferPointer { rows in
            for slot in slots {
                let source = other.columns[slot.index]
                if slot.isID {
                    columns[slot.index].ids.appendIDs(count: rows.count) { rows[$0] < 0 ? noID : source.ids[rows[$0]] }
                } else {
                    columns[slot.index].values.append(count: rows.count) {
                        rows[$0] < 0 ? .null : source.values[rows[$0]]
                    }
                }
            }
        }
    }

    /// Appends all rows of another batch.
    func append(all other: Batch, _ slots: [Slot]) {
        for slot in slots {
            if slot.isID {
                columns[slot.index].ids.makeRoom(for: other.rowCount)
                columns[slot.index].ids.append(contentsOf: other.columns[slot.index].ids)
            } else {
                columns[slot.index].values.makeRoom(for: other.rowCount)
                columns[slot.index].values.append(contentsOf: other.columns[slot.index].values)
            }
        }
        rowCount += other.rowCount
    }

    /// Keeps only the selected rows. The selection must be in ascending order.
    func keep(_ selection: ContiguousArray<Int>, _ slots: [Slot]) {
        if selection.count == rowCount { return }
        for slot in slots {
            if slot.isID {
                columns[slot.index].ids.keep(selection)
            } else {
                columns[slot.index].values.keep(selection)
            }
        }
        rowCount = selection.count
    }

    /// Keeps only the rows in a range.
    func keep(_ range: Range<Int>, _ slots: [Slot]) {
        if range.count == rowCount { return }
        for slot in slots {
            if slot.isID {
                columns[slot.index].ids.removeLast(rowCount - range.upperBound)
                columns[slot.index].ids.removeFirst(range.lowerBound)
            } else {
                columns[slot.index].values.removeLast(rowCount - range.upperBound)
                columns[slot.index].values.removeFirst(range.lowerBound)
            }
        }
        rowCount = range.count
    }
}
