internal import FileSystem
internal import GraphModel
internal import SearchIndex

/// The commands of an open transaction, encoded as its write set will have them. They lie in chunks that never move, so
/// that drafts can refer to their values.
struct CommandBuffer: ~Copyable {
    private struct Chunk {
        let memory: UnsafeMutableRawBufferPointer
        var usedCount = 0
        /// The number of its first command.
        let first: Int
    }

    private var chunks: [Chunk] = []
    /// For each command, where it begins in its chunk.
    private var starts: ContiguousArray<UInt32> = []
    private var scratch = ByteWriter()
    private(set) var byteCount = 0
    /// The ends of chunks at which the next command did not fit.
    private(set) var unusedByteCount: Int = 0
    /// `byteCount` behind the last command that was too long for any shared chunk.
    private var lastLongCommandEnd: Int = 0
    /// What a member must know to read them.
    private(set) var content = LogContent.graph

    private static var chunkByteCounts: ClosedRange<Int> { 256...(256 << 10) }

    init() {}

    deinit {
        for chunk in chunks { chunk.memory.deallocate() }
    }

    var count: Int { starts.count }

    /// Returns the command as it lies in the buffer, if it is one on an entity.
    @discardableResult
    mutating func append(_ command: Command) -> EntityCommand? {
        let place: UnsafeMutableRawBufferPointer
        if let byteCount = command.plainByteCount {
            place = makeRoom(byteCount: byteCount)
            command.encodePlain(into: place)
        } else {
            place = appendAny(command)
        }
        return EntityCommand.read(valid: UnsafeRawBufferPointer(place))
    }

    /// The same for a plain command that the caller writes.
    @inline(__always)
    mutating func append(plainByteCount: Int, _ write: (inout PlainWriter) -> Void) -> EntityCommand? {
        let place = makeRoom(byteCount: plainByteCount)
        var writer = PlainWriter(rest: place)
        write(&writer)
        precondition(writer.rest.isEmpty, "a plain command is shorter than its place")
        return EntityCommand.read(valid: UnsafeRawBufferPointer(place))
    }

    private mutating func appendAny(_ command: Command) -> UnsafeMutableRawBufferPointer {
        command.encode(into: &scratch)
        let place = makeRoom(byteCount: scratch.byteCount)
        scratch.bytes.withUnsafeBytes { place.copyMemory(from: $0) }
        scratch.removeAll(keepingCapacity: place.count <= Self.chunkByteCounts.upperBound)
        content = max(content, command.content)
        return place
    }

    private mutating func makeRoom(byteCount needed: Int) -> UnsafeMutableRawBufferPointer {
        if chunks.last.map({ $0.memory.count - $0.usedCount < needed }) ?? true {
            if let last = chunks.last { unusedByteCount += last.memory.count - last.usedCount }
            // The next long command ends this chunk. So after each, chunks begin small again.
            let runByteCount = byteCount - lastLongCommandEnd
            let usual = min(max(runByteCount, Self.chunkByteCounts.lowerBound), Self.chunkByteCounts.upperBound)
            if needed > Self.chunkByteCounts.upperBound / 4 { lastLongCommandEnd = byteCount + needed }
            // A long command gets a chunk of its own size, so that little of any chunk stays unused.
            let size = needed > usual / 4 ? max(needed, Self.chunkByteCounts.lowerBound) : usual
            chunks.append(Chunk(memory: .allocate(byteCount: size, alignment: 1), first: count))
        }
        let last = chunks.count - 1
        let start = chunks[last].usedCount
        invariant((start == 0) == (count == chunks[last].first), "only the first command of a chunk begins at 0")
        starts.makeRoom(for: 1)
        starts.append(UInt32(start))
        chunks[last].usedCount += needed
        byteCount += needed
        return UnsafeMutableRawBufferPointer(rebasing: chunks[last].memory[start..<start + needed])
    }

    /// Calls `body` with each chunk that has some of these commands, and with their numbers.
    @inline(__always)
    private func forEachChunk(of numbers: Range<Int>, _ body: (Chunk, Range<Int>) -> Void) {
        if numbers.isEmpty { return }
        var index = chunks.indices.lowerBound { chunks[$0].first <= numbers.lowerBound } - 1
        while index < chunks.count, chunks[index].first < numbers.upperBound {
            let end = index + 1 < chunks.count ? chunks[index + 1].first : count
            body(chunks[index], numbers.clamped(to: chunks[index].first..<end))
            index += 1
        }
    }

    /// Goes through those of some commands that change an entity.
    @inline(__always)
    func forEachEntityCommand(_ numbers: Range<Int>, _ body: (EntityCommand) -> Void) {
        forEachNumberedEntityCommand(numbers) { _, command in body(command) }
    }

    @inline(__always)
    func forEachNumberedEntityCommand(_ numbers: Range<Int>, _ body: (Int, EntityCommand) -> Void) {
        forEachChunk(of: numbers) { chunk, numbers in
            for number in numbers {
                guard let command = EntityCommand.read(valid: bytes(of: number..<number + 1, in: chunk)) else {
                    continue
                }
                body(number, command)
            }
        }
    }

    /// Writes the bytes of some commands.
    func write(_ numbers: Range<Int>, into writer: inout ByteWriter) {
        forEachChunk(of: numbers) { chunk, numbers in
            writer.write(raw: bytes(of: numbers, in: chunk))
        }
    }

    @inline(__always)
    private func bytes(of numbers: Range<Int>, in chunk: Chunk) -> UnsafeRawBufferPointer {
        let next = numbers.upperBound
        // Only the first command of a chunk begins at 0.
        let end = next < count && starts[next] > 0 ? Int(starts[next]) : chunk.usedCount
        return UnsafeRawBufferPointer(rebasing: chunk.memory[Int(starts[numbers.lowerBound])..<end])
    }

    /// Some commands with their values, from a copy of their bytes.
    func decoded(_ numbers: Range<Int>) -> DecodedCommands {
        var writer = ByteWriter()
        write(numbers, into: &writer)
        return DecodedCommands(writer.bytes[...])
    }
}
