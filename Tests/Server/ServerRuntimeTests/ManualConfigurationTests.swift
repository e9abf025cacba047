import FileSystem
import GraphModel
import ServerRuntime
import TestSupport
import Testing

/// Configurations as the Neo4j 1.8 manual has them.
@Suite struct ManualConfigurationTests {
    /// A home directory with files, and what the program makes of one of them.
    private func load(_ files: [String: String], _ name: String = "conf/neo4j-server.properties") throws -> (
        configuration: Configuration, home: String
    ) {
        let directory = try TemporaryDirectory()
        defer { withExtendedLifetime(directory) {} }
        for (path, text) in files {
            try POSIXFileSystem().createDirectory(parentDirectory("\(directory.path)/\(path)"))
            try POSIXFileSystem().replace("\(directory.path)/\(path)", with: Array(text.utf8))
        }
        let file = "\(directory.path)/\(name)"
        return (try Configuration(file: file, environment: [:], overrides: []), directory.path)
    }

    private func failure(_ body: () throws -> Void) -> String {
        do { try body() } catch { return (error as? GraphError)?.message ?? "\(error)" }
        return "it did not fail"
    }

    /// 17.2.1 and 22.5.3: paths start at the home directory, and the second file lies beside the first.
    @Test func bothFilesOfAHomeDirectoryCount() throws {
        let (configuration, home) = try load([
            "conf/neo4j-server.properties":
                "org.neo4j.server.database.location=data/graph.db\norg.neo4j.server.database.mode=HA\n",
            "conf/neo4j.properties": "ha.server_id = 1\nha.server = localhost:6001\n",
        ])
        #expect(configuration.path(Settings.location) == home + "/data/graph.db")
        #expect(configuration.logDirectory == home + "/data/log")
        #expect(configuration.value(Settings.serverID) == 1)
        #expect(configuration.value(Settings.haServer) == "localhost:6001")
        #expect(configuration.warnings == [])
    }

    @Test func aMissingSecondFileIsTold() throws {
        let warnings = try load(["conf/neo4j-server.properties": ""]).configuration.warnings
        #expect(warnings.count == 1 && warnings[0].contains("conf/neo4j.properties"), "\(warnings)")
    }

    /// Earlier releases began paths at the file's own directory.
    @Test func aStoreBesideTheFileIsStillFound() throws {
        let (configuration, home) = try load([
            "conf/neo4j-server.properties": "", "conf/neo4j.properties": "", "conf/data/graph.db/manifest": "",
        ])
        #expect(configuration.path(Settings.location) == home + "/conf/data/graph.db")
        #expect(configuration.warnings.count == 1 && configuration.warnings[0].contains("move "))
    }

    @Test func keysWithAnotherNameCount() throws {
        let text = """
            store_dir=elsewhere
            ha.zk_session_timeout=3000
            ha.lock_read_timeout=7
            cypher_parser_version=1.5
            """
        let (configuration, home) = try load(["conf/neo4j-server.properties": text, "conf/neo4j.properties": ""])
        #expect(configuration.path(Settings.location) == home + "/elsewhere")
        #expect(configuration.value(Settings.syncTimeout) == 3000)
        #expect(configuration.value(Settings.lockTimeout) == 7000)
        #expect(configuration.warnings == [])
    }

    @Test func keysWithoutMeaningTakeOneLine() throws {
        let text = """
            neostore.nodestore.db.mapped_memory=20M
            neostore.propertystore.db.index.keys.mapped_memory=1M
            cache_type=soft
            neo4j.ext.udc.disable=true
            org.neo4j.server.webadmin.rrdb.location=data/graph.db/../rrd
            something.else=1
            """
        let (configuration, _) = try load(["conf/neo4j-server.properties": "", "conf/neo4j.properties": text])
        #expect(configuration.warnings.count == 2, "\(configuration.warnings)")
        #expect(configuration.warnings.first?.contains("unknown key something.else") == true)
        #expect(configuration.warnings.last?.contains("without them: cache_type, neo4j.ext") == true)
    }

    private static let coordinators = """
        tickTime=2000
        server.1=localhost:2888:3888
        server.2=localhost:2889:3889
        server.3=localhost:2890:3890

        clientPort=2182
        """

    /// 22.5.2.
    @Test func aCoordinatorIsFoundByItsNumber() throws {
        let (configuration, home) = try load(
            ["conf/coord.cfg": Self.coordinators, "data/coordinator/myid": "2\n"], "conf/coord.cfg")
        #expect(configuration.value(Settings.coordinator) == "localhost:2889")
        #expect(configuration.value(Settings.coordinators) == ["localhost:2888", "localhost:2889", "localhost:2890"])
        #expect(configuration.value(Settings.coordinatorClientPort) == 2182)
        #expect(configuration.path(Settings.location) == home + "/data/coordinator/version-2/register")
        #expect(configuration.warnings.count == 1, "\(configuration.warnings)")
    }

    @Test(arguments: ["", "4", "two"]) func aCoordinatorWithoutItsNumberDoesNotStart(_ number: String) {
        let message = failure {
            _ = try load(["conf/coord.cfg": Self.coordinators, "data/coordinator/myid": number], "conf/coord.cfg")
        }
        #expect(message.hasSuffix("one of 1, 2, 3; it holds \"\(number)\""), "\(message)")
    }

    @Test func aCoordinatorsLineNeedsItsPorts() {
        let message = failure { _ = try load(["conf/coord.cfg": "server.1=localhost\n"], "conf/coord.cfg") }
        #expect(message.hasSuffix("line 1: server.1=localhost is not valid; allowed: host:port:port"), "\(message)")
    }
}
