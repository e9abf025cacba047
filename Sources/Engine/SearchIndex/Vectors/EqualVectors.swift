/// The groups of equal rows in a matrix. Each group has one representative; its other members are copies.
struct EqualVectors {
    /// Each group of more than one row, with its representative first.
    let groups: [[UInt32]]
    private let copies: Bitset

    /// - Parameter topLevel: the row of a group with the lowest one represents it.
    init(_ rows: Matrix, count: Int, topLevel: (UInt32) -> Int) {
        var firstOfContent: [Content: UInt32] = [:]
        firstOfContent.reserveCapacity(count)
        var laterOfFirst: [UInt32: [UInt32]] = [:]
        for ordinal in 0..<UInt32(count) {
            let content = Content(bytes: rows.bytes(of: ordinal))
            if let first = firstOfContent[content] {
                laterOfFirst[first, default: []].append(ordinal)
            } else {
                firstOfContent[content] = ordinal
            }
        }
        groups = laterOfFirst.sorted { $0.key < $1.key }.map { first, later in
            ([first] + later).sorted { (topLevel($0), $0) < (topLevel($1), $1) }
        }
        var copies = Bitset()
        for group in groups {
            for copy in group.dropFirst() { copies.insert(Int(copy)) }
        }
        self.copies = copies
    }

    func isCopy(_ ordinal: UInt32) -> Bool { copies.contains(Int(ordinal)) }

    private struct Content: Hashable {
        let bytes: UnsafeRawBufferPointer

        static func == (a: Content, b: Content) -> Bool { a.bytes.elementsEqual(b.bytes) }
        func hash(into hasher: inout Hasher) { hasher.combine(bytes: bytes) }
    }
}
