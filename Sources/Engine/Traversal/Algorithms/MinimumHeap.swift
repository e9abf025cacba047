internal import GraphModel

/// A binary heap. It returns the item with the lowest value first, and among equal values the one that was pushed
/// first.
struct MinimumHeap: Sendable {
    private struct Entry {
        let value: Double
        let order: Int
        let item: Int

        func isBefore(_ other: Entry) -> Bool {
            value != other.value ? value < other.value : order < other.order
        }
    }
    private var entries: ContiguousArray<Entry> = []
    private var pushCount = 0

    var isEmpty: Bool { entries.isEmpty }
    var byteCount: Int { entries.count * 24 }
    /// The lowest value; nil when the heap is empty.
    var lowest: Double? { entries.first?.value }

    mutating func push(_ value: Double, _ item: Int) {
        pushCount += 1
        entries.append(Entry(value: value, order: pushCount, item: item))
        entries.siftUp(from: entries.count - 1) { $0.isBefore($1) }
    }

    mutating func pop() -> (value: Double, item: Int)? {
        guard let first = entries.first, let last = entries.popLast() else { return nil }
        if !entries.isEmpty {
            entries[0] = last
            entries.siftDown(from: 0) { $0.isBefore($1) }
        }
        return (first.value, first.item)
    }
}
