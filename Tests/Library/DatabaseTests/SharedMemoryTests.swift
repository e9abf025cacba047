import Database
import FileSystem
import GraphModel
import QueryEngine
import Storage
import Testing

/// Together, the databases of a server keep to the limits that one of them has alone.
@Suite struct SharedMemoryTests {
    private static let megabyte = 1 << 20

    @Test func theLargestOfSeveralStoresGetACheckpoint() throws {
        var options = Store.Options()
        let memory = MemoryBudget(limit: 32 * Self.megabyte)
        options.memory = memory
        options.checkpointByteCount = memory.limit / 8
        let stores = try (0..<4).map { _ in try Store.open("store", fileSystem: MemoryFileSystem(), options: options) }
        defer { for store in stores { store.close() } }
        let committers = try stores.map { try LocalCommitter($0) }
        func fill(_ index: Int, to byteCount: Int) throws {
            let (store, committer) = (stores[index], committers[index])
            committer.reserveIDs(nodes: 1000, relationships: 0)
            while store.overlayByteCount < byteCount {
                let transaction = store.beginWrite(committer.reserve)
                _ = try transaction.createNode(properties: [("text", .string(String(repeating: "x", count: 50_000)))])
                _ = try committer.commitAndWait(.encoded(transaction.finish()))
            }
        }
        try fill(0, to: 2 * Self.megabyte)
        try fill(1, to: Self.megabyte / 2)
        #expect(stores.map(\.isCheckpointDue) == [false, false, false, false])
        try fill(2, to: 2 * Self.megabyte)
        #expect(stores.map(\.isCheckpointDue) == [true, false, true, false])

        for index in stores.indices { try fill(index, to: 3 * Self.megabyte + Self.megabyte / 2) }
        #expect(stores.allSatisfy { $0.isSaturated })
        for store in stores { try store.checkpoint() }
        #expect(memory.unmergedStoreCount == 0 && !stores.contains { $0.isSaturated })
    }

    @Test func thePlansOfABusyDatabaseDisplaceThoseOfAnIdleOne() throws {
        var options = QueryEngine.Options()
        options.planCacheByteCountMaximum = Self.megabyte / 4
        let idle = QueryEngine(options)
        let busy = QueryEngine(options, beside: idle)
        let store = try Store.open("store", fileSystem: MemoryFileSystem())
        defer { store.close() }
        let read = store.beginRead()
        _ = try idle.prepare("RETURN 1", dialect: .cypher9, over: read)
        #expect(idle.prepared("RETURN 1", dialect: .cypher9, over: read) != nil)
        for number in 0..<400 {
            _ = try busy.prepare("MATCH (n) RETURN n.k + \(number)", dialect: .cypher9, over: read)
        }
        #expect(idle.prepared("RETURN 1", dialect: .cypher9, over: read) == nil)
    }
}
