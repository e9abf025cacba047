import FileSystem
import GraphModel
import Security
import Storage
import Testing

/// Users are kept, copied and recovered with the store, and a store without them stays readable for older programs.
@Suite struct AccountStoreTests {
    private static func account(_ name: String, _ roles: Set<Role>) throws -> Account {
        let hash = PasswordHash(
            .standard, salt: [UInt8](repeating: 3, count: 16), key: [UInt8](repeating: 4, count: 32))
        var account = try Account(name, password: hash, mustChangePassword: true, roles: roles)
        account.tokens = [AccessToken(digest: [UInt8](repeating: 5, count: 32), expiresAt: 1_800_000_000_000)]
        return account
    }

    /// Makes two users, changes one and drops one.
    private static func fill(_ store: Store) throws {
        let committer = try LocalCommitter(store)
        for name in ["root", "eve", "bob"] {
            let transaction = committer.begin()
            let account = try account(name, name == "root" ? [.admin] : [.reader])
            try transaction.changeAccounts { accounts throws(GraphError) in try accounts.create(account) }
            #expect(transaction.accounts[name] == account)
            try committer.commitAndWait(transaction)
        }
        let transaction = committer.begin()
        try transaction.changeAccounts { accounts throws(GraphError) in
            try accounts.drop("bob")
            try accounts.change("eve") { $0.isSuspended = true }
        }
        try committer.commitAndWait(transaction)
    }

    @Test(arguments: [false, true])
    func aReopenedStoreKnowsItsUsers(checkpoint: Bool) throws {
        let disk = CrashableFileSystem()
        var known = Accounts()
        do {
            let store = try Store.open("store", fileSystem: disk, options: RequestIDTests.options)
            try Self.fill(store)
            if checkpoint { try store.checkpoint() }
            known = store.accounts
            store.close()
        }
        #expect(known.all.map(\.name) == ["eve", "root"])
        #expect(known["eve"]?.isSuspended == true)
        let store = try Store.open("store", fileSystem: disk, options: RequestIDTests.options)
        #expect(store.accounts == known)
        #expect(store.check().problems == [])
        store.close()
    }

    @Test func aCopyHasThem() throws {
        let disk = CrashableFileSystem()
        let store = try Store.open("store", fileSystem: disk, options: RequestIDTests.options)
        try Self.fill(store)
        try store.checkpoint()
        let committer = try LocalCommitter(store)
        let transaction = committer.begin()
        try transaction.changeAccounts { accounts throws(GraphError) in try accounts.drop("eve") }
        try committer.commitAndWait(transaction)
        let copy = store.beginCopy()
        let target = try StoreCopyTarget(directory: "copy", fileSystem: disk, manifest: copy.manifest)
        for (index, file) in copy.files.enumerated() {
            try target.write(file.name, try copy.read(index, from: 0, maximumByteCount: Int(file.byteCount)))
        }
        try target.append(try copy.records(after: copy.basePosition.transactionID, maximumByteCount: 1 << 20))
        try target.finish()
        #expect(try Store.open("copy", fileSystem: disk, options: RequestIDTests.options).accounts == store.accounts)
    }

    /// The version stands behind the magic. Programs of the release before read up to 4.
    @Test func onlyUsersNeedTheNewFormat() throws {
        let disk = CrashableFileSystem()
        let store = try Store.open("store", fileSystem: disk, options: RequestIDTests.options)
        let committer = try LocalCommitter(store)
        let transaction = committer.begin()
        _ = try transaction.createNode(labels: ["N"])
        try committer.commitAndWait(transaction)
        try store.checkpoint()
        #expect(try disk.readAll("store/manifest")[4] == 3)
        try Self.fill(store)
        try store.checkpoint()
        #expect(try disk.readAll("store/manifest")[4] == 5)
    }

    @Test func twoChangesAtOnceAreAConflict() throws {
        let store = try Store.open("store", fileSystem: CrashableFileSystem(), options: RequestIDTests.options)
        let committer = try LocalCommitter(store)
        let (first, second) = (committer.begin(), committer.begin())
        let (root, eve) = (try Self.account("root", [.admin]), try Self.account("eve", []))
        try first.changeAccounts { accounts throws(GraphError) in try accounts.create(root) }
        try second.changeAccounts { accounts throws(GraphError) in try accounts.create(eve) }
        try committer.commitAndWait(first)
        #expect { try committer.commitAndWait(second) } throws: { ($0 as? GraphError)?.code == .conflict }
        #expect(store.accounts.count == 1)
    }

    /// A write set says in its first byte that it changes users, with and without the id of a request.
    @Test func writeSetsSayThatTheyChangeUsers() throws {
        let store = try Store.open("store", fileSystem: CrashableFileSystem(), options: RequestIDTests.options)
        let committer = try LocalCommitter(store)
        let plain = committer.begin()
        _ = try plain.createNode(labels: ["N"])
        #expect(WriteSet.content(of: try plain.finish()) == .graph)
        for id in [nil, RequestID("once")] {
            var options = WriteOptions()
            options.requestID = id
            let transaction = committer.begin(options: options)
            let account = try Self.account(id == nil ? "a" : "b", [])
            try transaction.changeAccounts { accounts throws(GraphError) in try accounts.create(account) }
            let writeSet = try transaction.finish()
            #expect(WriteSet.content(of: writeSet) == .users)
            #expect(WriteSet.requestID(in: writeSet) == id)
            try committer.commitAndWait(writeSet: writeSet)
        }
        #expect(store.accounts.count == 2)
        #expect(store.committedRequests.count == 1)
    }

    @Test func aDumpOfTheLogShowsNoHashes() throws {
        let disk = CrashableFileSystem()
        let store = try Store.open("store", fileSystem: disk, options: RequestIDTests.options)
        try Self.fill(store)
        store.close()
        var options = LogDump.Options()
        options.withCommands = true
        var text = ""
        #expect(
            try LogDump.run("store", fileSystem: disk, options: options) {
                text += $0.commands.joined(separator: "\n") + "\n"
            } == [])
        #expect(text.contains("set user \"eve\": reader, suspended"))
        #expect(text.contains("drop user \"bob\""))
        #expect(!text.contains("scrypt"))
    }
}
