import Database
import FileSystem
import GraphModel
import QueryEngine
import Security
import Storage
import Testing

/// How the users come into `system`, and what a start makes of stores that are missing or of another time.
@Suite(.timeLimit(.minutes(5))) struct SystemFoundingTests {
    private static let users = "SHOW USERS YIELD user, home"

    /// The directory of a server on the machine's disk.
    private struct Site {
        let directory: String
        var others: String { directory + "/graph.db.databases" }
        var aside: String { directory + "/aside" }

        func start(defaultName: String = "neo4j") throws(GraphError) -> TestInstallation {
            try TestInstallation(on: POSIXFileSystem(), in: directory, defaultName: defaultName)
        }

        func move(_ source: String, to target: String) throws { try POSIXFileSystem().rename(source, to: target) }
    }

    /// Its server is stopped, and has the user ada, and a node in each of the databases shop and staff.
    private func withSite(_ body: @escaping @Sendable (Site) throws -> Void) async throws {
        try await onOwnThread {
            let scratch = try ScratchDirectory(for: "test")
            defer { scratch.remove() }
            let site = Site(directory: scratch.path)
            let server = try site.start()
            try server.run("CREATE USER ada SET PASSWORD 'adas secret'")
            for name in ["shop", "staff"] {
                try server.run("CREATE DATABASE \(name)")
                try server.run("CREATE ()", in: name)
            }
            server.close()
            try body(site)
        }
    }

    @Test func usersMoveWithTheSecondDatabase() async throws {
        try await TestInstallation.with { server in
            try server.run("CREATE USER ada SET PASSWORD 'adas secret' SET HOME DATABASE shop")
            let before = try server.databases.accounts()
            #expect(before["ada"]?.home == nil && server.databases.system == nil && server.directories.isEmpty)

            try server.run("CREATE DATABASE shop")
            #expect(try server.databases.accounts() == before)
            #expect(try server.home.pipeline.readableStore().accounts.isEmpty)

            try server.run("ALTER USER ada SET HOME DATABASE Shop", in: "shop")
            try server.run("RENAME USER ada TO eve")
            for name in ["neo4j", "shop", "system"] { #expect(try server.run(Self.users, in: name) == ["eve shop"]) }
            try server.run("ALTER USER eve REMOVE HOME DATABASE")
            #expect(try server.databases.accounts()["eve"]?.home == nil)
        }
    }

    @Test func aCommandThatIsRolledBackMovesNothing() async throws {
        try await TestInstallation.with { server in
            let failure = code { () throws(GraphError) in
                try server.home.writeBlocking { transaction throws(GraphError) in
                    _ = try server.home.run(Statement("CREATE DATABASE shop"), RowCollector(), in: transaction)
                    throw GraphError(.general, "the client rolls back")
                }
            }
            #expect(failure == .general && server.databases.system == nil && server.directories.isEmpty)
            let store = try server.home.pipeline.readableStore()
            #expect(store.content == .graph)
        }
    }

    @Test func everythingSurvivesCheckpointsAndARestart() async throws {
        try await withSite { site in
            let first = try site.start()
            let commands = [
                "ALTER USER ada SET HOME DATABASE shop", "STOP DATABASE staff", "CREATE DATABASE gone",
                "ALTER DATABASE neo4j SET ACCESS READ ONLY", "DROP DATABASE gone DESTROY DATA",
            ]
            for text in commands { try first.run(text) }
            try first.keepUp()
            for database in first.databases.all { try database.pipeline.readableStore().checkpoint() }
            let (catalog, accounts) = (first.databases.catalog, try first.databases.accounts())
            first.close()

            let second = try site.start()
            defer { second.close() }
            #expect(second.databases.catalog == catalog)
            #expect(try second.databases.accounts() == accounts)
            #expect(catalog.nextID == DatabaseID(5))
            #expect(second.failure(of: "CREATE ()") == .readOnly)
            #expect(second.failure(of: "RETURN 1", in: "staff") == .unavailable)
        }
    }

    @Test func aLostStoreIsNotReplacedByAnEmptyOneAndStopsNoOther() async throws {
        try await withSite { site in
            try site.move(site.others + "/2", to: site.aside)
            let server = try site.start()
            defer { server.close() }
            #expect(server.failure(of: "RETURN 1", in: "shop") == .unavailable)
            #expect(try server.run("MATCH (n) RETURN count(n)", in: "staff") == ["1"])
            let shown = try server.run("SHOW DATABASE shop YIELD requestedStatus, currentStatus, statusMessage")
            #expect(shown == ["online offline \(site.others)/2 holds no store: restore a backup there"])
            #expect(server.failure(of: "START DATABASE shop") == .databaseNotStarted)

            try site.move(site.aside, to: site.others + "/2")
            try server.run("START DATABASE shop")
            #expect(try server.run("MATCH (n) RETURN count(n)", in: "shop") == ["1"])
        }
    }

    @Test func aServerDoesNotStartWithoutTheCatalogOfItsStores() async throws {
        try await withSite { site in
            try site.move(site.others + "/system", to: site.aside)
            #expect(code { () throws(GraphError) in try site.start() } == .configuration)
            try site.move(site.aside, to: site.others + "/system")
            #expect(
                code { () throws(GraphError) in try site.start(defaultName: "shop") } == .configuration)
            try site.start().close()
        }
    }

    @Test func aDefaultStoreGoesOnAloneWithoutOldPasswords() async throws {
        try await withSite { site in
            try site.move(site.others, to: site.aside)
            let alone = try site.start()
            #expect(try alone.run(Self.users) == [])
            #expect(alone.notes.all.contains { $0.contains("It goes on alone") })
            try alone.run("CREATE USER eve SET PASSWORD 'eves secret'")
            alone.close()

            try site.move(site.aside, to: site.others)
            let joined = try site.start()
            defer { joined.close() }
            #expect(try joined.run("SHOW USERS YIELD user") == ["ada"])
            #expect(joined.notes.all.contains { $0.contains("the users of the default store are dropped") })
        }
    }

    @Test func aStoreWithTheIdentityOfAnotherDatabaseIsSetAsideAndNamed() async throws {
        try await withSite { site in
            try site.move(site.others + "/2", to: site.aside)
            for suffix in ["", ".member.identity"] {
                try site.move(site.others + "/3" + suffix, to: site.others + "/2" + suffix)
            }
            let server = try site.start()
            defer { server.close() }
            try server.keepUp()
            #expect(server.failure(of: "RETURN 1", in: "shop") == .unavailable)
            let name = try #require(try POSIXFileSystem().list(site.others).first { $0.hasPrefix("foreign-2-") })
            #expect(Store.exists(site.others + "/" + name))
            #expect(server.home.status.warning?.hasSuffix(name) == true)
            #expect(server.home.status.problem == "the database shop is not open here, staff is not open here")
        }
    }

    @Test func aDropRemovesAnInterruptedSeedAndKeepsWhatIsTheOperators() async throws {
        try await withSite { site in
            let disk = POSIXFileSystem()
            for name in ["2.restoring/store", "2.before-1", "2.mine"] {
                try Store.open(site.others + "/" + name).close()
            }
            try disk.replace(site.others + "/2.before-1.member", with: [1])
            let server = try site.start()
            defer { server.close() }
            try server.run("DROP DATABASE shop DESTROY DATA")
            try server.keepUp()
            #expect(
                try disk.list(site.others).filter { $0.hasPrefix("2") } == [
                    "2.before-1", "2.before-1.member", "2.mine",
                ])
        }
    }

    @Test func filesThatTheCatalogDoesNotKnowAreNeitherUsedNorRemoved() async throws {
        try await withSite { site in
            try Store.open(site.others + "/4").close()
            let server = try site.start()
            defer { server.close() }
            try server.run("CREATE DATABASE later")
            try server.passKeepTime()
            #expect(server.directories == ["2", "3", "4", "5", "system"])
            #expect(try server.databases.resolve("later").id == DatabaseID(5))
        }
    }
}
