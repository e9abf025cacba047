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
        try partitions.add(type, start, end, UInt64(count))
        count += 1
        propertyCount += properties.count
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
        builder = RelationshipSegmentBuilder(firstID: UInt64(count), expectedCount: rangeLength)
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
        try writer.add(full, range: UInt64((count - 1) / rangeLength))
    }
}

/// Writes segments of relationships on its own thread. While one is being written, only one more can wait; then the
/// importer waits.
final class RelationshipSegmentWriter: Sendable {
    private struct State {
        var waiting: (builder: RelationshipSegmentBuilder, range: UInt64)?
        var references: [Manifest.SegmentReference] = []
        var failure: FileError?
        var isEnding = false
        var hasEnded = false
    }
    private enum Work {
        case write(RelationshipSegmentBuilder, UInt64)
        case end
    }
    private let state: Monitor<State>
    private let thread: DedicatedThread

    init(_ directory: String, _ fileSystem: any FileSystem) {
        let state = Monitor(State())
        self.state = state
        thread = DedicatedThread(name: "import-write") {
            while true {
                let work: Work? = state.wait { state -> Work? in
                    if let (builder, range) = state.waiting {
                        state.waiting = nil
                        return .write(builder, range)
                    }
                    return state.isEnding ? .end : nil
                }
                state.signal()
                guard case .write(let builder, let range) = work else { break }
                let bytes = builder.finish(transactionID: TransactionID(1))
                let name = Manifest.segmentName(.relationships, range: range, generation: 1)
                do throws(FileError) {
                    try Store.writeNewFile(directory + "/" + name, bytes, fileSystem)
                    state.withLock {
                        $0.references.append(.init(range: range, name: name, byteCount: UInt64(bytes.count)))
                    }
                } catch {
                    state.withLock { $0.failure = error }
                }
            }
        }
    }

    func add(_ builder: RelationshipSegmentBuilder, range: UInt64) throws(FileError) {
        let failure: FileError?? = state.wait { state -> FileError?? in
            if let failure = state.failure { return .some(failure) }
            if state.waiting != nil { return nil }
            state.waiting = (builder, range)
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

extension BulkImporter {
    func makeRelationshipStage() throws(GraphError) -> RelationshipStage {
        // Ids and nodes are in memory already. The partitions get the rest.
        let ids = idSpaces.values.reduce(0) { $0 + $1.byteCount }
        let rest = options.heldByteCountMaximum - ids - rows.heldByteCount
        return RelationshipStage(
            partitions: AdjacencyPartitions(
                nodeCount: nodeIDCount, nodeRangeBits: options.nodeRangeBits, byteCountMaximum: max(rest, 0),
                file: SpillFile(directory + "/import-adjacency.tmp", fileSystem)),
            writer: RelationshipSegmentWriter(directory, fileSystem),
            rangeLength: 1 << Int(options.relationshipRangeBits))
    }

    func finish(_ stage: inout RelationshipStage) throws(GraphError) {
        stage.endType(0, &counts)
        statistics.relationshipCount = counts.relationships
        statistics.propertyCount += stage.propertyCount
        do throws(FileError) {
            try stage.endRange()
            try stage.partitions.finish()
            manifest.relationshipSegments = try stage.writer.finish()
        } catch { throw GraphError(error) }
    }

    /// The columns of a group of relationships by their role.
    private struct RelationshipColumns {
        var start = 0
        var end = 0
        var type: Int?
        var startSpace = ""
        var endSpace = ""
    }

    private func relationshipColumns(_ group: ImportGroup, _ input: Input) throws(GraphError) -> RelationshipColumns {
        let path = group.paths[0]
        var start: Int?
        var end: Int?
        var roles = RelationshipColumns()
        for (index, column) in group.columns.enumerated() {
            switch column.role {
            case .startID(let space): (start, roles.startSpace) = (index, space)
            case .endID(let space): (end, roles.endSpace) = (index, space)
            case .type: roles.type = index
            case .id, .label:
                throw GraphError(.argumentError, "\(path): a file of relationships has no :ID or :LABEL column")
            case .ignore, .property: break
            }
        }
        guard let start, let end else {
            throw GraphError(.argumentError, "\(path): the header must have a :START_ID and an :END_ID column")
        }
        guard roles.type != nil || !input.names.isEmpty else {
            throw GraphError(
                .argumentError,
                "\(path): the header has no :TYPE column, so name the type on the command line as TYPE=FILE")
        }
        (roles.start, roles.end) = (start, end)
        return roles
    }

    func importRelationships(_ input: Input, _ stage: inout RelationshipStage) throws(GraphError) {
        let group = try open(input)
        defer { group.reader.stop() }
        let roles = try relationshipColumns(group, input)
        let fileType = input.names.first.map { token(.relationshipType, $0) }
        let (startSpace, endSpace) = (CodeUnitKey(roles.startSpace), CodeUnitKey(roles.endSpace))
        let starts = idSpaces[startSpace] ?? ImportIDMap()
        let ends = startSpace == endSpace ? starts : idSpaces[endSpace] ?? ImportIDMap()
        var counts = self.counts
        defer { self.counts = counts }
        var types = RelationshipTypeCache()
        let lookUp = { @Sendable (batch: CSVBatch) in batch.ends((roles.start, starts), (roles.end, ends)) }
        group.reader.prepareBatches { $0.ends = lookUp($0) }
        try forEachBatch(group, stage: "relationships", rowCount: { stage.count }) {
            batch, firstRow throws(GraphError) in
            var malformed = batch.malformed[...]
            let nodes = batch.ends.isEmpty ? lookUp(batch) : batch.ends
            try batch.withBytes { bytes throws(GraphError) in
                for row in firstRow..<batch.rowCount {
                    if let next = malformed.first, next.row <= row {
                        malformed.removeFirst()
                        if next.row == row { continue }
                    }
                    if let problem = try add(
                        row, of: batch, bytes, group, roles, fileType, nodes[row], &types, &stage, &counts)
                    {
                        try bad(group.paths[batch.file], batch.lines[row], problem)
                    }
                }
            }
        }
    }

    /// Adds the relationship of a row. Returns the reason when the row must be left out.
    @inline(__always)
    private func add(
        _ row: Int, of batch: CSVBatch, _ bytes: UnsafeBufferPointer<UInt8>, _ group: ImportGroup,
        _ roles: RelationshipColumns, _ fileType: TokenID?, _ nodes: (start: UInt32?, end: UInt32?),
        _ types: inout RelationshipTypeCache, _ stage: inout RelationshipStage, _ counts: inout Counts
    ) throws(GraphError) -> String? {
        let fieldCount = batch.fieldCount(row)
        if fieldCount <= max(roles.start, roles.end) {
            return "\(fieldCount) fields, the header has \(group.columns.count)"
        }
        if let problem = batch.surplus(row, bytes, columnCount: group.columns.count, nameless: group.nameless) {
            return problem
        }
        guard let start = nodes.start, let end = nodes.end else {
            let (name, column) = nodes.start == nil ? (":START_ID", roles.start) : (":END_ID", roles.end)
            return
                "no node has the \(name) \"\(String(decoding: batch.field(row, column, bytes).name, as: UTF8.self))\""
        }
        var type = fileType
        if let column = roles.type {
            let field = batch.field(row, column, bytes).name
            if !field.isEmpty {
                if !types.isLast(field) {
                    guard let name = String(validating: field, as: UTF8.self) else {
                        return "the type is not valid UTF-8"
                    }
                    types.set(field, token(.relationshipType, name))
                }
                type = types.token
            }
        }
        guard let type else { return "the :TYPE field is empty" }
        if !stage.properties.isEmpty { stage.properties.removeAll(keepingCapacity: true) }
        if !group.properties.isEmpty {
            do throws(BadField) {
                for (column, key) in group.properties {
                    let field = batch.field(row, column, bytes)
                    if key != stage.properties.last?.key,
                        let number = group.plainNumbers[column]?.value(field.bytes)
                    {
                        stage.properties.append(Property(key: key, value: number))
                        continue
                    }
                    // In place: a copy of the column would cost more than reading a number.
                    let value = try group.columns.withUnsafeBufferPointer { columns throws(BadField) in
                        try columns[column].value(field, arraySeparator: options.arraySeparator, rules)
                    }
                    if let value {
                        if key == stage.properties.last?.key { throw BadField(twice: group.columns[column].name) }
                        stage.properties.append(Property(key: key, value: value))
                    } else if !field.name.isEmpty {
                        statistics.nullFieldCount += 1
                    }
                }
            } catch { return try requireRowsOnly(error, row, batch, group) }
        }
        do throws(FileError) { try stage.add(type, start, end, &counts) } catch { throw GraphError(error) }
        return nil
    }
}

extension CSVBatch {
    /// The nodes that two columns name. In a short loop of their own, the look-ups wait for memory at the same time.
    fileprivate func ends(
        _ start: (column: Int, ids: ImportIDMap), _ end: (column: Int, ids: ImportIDMap)
    ) -> ContiguousArray<(start: UInt32?, end: UInt32?)> {
        ContiguousArray(unsafeUninitializedCapacity: rowCount) { nodes, count in
            withBytes { bytes in
                for row in 0..<rowCount {
                    let names = (field(row, start.column, bytes).name, field(row, end.column, bytes).name)
                    nodes.initializeElement(at: row, to: (start.ids.find(names.0), end.ids.find(names.1)))
                }
            }
            count = rowCount
        }
    }
}

/// Remembers the type of the row before, because rows of one type are often next to each other.
private struct RelationshipTypeCache {
    private var name: [UInt8] = []
    private(set) var token: TokenID = 0

    func isLast(_ name: UnsafeBufferPointer<UInt8>) -> Bool { name.elementsEqual(self.name) }

    mutating func set(_ name: UnsafeBufferPointer<UInt8>, _ token: TokenID) {
        self.name = Array(name)
        self.token = token
    }
}
