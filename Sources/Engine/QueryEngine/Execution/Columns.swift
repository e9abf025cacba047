/// The columns of a batch, by the indexes of their slots.
///
/// A plan with very many slots has very many operators, each of which uses few. Its batches get a column when it is first
/// changed. Otherwise memory would grow with the square of a statement's length.
struct Columns {
    /// Without dense columns, the first one stays empty and stands for all that are missing.
    var stored: ContiguousArray<Column> = []
    private var denseCount = 0
    private var places: [Int: Int] = [:]

    static let denseCountMaximum = 512

    init() {}

    init(count: Int) {
        denseCount = count <= Self.denseCountMaximum ? count : 0
        stored = ContiguousArray(repeating: Column(), count: max(1, denseCount))
    }

    subscript(index: Int) -> Column {
        @inline(__always) _read { yield stored[index < denseCount ? index : place(of: index)] }
        @inline(__always) _modify {
            let place = index < denseCount ? index : makePlace(for: index)
            yield &stored[place]
        }
    }

    @inline(never)
    private func place(of index: Int) -> Int { places[index] ?? 0 }

    @inline(never)
    private mutating func makePlace(for index: Int) -> Int {
        if let place = places[index] { return place }
        places[index] = stored.count
        stored.append(Column())
        return stored.count - 1
    }
}
