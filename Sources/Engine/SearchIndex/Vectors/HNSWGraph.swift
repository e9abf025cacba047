/// A hierarchical navigable small world graph (Malkov and Yashunin, 2018).
///
/// Each level links a sample of the level below, so a greedy descent ends near the query after logarithmically many steps. A
/// beam search on the lowest level then finds most of the nearest vectors. It is approximate: only the scores are exact.
struct HNSWGraph {
    /// Ends a list of links that is not full.
    static var noLink: UInt32 { .max }
    static let headerByteCount = 12

    let degree: Int
    /// A vector on the highest level.
    var entry: UInt32
    /// The vectors that merges have cut out since it was last built from nothing.
    let removedCount: Int
    /// For each vector the number of upper lists before its own.
    private let upperStarts: UnsafeBufferPointer<UInt32>
    /// The lists of level 0, then the upper ones.
    private let lists: UnsafeBufferPointer<UInt32>

    init(header: any Section, upperStarts: any Section, links: any Section) {
        let fields: UnsafeBufferPointer<UInt32> = header.elements()
        (degree, entry, removedCount) = (Int(fields[0]), fields[1], Int(fields[2]))
        (self.upperStarts, lists) = (upperStarts.elements(), links.elements())
    }

    var count: Int { upperStarts.count &- 1 }

    func topLevel(_ ordinal: UInt32) -> Int { Int(upperStarts[Int(ordinal) + 1] - upperStarts[Int(ordinal)]) }

    /// All slots of a list.
    @inline(__always)
    func links(_ ordinal: UInt32, _ level: Int) -> UnsafeBufferPointer<UInt32> {
        let list = level == 0 ? 2 &* Int(ordinal) : 2 * count + Int(upperStarts[Int(ordinal)]) + level - 1
        return UnsafeBufferPointer(
            start: lists.baseAddress?.advanced(by: list &* degree), count: level == 0 ? 2 &* degree : degree)
    }

    func isSound(count expected: Int) -> Bool {
        guard count == expected, degree > 0, entry < count,
            upperStarts.areOffsets(upTo: lists.count / degree - 2 * count)
        else { return false }
        return (0..<UInt32(count)).allSatisfy { ordinal in
            (0...topLevel(ordinal)).allSatisfy { level in
                links(ordinal, level).allSatisfy {
                    $0 == Self.noLink || $0 < count && (level == 0 || topLevel($0) >= level)
                }
            }
        }
    }
}
