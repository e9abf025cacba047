internal import FileSystem
internal import GraphModel

/// The state of an import while it reads relationships. It is a struct, so that the loop over rows touches no object.
struct RelationshipStage {
    var partitions: AdjacencyPartitions
    let writer: RelationshipSegmentWriter
    /// A power of two.
    let rangeLength: Int
    var builder: RelationshipSegmentBuilder?
    /// The next id.
    var count = 0
    var propertyCount = 0
    /// Those of the next relationship. One array serves all rows.
    var properties: [Property] = []
    /// The type of the latest relationships, and how many of them are not in the counts yet.
    var type: TokenID = 0
    var typeCount = 0

    @inline(__always)
    mutating func add(_ type: TokenID, _ start: UInt32, _ end: UInt32, _ counts: inout Counts)
        throws(FileError)
    {
        if count & (rangeLength - 1) == 0 { try beginRange() }
        builder?.add(type: type, start: UInt64(start), end: UInt64(end), properties: properties)
        propertyCount += properties.count
        try link(type, start, end, &counts)
    }

    /// Adds the relationships of some rows, all of which must be plain.
    mutating func add(_ rows: Range<Int>, of plain: PlainRelationships, _ counts: inout Counts) throws(FileError) {
        var rest = rows
        while !rest.isEmpty {
            let slot = count & (rangeLength - 1)
            if slot == 0 { try beginRange() }
            let part = rest.prefix(rangeLength - slot)
            builder?.add(types: plain.types[part], starts: plain.nodes.starts[part], ends: plain.nodes.ends[part])
            builder?.columns.add(part, of: plain, firstSlot: slot, counting: &propertyCount)
            for row in part { try link(plain.types[row], plain.nodes.starts[row], plain.nodes.ends[row], &counts) }
            rest = part.upperBound..<rest.upperBound
        }
    }

    /// Gives a relationship its id, and its place in the adjacency and in the counts.
    @inline(__always)
    private mutating func link(_ type: TokenID, _ start: UInt32, _ end: UInt32, _ counts: inout Counts)
        throws(FileError)
    {
        try partitions.add(type, start, end, UInt64(count))
        count += 1
        if type != self.type { endType(type, &counts) }
        typeCount += 1
    }

    /// Leaves out the next id.
    mutating func addAbsent() throws(FileError) {
        if count & (rangeLength - 1) == 0 { try beginRange() }
        builder?.addAbsent()
        count += 1
    }

    private mutating func beginRange() throws(FileError) {
        try endRange()
        let target = writer.target(range: UInt64(count / rangeLength))
        builder = RelationshipSegmentBuilder(firstID: UInt64(count), expectedCount: rangeLength, for: target)
    }

    mutating func endType(_ next: TokenID, _ counts: inout Counts) {
        if typeCount > 0 { counts.add(typeCount, type: type) }
        counts.relationships += typeCount
        type = next
        typeCount = 0
    }

    /// Gives the range that is being filled to the thread that writes segments.
    mutating func endRange() throws(FileError) {
        guard let full = builder else { return }
        builder = nil
        try writer.add(full)
    }
}

/// Writes segments of relationships on its own thread. While one is being written, only one more can wait; then the
/// importer waits.
final class RelationshipSegmentWriter: Sendable {
    private struct State {
        var waiting: RelationshipSegmentBuilder?
        var references: [Manifest.SegmentReference] = []
        var failure: FileError?
        var isEnding = false
        var hasEnded = false
    }
    private enum Work {
        case write(RelationshipSegmentBuilder)
        case end
    }
    private let directory: String
    private let fileSystem: any FileSystem
    private let state: Monitor<State>
    private let thread: DedicatedThread

    init(_ directory: String, _ fileSystem: any FileSystem) {
        self.directory = directory
        self.fileSystem = fileSystem
        let state = Monitor(State())
        self.state = state
        thread = DedicatedThread(name: "import-write") {
            while true {
                let work: Work? = state.wait { state -> Work? in
                    if let builder = state.waiting {
                        state.waiting = nil
                        return .write(builder)
                    }
                    return state.isEnding ? .end : nil
                }
                state.signal()
                guard case .write(let builder) = work else { break }
                do throws(FileError) {
                    let reference = try builder.write(transactionID: TransactionID(1))
                    state.withLock { $0.references.append(reference) }
                } catch {
                    state.withLock { $0.failure = error }
                }
            }
        }
    }

    func target(range: UInt64) -> SegmentTarget {
        SegmentTarget(.relationships, range: range, generation: 1, in: directory, fileSystem)
    }

    func add(_ builder: RelationshipSegmentBuilder) throws(FileError) {
        let failure: FileError?? = state.wait { state -> FileError?? in
            if let failure = state.failure { return .some(failure) }
            if state.waiting != nil { return nil }
            state.waiting = builder
            return .some(nil)
        }
        state.signal()
        if let failure = failure ?? nil { throw failure }
    }

    /// Waits until everything is written, and returns the segments.
    func finish() throws(FileError) -> [Manifest.SegmentReference] {
        stop()
        let (references, failure) = state.withLock { ($0.references, $0.failure) }
        if let failure { throw failure }
        return references
    }

    /// Ends the thread after it has written what is waiting. It may be called more than once.
    func stop() {
        let isFirst = state.withLock { state in
            defer { (state.isEnding, state.hasEnded) = (true, true) }
            return !state.hasEnded
        }
        state.signal()
        if isFirst { thread.join() }
    }
}
