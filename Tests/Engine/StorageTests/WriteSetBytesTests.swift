import FileSystem
import GraphModel
import Storage
import TestSupport
import Testing

/// Write sets are written, validated and renumbered in their bytes. The decoder of commands is the reference.
@Suite struct WriteSetBytesTests {
    private func makeCommitter() throws -> LocalCommitter {
        var options = Store.Options()
        options.usesLogThread = false
        return try LocalCommitter(try Store.open("store", fileSystem: CrashableFileSystem(), options: options))
    }

    /// Has each kind of command on an entity, with new names only.
    private func everyCommand(_ committer: LocalCommitter, values: [Value]) throws -> [UInt8] {
        let transaction = committer.begin()
        let properties = values.enumerated().map { (key: "key\($0.offset)", value: $0.element) }
        let node = try transaction.createNode(labels: ["A", "B"], properties: properties)
        let link = try transaction.createRelationship(type: "T", from: node, to: node, properties: properties)
        try transaction.setProperty("set", to: values[0], ofNode: node)
        try transaction.setProperty("set", to: values[1], ofRelationship: link)
        try transaction.setProperty("key0", to: .null, ofNode: node)
        try transaction.setProperty("key1", to: .null, ofRelationship: link)
        try transaction.addLabel("C", to: node)
        try transaction.removeLabel("A", from: node)
        try transaction.deleteRelationship(link)
        try transaction.deleteNode(node)
        return try transaction.finish()
    }

    private func order(_ writeSet: [UInt8], _ sequencer: Sequencer) throws(GraphError) -> LogRecord {
        var sequencer = sequencer
        _ = (sequencer.reserveNodeIDs(1000), sequencer.reserveRelationshipIDs(1000))
        return try sequencer.sequence(writeSet, epoch: .zero, commitPoint: .zero, wallClockMilliseconds: 0)
    }

    @Test func newNamesGetTheNumbersThatKnownOnesHave() throws {
        let committer = try makeCommitter()
        let values = ValueRoundTripTests.all(1)
        let withNewNames = try everyCommand(committer, values: values)
        let first = try order(withNewNames, try Sequencer(committer.store)).commands()
        try committer.commitAndWait(writeSet: withNewNames)
        let second = try order(try everyCommand(committer, values: values), try Sequencer(committer.store)).commands()
        func names(in commands: [Command]) -> [[TokenID]] {
            commands.suffix(10).map { command in
                var tokens: [TokenID] = []
                _ = command.mapTokens { _, token in
                    tokens.append(token)
                    return token
                }
                return tokens.sorted()
            }
        }
        #expect(second.count == 10 && first.count > values.count + 10)
        #expect(names(in: first) == names(in: second))
    }

    @Test func whatTheSequencerAcceptsCanBeDecoded() throws {
        let committer = try makeCommitter()
        var generator = SeededGenerator(seed: 1)
        let values = ValueRoundTripTests.hard.suffix(12) + (0..<16).map { _ in SampleValues.value(using: &generator) }
        let writeSet = try everyCommand(committer, values: Array(values.filter { $0.byteCount < 400 }))
        let sequencer = try Sequencer(committer.store)
        var refusedCount = 0
        for offset in writeSet.indices {
            #expect(throws: GraphError.self) { try order(Array(writeSet[..<offset]), sequencer) }
            for mask in [0x01, 0x08, 0x80] as [UInt8] {
                var damaged = writeSet
                damaged[offset] ^= mask
                guard let record = try? order(damaged, sequencer) else {
                    refusedCount += 1
                    continue
                }
                var reader = ByteReader(record.bytes[LogEntryHeader.byteCount...])
                #expect(throws: Never.self, "byte \(offset) ^ \(mask)") {
                    while !reader.isAtEnd { _ = try Command.decode(&reader) }
                }
            }
        }
        #expect(refusedCount > writeSet.count && refusedCount < 3 * writeSet.count)
    }

    @Test(arguments: [["a", "b", "c"], ["c", "known", "a"], ["a", "b", "a"]])
    func aCreatorWritesTheSameBytes(keys: [String]) throws {
        let values = ValueRoundTripTests.all(2) + [.list([.integer(1), .float(2)])]
        func writeSet(usesCreator: Bool) throws -> [UInt8] {
            let committer = try makeCommitter()
            let first = committer.begin()
            let start = try first.createNode(properties: [("known", .integer(1))])
            try committer.commitAndWait(first)
            let transaction = committer.begin(nodes: values.count, relationships: values.count)
            var nodes = EntityCreator(transaction, names: ["B", "A"], keys: keys)
            var links = EntityCreator(transaction, names: ["T"], keys: keys)
            for (number, value) in values.enumerated() {
                let row = [number % 3 == 0 ? .null : value, .integer(Int64(number)), number % 2 == 0 ? .null : value]
                if usesCreator {
                    nodes.values = row
                    links.values = row
                    _ = try links.createRelationship(from: start, to: try nodes.createNode())
                } else {
                    let properties = zip(keys, row).map { (key: $0, value: $1) }
                    let node = try transaction.createNode(labels: ["B", "A"], properties: properties)
                    _ = try transaction.createRelationship(type: "T", from: start, to: node, properties: properties)
                }
            }
            return try transaction.finish()
        }
        #expect(try writeSet(usesCreator: true) == writeSet(usesCreator: false))
    }
}
