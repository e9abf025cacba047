import FileSystem
import GraphModel
import Storage
import Testing

/// The reserve is for checkpoints and deletions.
@Suite struct DiskSpaceTests {
    private static let mebibyte = 1 << 20

    private let store: Store
    private let committer: LocalCommitter

    init() throws {
        var options = Store.Options()
        options.usesLogThread = false
        store = try Store.open("store", fileSystem: CrashableFileSystem(), options: options)
        committer = try LocalCommitter(store)
    }

    /// Of a disk of 64 MiB, whose reserve is 8 MiB.
    private func leave(mebibytes count: Int) {
        let volume = VolumeSpace(of: "store", availableByteCount: count * Self.mebibyte, byteCount: 64 * Self.mebibyte)
        store.space.measure { [volume] }
    }

    private func refusal(of change: (Transaction) throws -> Void) throws -> ErrorCode? {
        let transaction = committer.begin()
        try change(transaction)
        do {
            try committer.commitAndWait(transaction)
            return nil
        } catch {
            return error.code
        }
    }

    private func add(byteCount: Int = 10) throws -> ErrorCode? {
        try refusal { _ = try $0.createNode(properties: [("text", .string(String(repeating: "x", count: byteCount)))]) }
    }

    @Test func aFullDiskStaysSoUntilThereIsSomeRoom() {
        defer { store.close() }
        let levels = [40, 20, 9, 7, 9, 11, 40].map { count in
            leave(mebibytes: count)
            return store.space.level
        }
        #expect(levels == [.ample, .short, .short, .full, .full, .short, .ample])
    }

    @Test func aFullDiskTakesOnlyDeletions() throws {
        defer { store.close() }
        var nodes: [NodeID] = []
        for _ in 0..<2 { #expect(try refusal { nodes.append(try $0.createNode(properties: [])) } == nil) }
        leave(mebibytes: 7)
        #expect(try add() == .diskFull)
        #expect(store.space.problem?.contains("martlet.disk.reserve") == true)
        #expect(try refusal { try $0.deleteNode(nodes[0]) } == nil)
        leave(mebibytes: 0)
        #expect(try refusal { try $0.deleteNode(nodes[1]) } == .diskFull)
        leave(mebibytes: 40)
        #expect(try add() == nil)
    }

    @Test func aMergeThatDoesNotFitIsPutOff() {
        defer { store.close() }
        func keptCount(garbage: Int, room: Int) -> Int {
            CompactionPolicy().keptFileCount(
                sizes: [6, 3].map { $0 * Self.mebibyte }, deltaSize: 2 * Self.mebibyte,
                garbage: garbage * Self.mebibyte, room: room * Self.mebibyte)
        }
        #expect([22, 21, 4].map { keptCount(garbage: 0, room: $0) } == [0, 1, 2])
        #expect(keptCount(garbage: 8, room: 4) == 0)
    }

    @Test func oneWriteDoesNotTakeTheWholeReserve() throws {
        defer { store.close() }
        leave(mebibytes: 10)
        #expect(try add(byteCount: 4 * Self.mebibyte) == .diskFull)
        #expect(try add() == nil)
    }
}
