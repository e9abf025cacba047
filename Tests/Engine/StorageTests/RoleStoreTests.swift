import FileSystem
import GraphModel
import Security
import Storage
import TestSupport
import Testing

/// Roles are kept with the store, in formats that programs without them refuse.
@Suite struct RoleStoreTests {
    private static func grants() throws -> [Grant] {
        var denial = Grant(.match, on: .node)
        denial.isDenial = true
        denial.scope = .database(.firstCreated)
        denial.name = "Doc"
        denial.key = "pay"
        denial.rule = try PropertyRule(key: "t", .isIn, [.string("a"), .float(1.5), .boolean(true)], isNegated: true)
        var atHome = Grant(.access)
        atHome.scope = .home
        return [denial, atHome] + Role.admin.grants
    }

    @Test(arguments: [false, true]) func aReopenedStoreKnowsItsRoles(checkpoint: Bool) throws {
        let disk = CrashableFileSystem()
        let store = try Store.open("store", fileSystem: disk, options: RequestIDTests.options)
        let committer = try LocalCommitter(store)
        let hash = PasswordHash(
            .standard, salt: [UInt8](repeating: 3, count: 16), key: [UInt8](repeating: 4, count: 32))
        var account = try Account("ada", password: hash, mustChangePassword: false)
        account.customRoles = ["kept", "brief"]
        let grants = try Self.grants()
        func commit(_ change: (inout Accounts) throws(GraphError) -> Void) throws {
            let transaction = committer.begin()
            try transaction.changeAccounts(change)
            let writeSet = try transaction.finish()
            #expect(writeSet[0] == 10 && WriteSet.content(of: writeSet) == .roles)
            try committer.commitAndWait(writeSet: writeSet)
        }
        try commit { accounts throws(GraphError) in
            for role in account.customRoles { try accounts.createRole(role, with: grants) }
            try accounts.create(account)
        }
        try commit { accounts throws(GraphError) in try accounts.dropRole("brief") }
        if checkpoint {
            try store.checkpoint()
            #expect(try disk.readAll("store/manifest")[4] == 10)
        }
        store.close()

        let reopened = try Store.open("store", fileSystem: disk, options: RequestIDTests.options)
        defer { reopened.close() }
        #expect(reopened.accounts.roles.stored == ["kept": grants])
        #expect(reopened.accounts["ada"]?.customRoles == ["kept"])
        #expect(reopened.content == .roles)
        #expect(reopened.check().problems == [])
    }

    @Test func damagedBytesGiveAnErrorOrWellFormedPrivileges() throws {
        var writer = ByteWriter()
        Command.setRole(name: "r", try Self.grants()).encode(into: &writer)
        var random = SeededGenerator(seed: 68)
        var refusedCount = 0
        for _ in 0..<5000 {
            var bytes = writer.bytes
            bytes[Int.random(in: 1..<bytes.count, using: &random)] = .random(in: 0...255, using: &random)
            var reader = ByteReader(bytes)
            guard case .setRole(_, let grants)? = try? Command.decode(&reader) else {
                refusedCount += 1
                continue
            }
            #expect(grants.allSatisfy { $0.isWellFormed })
        }
        #expect(refusedCount > 1000)
    }
}
