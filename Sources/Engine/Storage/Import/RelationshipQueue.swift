internal import FileSystem
internal import GraphModel

/// The relationships of a batch, until its nodes are complete. The first ones stay in memory, and the rest go to a file.
struct RelationshipQueue {
    private struct Chunk {
        static var capacity: Int { 4096 }
        /// A chunk also ends when its properties have this size.
        static var propertyByteCountMaximum: Int { 4 << 20 }
        var propertyByteCount = 0
        var links: [(type: TokenID, start: UInt32, end: UInt32, propertyEnd: UInt32)] = []
        var properties: [Property] = []

        func forEach(_ body: (TokenID, UInt32, UInt32, inout [Property]) throws(GraphError) -> Void) throws(GraphError)
        {
            var (next, own) = (0, [Property]())
            for link in links {
                while own.popLast() != nil {}
                for index in next..<Int(link.propertyEnd) { own.append(properties[index]) }
                next = Int(link.propertyEnd)
                try body(link.type, link.start, link.end, &own)
            }
        }
    }

    private var held: [Chunk] = []
    private var spool: RecordSpool
    private var open = Chunk()
    private var freeByteCount: Int

    init(spoolPath: String, byteCountMaximum: Int) {
        (spool, freeByteCount) = (RecordSpool(spoolPath), byteCountMaximum)
    }

    /// Moves the properties out of their array.
    mutating func append(_ type: TokenID, _ start: UInt32, _ end: UInt32, _ properties: inout [Property])
        throws(GraphError)
    {
        properties.reverse()
        while let property = properties.popLast() {
            open.propertyByteCount += 8 + property.value.byteCount
            open.properties.append(property)
        }
        open.links.append((type, start, end, UInt32(open.properties.count)))
        if open.links.count == Chunk.capacity || open.propertyByteCount >= Chunk.propertyByteCountMaximum {
            try closeChunk()
        }
    }

    private mutating func closeChunk() throws(GraphError) {
        let full = exchange(&open, with: Chunk())
        open.links.reserveCapacity(Chunk.capacity)
        open.properties.reserveCapacity(full.properties.count)
        freeByteCount -= 16 * Chunk.capacity + full.propertyByteCount
        if freeByteCount >= 0 { return held.append(full) }
        try full.forEach { type, start, end, properties throws(GraphError) in
            for word in [type, start, end, UInt32(properties.count)] { spool.writer.write(word) }
            for property in properties {
                spool.writer.write(property.key)
                ValueCodec.encode(property.value, into: &spool.writer)
            }
            try spool.endRecord()
        }
    }

    mutating func drain(into feed: inout RelationshipFeed) throws(GraphError) {
        var (id, decoded) = (UInt64(0), [Property]())
        func add(_ type: TokenID, _ start: UInt32, _ end: UInt32, _ properties: inout [Property]) throws(GraphError) {
            _ = try feed.add(id, type: type, from: UInt64(start), to: UInt64(end), &properties)
            id += 1
        }
        held.reverse()
        while let chunk = held.popLast() { try chunk.forEach(add) }
        try spool.forEach { reader in
            let (type, start, end, count): (TokenID, UInt32, UInt32, UInt32) = try (
                reader.read(), reader.read(), reader.read(), reader.read()
            )
            decoded.removeAll(keepingCapacity: true)
            for _ in 0..<count {
                decoded.append(Property(key: try reader.read(), value: try ValueCodec.decode(&reader)))
            }
            try add(type, start, end, &decoded)
        }
        try open.forEach(add)
    }
}
