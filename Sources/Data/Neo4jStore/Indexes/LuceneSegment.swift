internal import FileSystem
internal import GraphModel

/// One segment of an index of Lucene 3. Neo4j stores every field, so the terms need not be read.
struct LuceneSegment {
    private let place: StorePlace
    private let directory: String
    private let base: String
    private let documentCount: Int
    /// The file of deleted documents.
    private let deletions: String?
    private let isCompound: Bool
    /// Where the fields are, if several segments share these files.
    private var shared: (base: String, firstDocument: Int, isCompound: Bool)?

    static let laterFormat = GraphError(.formatVersion, "the files of Lucene 5, which Neo4j 3 writes, cannot be read")

    /// What messages call it.
    var name: String { place.name(of: directory + "/" + base) }

    /// The segments of the last commit; none for an index that was never used.
    static func all(in directory: String, _ place: StorePlace) throws(GraphError) -> [LuceneSegment] {
        guard let generation = try place.newest("segments_", in: directory, radix: 36) else { return [] }
        let segments = try place.decode(directory + "/segments_" + String(generation, radix: 36)) {
            reader throws(MalformedBytes) -> [LuceneSegment]? in
            let format: Int32 = try reader.read()
            if format > 0 { return nil }
            guard (-11)...(-9) ~= format else { throw reader.malformed("\(format) is no format of Lucene 3") }
            try reader.skip(12)
            return try (0..<reader.count()).map { _ throws(MalformedBytes) in
                try LuceneSegment(&reader, format: format, directory, place)
            }
        }
        guard let segments else { throw laterFormat }
        guard Set(segments.map(\.base)).count == segments.count else {
            throw GraphError(.corrupt, "\(place.name(of: directory)): the list of segments names one twice")
        }
        return segments
    }

    private init(
        _ reader: inout BigEndianReader, format: Int32, _ directory: String, _ place: StorePlace
    ) throws(MalformedBytes) {
        (self.place, self.directory) = (place, directory)
        if format == -11 { _ = try reader.luceneText() }
        base = lastPathComponent(of: try reader.luceneText())
        documentCount = Int(try reader.read(UInt32.self))
        let generation: Int64 = try reader.read()
        deletions = generation > 0 ? "\(base)_\(String(generation, radix: 36)).del" : nil
        let firstDocument: Int32 = try reader.read()
        if firstDocument >= 0 {
            shared = try (lastPathComponent(of: reader.luceneText()), Int(firstDocument), reader.byte() == 1)
        }
        try reader.skip(1)
        try reader.skip(8 * max(0, Int(reader.read(Int32.self))))
        isCompound = try reader.byte() == 1
        try reader.skip(5)
        for _ in 0..<(try 2 * reader.count()) { _ = try reader.luceneText() }
        if format <= -10 { try reader.skip(1) }
    }

    /// Calls `take` with the fields of each document that is not deleted.
    func forEachDocument(_ take: ([NamedIndex.Entry]) throws(GraphError) -> Void) throws(GraphError) {
        let names = try fieldNames()
        let compound = shared.map { $0.isCompound ? ".cfx" : nil } ?? (isCompound ? ".cfs" : nil)
        let starts = try part(shared?.base ?? base, ".fdx", within: compound)
        let documents = try part(shared?.base ?? base, ".fdt", within: compound)
        let first = shared?.firstDocument ?? 0
        guard 4 + 8 * (first + documentCount) <= starts.byteCount else {
            throw GraphError(.corrupt, "\(starts.name) is too short for \(documentCount) documents")
        }
        let deleted = try deletedBits()
        var lastEnd = 0
        for number in 0..<documentCount where deleted[number / 8] >> (number % 8) & 1 == 0 {
            let bounds = Record(
                bytes: try starts.bytes(from: 4 + 8 * (first + number), upTo: 20 + 8 * (first + number))[...])
            let end = bounds.bytes.count == 16 ? Int(clamping: bounds.u64(8)) : .max
            let start = Int(clamping: bounds.u64(0))
            guard start >= lastEnd else {
                throw GraphError(.corrupt, "\(starts.name): document \(number) overlaps another")
            }
            lastEnd = end
            var reader = BigEndianReader(try documents.bytes(from: start, upTo: end))
            try take(
                decoding("\(documents.name): document \(number)") { () throws(MalformedBytes) in
                    try Self.fields(&reader, names)
                })
        }
    }

    private static func fields(_ reader: inout BigEndianReader, _ names: [String]) throws(MalformedBytes) -> [NamedIndex
        .Entry]
    {
        try (0..<reader.variableCount()).map { _ throws(MalformedBytes) in
            let (number, flags) = try (Int(reader.variable()), reader.byte())
            guard names.indices.contains(number) else { throw reader.malformed("there is no field \(number)") }
            let type = flags >> 3 & 7
            return (names[number], try type == 0 ? .string(reader.luceneText()) : reader.number(ofType: type))
        }
    }

    private func fieldNames() throws(GraphError) -> [String] {
        let part = try part(base, ".fnm", within: isCompound ? ".cfs" : nil)
        var reader = BigEndianReader(try part.bytes(from: 0, upTo: .max))
        return try decoding(part.name) { () throws(MalformedBytes) in
            let first = try reader.variable()
            var names: [String] = []
            for _ in 0..<(try first < 0 ? reader.variableCount() : Int(first)) {
                names.append(try reader.luceneText())
                try reader.skip(1)
            }
            return names
        }
    }

    /// A bit for each document.
    private func deletedBits() throws(GraphError) -> [UInt8] {
        var bits = [UInt8](repeating: 0, count: documentCount / 8 + 1)
        guard let deletions else { return bits }
        try place.decode(directory + "/" + deletions) { reader throws(MalformedBytes) in
            var size: Int32 = try reader.read()
            if size == -2 {
                try reader.skip(4)
                _ = try reader.luceneText()
                try reader.skip(4)
                size = try reader.read()
            }
            let isSparse = size == -1
            if isSparse { try reader.skip(4) }
            var unreadCount = Int(try reader.read(Int32.self))
            var index = isSparse ? 0 : -1
            while unreadCount > 0 {
                index += isSparse ? Int(try reader.variable()) : 1
                guard bits.indices.contains(index) else { throw reader.malformed("it deletes what the segment lacks") }
                bits[index] = try reader.byte()
                unreadCount -= bits[index].nonzeroBitCount
            }
        }
        return bits
    }

    // MARK: Files

    /// A file, or its place within a compound file.
    private struct Part {
        let name: String
        let file: any File
        let start: UInt64
        let byteCount: Int

        /// No document is longer.
        static let byteCountMaximum = 64 << 20

        /// Fewer bytes where the range reaches beyond the part.
        func bytes(from offset: Int, upTo end: Int) throws(GraphError) -> [UInt8] {
            guard offset < min(end, byteCount) else { return [] }
            return try file.bytes(
                at: start + UInt64(offset), count: min(min(end, byteCount) - offset, Self.byteCountMaximum))
        }
    }

    private func part(_ base: String, _ ending: String, within compound: String?) throws(GraphError) -> Part {
        let path = directory + "/" + base + (compound ?? ending)
        let file = try place.open(path)
        let byteCount = try reading(file.byteCount())
        let name = place.name(of: path)
        guard compound != nil else { return Part(name: name, file: file, start: 0, byteCount: Int(byteCount)) }
        var reader = BigEndianReader(try file.bytes(at: 0, count: 64 << 10))
        return try decoding(name) { () throws(MalformedBytes) in
            let first = try reader.variable()
            var entries: [(start: UInt64, name: String)] = []
            for _ in 0..<(try first < 0 ? reader.variableCount() : Int(first)) {
                entries.append(try (reader.read(), reader.luceneText()))
            }
            guard let start = entries.first(where: { $0.name.hasSuffix(ending) })?.start, start <= byteCount else {
                throw reader.malformed("it holds no \(ending) file")
            }
            let end = (entries.map(\.start).filter { $0 > start } + [byteCount]).min() ?? byteCount
            return Part(name: "\(ending) in \(name)", file: file, start: start, byteCount: Int(end - start))
        }
    }
}

extension BigEndianReader {
    fileprivate mutating func luceneText() throws(MalformedBytes) -> String { try utf8(variableCount()) }
}
