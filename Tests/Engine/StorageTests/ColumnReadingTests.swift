import FileSystem
import GraphModel
import Storage
import TestSupport
import Testing

/// A property of many nodes, read at once, is what each of them has.
@Suite struct ColumnReadingTests {
    private static func makeStore(
        count: Int, rangeBits: UInt8, _ properties: (Int) -> [(key: String, value: Value)]
    ) throws -> (Store, LocalCommitter) {
        var options = Store.Options()
        (options.usesLogThread, options.nodeRangeBits) = (false, rangeBits)
        options.compaction = .forTinyRanges
        let store = try Store.open("store", fileSystem: CrashableFileSystem(), options: options)
        let committer = try LocalCommitter(store)
        let transaction = committer.begin(nodes: count)
        for number in 0..<count { _ = try transaction.createNode(properties: properties(number)) }
        try committer.commitAndWait(transaction)
        try store.checkpoint()
        return (store, committer)
    }

    @Test(arguments: 1...6 as ClosedRange<UInt64>)
    func vectorsAndCodesAgreeWithSingleReads(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        func chance(_ count: Int) -> Int { Int.random(in: 0..<count, using: &generator) }
        let keys = ["narrow", "wide", "climbing", "float", "text", "repeated"]
        func value(_ key: String, _ number: Int) -> Value {
            switch key {
            case "narrow": .integer(Int64(chance(1 << (1 + number / 200)) - 3))
            case "wide": .integer(Int64.random(in: .min ... .max, using: &generator) >> (number / 256 * 5))
            case "climbing": .integer(Int64(number + chance(2)))
            case "float": .float(Double(chance(1000)) / 7)
            case "text": .string("text \(chance(100_000))")
            default: .string(["", "a", "bb"][chance(3)])
            }
        }
        // All nodes have the properties, most, or few.
        let share = [10, 8, 2][Int(seed % 3)]
        let (store, committer) = try Self.makeStore(count: 3000, rangeBits: 9) { number in
            keys.filter { _ in chance(10) < share }.map { ($0, value($0, number)) }
        }
        let changing = committer.begin()
        for _ in 0..<100 {
            let key = keys[chance(keys.count)]
            try changing.setProperty(
                key, to: chance(2) == 0 ? .null : value(key, 0), ofNode: NodeID(UInt64(chance(3000))))
        }
        func verify(_ transaction: Transaction) throws {
            let vector = Vector()
            // A transaction that writes takes ids beyond the last node for deleted ones.
            let end = transaction.isReadOnly ? 3300 : 3000
            for (name, round) in keys.flatMap({ key in (0..<160).map { (key, $0) } }) {
                // So many rounds that the later ones read decoded columns.
                let (key, first) = (try #require(transaction.token(.propertyKey, name)), chance(end - 300))
                let close = first..<first + 1 + chance(300)
                let runs = (0..<4).flatMap { _ in
                    let (start, step) = (chance(end - 90), chance(2))
                    return (0..<chance(90)).map { start + $0 * step }
                }
                let numbers = [
                    Array(close), close.filter { _ in chance(2) == 0 }, close.map { _ in chance(end) }, runs,
                ]
                let ids = ContiguousArray(numbers[round % 4].map(UInt64.init))
                let expected = ids.map { transaction.property(key, ofNode: NodeID($0)) ?? .null }
                #expect(transaction.read(key, of: ids, areNodes: true, into: vector))
                #expect(ids.indices.map(vector.value).elementsEqual(expected), "seed \(seed), \(name)")
                transaction.readCodes(key, of: ids, areNodes: true, into: vector)
                var meanings: [Int64: Value] = [0: .null]
                for (row, value) in expected.enumerated() where vector.cells.words[row] >= 0 {
                    #expect(meanings.updateValue(value, forKey: vector.cells.words[row]) ?? value == value)
                }
                #expect(meanings.keys.allSatisfy { $0 <= transaction.codes(key, ofNodes: true).count })
            }
        }
        try verify(changing)
        let before = store.beginRead()
        try committer.commitAndWait(changing)
        try verify(before)
        try verify(store.beginRead())
        // The same through deltas, sparse and dense ones.
        for count in [4000, 500, 20] {
            try store.checkpoint()
            let more = committer.begin()
            for _ in 0..<count {
                let key = keys[chance(keys.count)]
                try more.setProperty(
                    key, to: chance(4) == 0 ? .null : value(key, 0),
                    ofNode: NodeID(UInt64(chance(count > 500 ? 900 : 3000))))
            }
            try committer.commitAndWait(more)
            try verify(store.beginRead())
        }
    }

    /// So many reads that the decoded column gets the values of the snapshot. Then the transaction changes some itself.
    @Test(arguments: [Value.integer(7), .integer(.min), .integer(1 << 40), .null], [false, true])
    func aColumnOfWhichMostHasChangedIsReadInAnyOrder(rare: Value, writes: Bool) throws {
        let (store, committer) = try Self.makeStore(count: 1000, rangeBits: 8) { [("v", .integer(Int64($0)))] }
        let changing = committer.begin(nodes: 200)
        for id in 0..<700 as Range<UInt64> {
            try changing.setProperty("v", to: id % 9 == 0 ? rare : .integer(-Int64(id)), ofNode: NodeID(id))
        }
        for number in 0..<200 { _ = try changing.createNode(properties: number % 5 == 0 ? [] : [("v", .integer(3))]) }
        try committer.commitAndWait(changing)
        let (transaction, vector) = (writes ? committer.begin() : store.beginRead(), Vector())
        let key = try #require(transaction.token(.propertyKey, "v"))
        for round in 0..<60 as Range<UInt64> {
            if writes, round % 10 == 9 {
                try transaction.setProperty(round < 40 ? "other" : "v", to: .integer(1), ofNode: NodeID(round * 17))
            }
            let ids = ContiguousArray((0..<400).map { ($0 + round) * 17 % 1200 })
            let expected = ids.map { transaction.property(key, ofNode: NodeID($0)) ?? .null }
            #expect(transaction.read(key, of: ids, areNodes: true, into: vector))
            #expect(ids.indices.map(vector.value).elementsEqual(expected), "round \(round)")
        }
    }

    @Test func longAndEmptyTextsAreReadInAnyOrder() throws {
        func text(_ id: Int) -> Value { .string(String(repeating: "x", count: id % 100 == 1 ? 32_400 + id : id % 7)) }
        let transaction = try Self.makeStore(count: 500, rangeBits: 8) { [("t", text($0))] }.0.beginRead()
        let (key, vector) = (try #require(transaction.token(.propertyKey, "t")), Vector())
        let ids = ContiguousArray<UInt64>((0..<500).map { $0 * 17 % 500 })
        let expected = ids.map { transaction.property(key, ofNode: NodeID($0)) ?? .null }
        for _ in 0..<3 {
            #expect(transaction.read(key, of: ids, areNodes: true, into: vector))
            #expect(ids.indices.map(vector.value).elementsEqual(expected))
        }
    }

    /// Their first rows are nearly all different.
    @Test func twoHundredStringsInAnyOrderAreStoredOnce() throws {
        let (store, _) = try Self.makeStore(count: 4000, rangeBits: 12) { [("country", .string("c\($0 * 77 % 200)"))] }
        let transaction = store.beginRead()
        #expect(transaction.codes(try #require(transaction.token(.propertyKey, "country")), ofNodes: true).count == 200)
    }
}
