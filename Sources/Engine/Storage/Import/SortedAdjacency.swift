internal import CMartlet
internal import FileSystem
internal import GraphModel

/// Relationships of a partition in one direction, sorted by node, then by type and relationship id. This is the second
/// pass of the external sort: a counting sort.
struct SortedAdjacency {
    /// For each node of the partition the index of its first entry, and at the end the number of all entries.
    let starts: ContiguousArray<Int>
    let neighbours: ContiguousArray<UInt32>
    let relationships: ContiguousArray<UInt64>
    /// The type of each entry. Empty when all have ``onlyType``.
    let types: ContiguousArray<TokenID>
    let onlyType: TokenID

    init(
        _ partition: consuming AdjacencyPartition, nodeCount: Int, _ shape: AdjacencyPartitions.Shape, _ file: SpillFile
    ) throws(FileError) {
        let count = partition.entryCount
        // Each node's entries are counted two places further on. After the sums are made, `starts[node + 1]` is the
        // place for the node's next entry. When all entries are in place, `starts[node]` is where the node's entries
        // begin.
        var starts = ContiguousArray(repeating: 0, count: nodeCount + 2)
        var buffer: ContiguousArray<UInt64> = []
        for chunk in partition.chunks {
            try Self.withWords(chunk, file, &buffer) { words in
                starts.withUnsafeMutableBufferPointer { starts in
                    var index = 0
                    while index < words.count {
                        let distance = shape.distance(ofEntry: words[index])
                        if distance != shape.typeMark { starts[shape.place(ofEntry: words[index]) &+ 2] &+= 1 }
                        index &+= distance == shape.longMark ? 2 : 1
                    }
                }
            }
        }
        for node in 1..<starts.count { starts[node] += starts[node - 1] }
        var (neighbours, relationships) = (ContiguousArray<UInt32>(), ContiguousArray<UInt64>())
        neighbours.grow(by: count)
        relationships.grow(by: count)
        var types = ContiguousArray<TokenID>(repeating: 0, count: partition.hasManyTypes ? count : 0)
        var last: (type: TokenID, relationship: UInt64) = (0, 0)
        for chunk in partition.chunks {
            try Self.withWords(chunk, file, &buffer) { words in
                starts.withUnsafeMutableBufferPointer { starts in
                    neighbours.withUnsafeMutableBufferPointer { neighbours in
                        relationships.withUnsafeMutableBufferPointer { relationships in
                            last = Self.place(words, after: last, shape, starts, neighbours, relationships, &types)
                        }
                    }
                }
            }
        }
        self.starts = starts
        self.neighbours = neighbours
        self.relationships = relationships
        self.types = types
        onlyType = last.type
    }

    /// Puts the entries of a chunk in their places. Returns the type and the id of the last.
    private static func place(
        _ words: UnsafeBufferPointer<UInt64>, after last: (type: TokenID, relationship: UInt64),
        _ shape: AdjacencyPartitions.Shape, _ starts: UnsafeMutableBufferPointer<Int>,
        _ neighbours: UnsafeMutableBufferPointer<UInt32>, _ relationships: UnsafeMutableBufferPointer<UInt64>,
        _ types: inout ContiguousArray<TokenID>
    ) -> (type: TokenID, relationship: UInt64) {
        guard let firstNeighbour = neighbours.baseAddress, let firstID = relationships.baseAddress else { return last }
        var (type, relationship) = last
        var index = 0
        while index < words.count {
            // The places of incoming relationships are all over the arrays. A mark asks for a wrong one, which is harmless.
            let laterNode = shape.place(ofEntry: words[min(index + 16, words.count - 1)]) + 1
            let later = starts[min(laterNode, starts.count - 1)]
            martlet_prefetch(firstNeighbour + later)
            martlet_prefetch(firstID + later)
            let word = words[index]
            index += 1
            var distance = UInt64(shape.distance(ofEntry: word))
            if distance == shape.typeMark {
                type = TokenID(word >> 32)
                continue
            }
            if distance == shape.longMark { (distance, index) = (words[index], index + 1) }
            relationship += distance
            let node = shape.place(ofEntry: word) + 1
            let place = starts[node]
            starts[node] = place + 1
            neighbours[place] = UInt32(word >> 32)
            relationships[place] = relationship
            if !types.isEmpty { types[place] = type }
        }
        return (type, relationship)
    }

    private static func withWords(
        _ chunk: AdjacencyPartition.Chunk, _ file: SpillFile, _ buffer: inout ContiguousArray<UInt64>,
        _ body: (UnsafeBufferPointer<UInt64>) -> Void
    ) throws(FileError) {
        switch chunk {
        case .memory(let words): words.withUnsafeBufferPointer(body)
        case .spilled(let part):
            let count = part.byteCount / 8
            if buffer.count < count { buffer = ContiguousArray(repeating: 0, count: count) }
            var failure: FileError?
            buffer.withUnsafeMutableBytes { bytes in
                do throws(FileError) {
                    try file.read(part, into: UnsafeMutableRawBufferPointer(rebasing: bytes[..<part.byteCount]))
                } catch { failure = error }
            }
            if let failure { throw failure }
            buffer.withUnsafeBufferPointer { body(UnsafeBufferPointer(rebasing: $0[..<count])) }
        }
    }

    /// Adds a node's entries to a segment that is being built.
    func add(_ node: Int, to builder: inout AdjacencyBuilder) {
        let range = starts[node]..<starts[node + 1]
        if range.isEmpty { return }
        let first = types.isEmpty ? onlyType : types[range.lowerBound]
        if types.isEmpty || range.allSatisfy({ types[$0] == first }) {
            return builder.add(type: first, neighbours: neighbours[range], relationships: relationships[range])
        }
        for place in range.sorted(by: { (types[$0], $0) < (types[$1], $1) }) {
            builder.add(type: types[place], neighbour: UInt64(neighbours[place]), relationship: relationships[place])
        }
    }
}
