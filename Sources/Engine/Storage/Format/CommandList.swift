internal import FileSystem
internal import GraphModel

/// The commands of a write set or of a log entry, validated and left in their bytes. Only those that are no
/// ``EntityCommand`` are decoded.
struct CommandList: Sendable {
    private var storage: [UInt8]
    private var range: Range<Int>
    private(set) var count: Int
    /// The commands that change no entity, with their places in the bytes.
    private var others: [(command: Command, range: Range<Int>)] = []
    /// Where each command on an entity ends, except the last command of all. So a single one needs no array.
    private var ends: ContiguousArray<UInt32> = []
    private(set) var createdNodes = IDSpan()
    private(set) var createdRelationships = IDSpan()
    private(set) var hasDeletions = false
    /// The stored nodes that get a value. One that the commands return to counts again.
    private(set) var assignedNodes = IDSpan()

    /// Enough commands for their memory to be loaded at the same time.
    private static var blockCount: Int { 32 }

    /// None.
    init() {
        storage = []
        range = 0..<0
        count = 0
    }

    /// Validates so many commands from an offset on. Other data may follow them.
    init(in bytes: [UInt8], from start: Int, count: Int) throws(MalformedBytes) {
        storage = bytes
        range = start..<start
        self.count = count
        guard bytes.count <= UInt32.max, count <= bytes.count else {
            throw MalformedBytes(offset: start, detail: "\(count) commands cannot have \(bytes.count) bytes")
        }
        if count > 1 { ends.reserveCapacity(count - 1) }
        try bytes.withUnsafeBufferPointer { buffer throws(MalformedBytes) in
            var reader = RawReader(UnsafeRawBufferPointer(buffer), from: start)
            var lastNode: UInt64?
            for number in 0..<count {
                switch try EntityCommand.read(&reader, validates: true) {
                case .createNode(let id, _, _):
                    createdNodes.add(id)
                    lastNode = id
                case .setNodeProperty(let id, _) where id != lastNode:
                    assignedNodes.add(id)
                    lastNode = id
                case .createRelationship(let id, _, _, _, _): createdRelationships.add(id)
                case .deleteNode, .deleteRelationship: hasDeletions = true
                case nil:
                    reader.offset = try decodeOther(at: reader.offset)
                    continue
                default: break
                }
                if number < count - 1 { ends.append(UInt32(reader.offset)) }
            }
            range = start..<reader.offset
        }
    }

    /// Returns where it ends.
    private mutating func decodeOther(at start: Int) throws(MalformedBytes) -> Int {
        var reader = ByteReader(storage[start...])
        let command = try Command.decode(&reader)
        others.append((command, start..<reader.offset))
        return reader.offset
    }

    var bytes: ArraySlice<UInt8> { storage[range] }

    /// The list of a copy of these commands behind some others, without validating them again. Only the names of commands
    /// on entities may differ there.
    ///
    /// - Parameter front: the commands before the copy. They change no entity.
    func copied(behind front: CommandList) -> CommandList {
        let shift = front.range.upperBound - range.lowerBound
        precondition(range.upperBound + shift <= front.storage.count, "the copy of some commands is too short")
        var copy = self
        copy.storage = front.storage
        copy.range = front.range.lowerBound..<range.upperBound + shift
        copy.count += front.count
        copy.others =
            front.others + others.map { ($0.command, $0.range.lowerBound + shift..<$0.range.upperBound + shift) }
        for index in ends.indices { copy.ends[index] = UInt32(Int(ends[index]) + shift) }
        return copy
    }

    /// The same without its first commands, which must change no entity.
    func droppingFirst(_ droppedCount: Int) -> CommandList {
        if droppedCount == 0 { return self }
        var rest = self
        rest.range = others[droppedCount - 1].range.upperBound..<range.upperBound
        rest.others.removeFirst(droppedCount)
        rest.count -= droppedCount
        return rest
    }

    /// The commands that are no ``EntityCommand``, in their order.
    var otherCommands: some Collection<Command> { others.lazy.map(\.command) }

    /// Goes through all commands in their order, those on entities a few dozen at a time.
    func forEachBlock<Failure: Error>(
        _ entities: (UnsafeBufferPointer<EntityCommand>) throws(Failure) -> Void,
        other: (Command) throws(Failure) -> Void
    ) throws(Failure) {
        var number = 0
        try forEachPart(
            { part throws(Failure) in try forEachBlock(in: part.indices, &number, entities) }, other: other)
    }

    /// Goes through the stretches of commands on entities, and the other commands between them.
    func forEachPart<Failure: Error>(
        _ entities: (ArraySlice<UInt8>) throws(Failure) -> Void, other: (Command) throws(Failure) -> Void
    ) throws(Failure) {
        var start = range.lowerBound
        for (command, place) in others {
            try entities(storage[start..<place.lowerBound])
            try other(command)
            start = place.upperBound
        }
        try entities(storage[start..<range.upperBound])
    }

    /// - Parameter number: of the part's first command among those on entities. It is moved behind the last one.
    private func forEachBlock<Failure: Error>(
        in part: Range<Int>, _ number: inout Int, _ body: (UnsafeBufferPointer<EntityCommand>) throws(Failure) -> Void
    ) throws(Failure) {
        if part.isEmpty { return }
        let block = UnsafeMutableBufferPointer<EntityCommand>.allocate(capacity: min(count, Self.blockCount))
        defer { block.deallocate() }
        try storage.withUnsafeBufferPointer { bytes throws(Failure) in
            var rest = part
            while !rest.isEmpty {
                let filledCount = read(&rest, of: UnsafeRawBufferPointer(bytes), &number, into: block)
                try body(UnsafeBufferPointer(rebasing: block[..<filledCount]))
            }
        }
    }

    /// Takes commands off the front of a part, and returns their number.
    private func read(
        _ part: inout Range<Int>, of bytes: UnsafeRawBufferPointer, _ number: inout Int,
        into block: UnsafeMutableBufferPointer<EntityCommand>
    ) -> Int {
        var filledCount = 0
        while filledCount < block.count, !part.isEmpty {
            let end = number < ends.count ? Int(ends[number]) : part.upperBound
            if let command = EntityCommand.read(valid: UnsafeRawBufferPointer(rebasing: bytes[part.lowerBound..<end])) {
                block.initializeElement(at: filledCount, to: command)
                filledCount += 1
            }
            part = end..<part.upperBound
            number += 1
        }
        return filledCount
    }

    /// Goes through the commands on entities.
    @inline(__always)
    func forEachEntityCommand(_ body: (EntityCommand) -> Void) {
        forEachBlock { (block: UnsafeBufferPointer<EntityCommand>) in
            for command in block { body(command) }
        } other: { _ in
        }
    }

    /// All commands with their values, one at a time.
    var decoded: DecodedCommands { DecodedCommands(bytes) }
}

/// Decodes commands whose bytes have been validated, as they are asked for.
struct DecodedCommands: Sequence, IteratorProtocol {
    private var reader: ByteReader

    init(_ bytes: ArraySlice<UInt8>) { reader = ByteReader(bytes) }

    mutating func next() -> Command? { reader.isAtEnd ? nil : try? Command.decode(&reader) }
}
