internal import GraphModel

/// Tells which columns have a slot, without asking all of them. Slots with the same columns share one linked list, as
/// objects share a hidden class in Self (Chambers, Ungar and Lee 1989).
final class SlotShapes: Sendable {
    /// Link 0 is the empty list.
    private let links: [(column: UInt32, next: UInt32)]
    private let firstLinks: [UInt32]
    private let budget: MemoryBudget

    init(_ columns: UnsafeBufferPointer<ColumnSet.Column>, slotCount: Int, in budget: MemoryBudget) {
        self.budget = budget
        var links: [(column: UInt32, next: UInt32)] = [(.max, 0)]
        var firstLinks = [UInt32](repeating: 0, count: slotCount)
        // For each link, the last one that was put before it.
        var extended: [UInt32] = [0]
        for number in columns.indices.reversed() {
            columns[number].forEachValue(in: 0..<slotCount) { slot, _ in
                let old = Int(firstLinks[slot])
                if links[Int(extended[old])].column != number {
                    extended[old] = UInt32(links.count)
                    links.append((UInt32(number), UInt32(old)))
                    extended.append(0)
                }
                firstLinks[slot] = extended[old]
            }
        }
        (self.links, self.firstLinks) = (links, firstLinks)
        budget.add(byteCount, to: .caches)
    }

    deinit { budget.add(-byteCount, to: .caches) }

    private var byteCount: Int { links.count * 8 + firstLinks.count * 4 }

    /// Calls `body` with the numbers of the columns, in ascending order.
    @inline(__always)
    func forEachColumn(slot: Int, _ body: (Int) -> Void) {
        var link = slot < firstLinks.count ? Int(firstLinks[slot]) : 0
        while link != 0 {
            body(Int(links[link].column))
            link = Int(links[link].next)
        }
    }
}
