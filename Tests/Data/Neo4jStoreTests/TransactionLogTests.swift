import GraphModel
import Neo4jStore
import TestSupport
import Testing

@Suite struct TransactionLogTests {
    private let store: LoggedStore
    private let all = (0..<3).map(LoggedStore.text)

    init() throws { store = try LoggedStore(transactionCount: all.count) }

    /// - Parameter zeroCount: Neo4j fills a log with zeros in advance, where the file system lets it.
    @Test(arguments: [0, 500])
    func aLogThatIsCutAtAnyByteGivesAPrefix(zeroCount: Int) throws {
        for length in 0...store.log.count {
            let log = Array(store.log.prefix(length)) + LoggedStore.zeros(zeroCount)
            let wholeCount = store.ends.count { log.starts(with: store.log[..<$0]) }
            #expect(try store.texts(withLog: log) == Array(all.prefix(wholeCount)), "cut at \(length)")
            guard length >= LoggedStore.headerByteCount else { continue }
            #expect(try store.followedTexts(withLog: log) == Array(all.prefix(wholeCount)), "cut at \(length)")
        }
    }

    @Test func damageBeforeTheLastCommitIsNeverTakenForTheEnd() throws {
        var generator = SeededGenerator(seed: 1)
        let lastCommit = store.log.count - 22
        for place in LoggedStore.headerByteCount..<lastCommit {
            var log = store.log + LoggedStore.zeros(500)
            log[place] ^= UInt8.random(in: 1...255, using: &generator)
            let error = #expect(throws: GraphError.self, "byte \(place)") { try store.texts(withLog: log) }
            #expect(error?.message.contains("neostore.transaction.db.0") == true)
        }
    }

    /// The checksum fits, so the bytes reach the reader of commands and the records.
    @Test func noCommandEndsTheProcess() throws {
        var generator = SeededGenerator(seed: 2)
        var refusedCount = 0
        var refusedByFollowerCount = 0
        let roundCount = 500
        for _ in 0..<roundCount {
            let log = store.log(changing: Int.random(in: all.indices, using: &generator)) { bytes in
                let place = Int.random(in: bytes.indices, using: &generator)
                bytes[place] = [0, 1, 0x7F, 0xFF].randomElement(using: &generator) ?? 0
            }
            do { _ = try store.texts(withLog: log) } catch is GraphError { refusedCount += 1 }
            do { _ = try store.followedTexts(withLog: log) } catch is GraphError { refusedByFollowerCount += 1 }
        }
        #expect((1..<roundCount).contains(refusedCount))
        #expect((1..<roundCount).contains(refusedByFollowerCount))
    }

    @Test(arguments: [
        (0, 0x21, "an entry of version 33"), (35, 13, "an entry of type 13"), (36, 30, "a command of kind 30"),
        (45, 9, "a record with the flags 9"),
    ])
    func whatWasNeverSeenIsRefused(place: Int, byte: UInt8, finding: String) throws {
        let log = store.log(changing: 2) { $0[place] = byte }
        let error = #expect(throws: GraphError.self) { try store.texts(withLog: log) }
        #expect(error?.code == .formatVersion)
        #expect(error?.message.contains(finding) == true)
    }

    @Test func aMissingTransactionIsNoticed() throws {
        let log = store.log[..<store.ends[0]] + store.log[store.ends[1]...]
        let error = #expect(throws: GraphError.self) { try store.texts(withLog: Array(log)) }
        #expect(error?.message.contains("the number 4, behind 2") == true)
    }
}
