import FileSystem
import Glibc
import GraphModel
import ServerRuntime
import TestSupport
import Testing

@Suite struct ConfigurationTests {
    private func load(
        _ text: String? = nil, environment: [String: String] = [:], _ overrides: [(String, String)] = []
    ) throws -> Configuration {
        try withTemporaryDirectory { directory in
            var file: String?
            if let text {
                let path = directory + "/martlet.properties"
                try POSIXFileSystem().replace(path, with: Array(text.utf8))
                file = path
            }
            return try Configuration(
                file: file, environment: environment, overrides: overrides.map { (key: $0.0, value: $0.1) })
        }
    }

    private func failure(_ body: () throws -> Void) -> GraphError? {
        do { try body() } catch { return error as? GraphError }
        return nil
    }

    @Test func noSettingIsIgnored() throws {
        for setting in Settings.all {
            let warnings = (try? load(nil, [(setting.name, "x")]))?.warnings ?? []
            #expect(!warnings.contains { $0.contains("no meaning") }, "\(setting.name)")
        }
    }

    @Test func laterSourcesWin() throws {
        let key = "org.neo4j.server.webserver.port"
        #expect(try load().value(Settings.webPort) == 7474)
        #expect(try load("\(key)=1").value(Settings.webPort) == 1)
        let environment = ["MARTLET_ORG_NEO4J_SERVER_WEBSERVER_PORT": "2"]
        #expect(try load("\(key)=1", environment: environment).value(Settings.webPort) == 2)
        let configuration = try load("\(key)=1", environment: environment, [(key, "3")])
        #expect(configuration.value(Settings.webPort) == 3)
        #expect(configuration.dump.contains("\(key)=3  # command line"))
        #expect(configuration.dump.contains("ha.cluster_name=martlet.ha  # default"))
    }

    @Test func secretsAreShownToNobody() throws {
        let configuration = try load("ha.etcd.user=martlet\nha.etcd.password=opensesame\n")
        #expect(configuration.value(Settings.etcdPassword) == "opensesame")
        #expect(configuration.dump.contains("ha.etcd.user=martlet  # "))
        #expect(configuration.dump.contains("ha.etcd.password=…  # "))
        #expect(!configuration.dump.contains("opensesame"))
    }

    @Test func badValuesNamePlaceValueAndWhatIsAllowed() {
        let error = failure { _ = try load("# comment\n\norg.neo4j.server.webserver.port = many\n") }
        #expect(error?.code == .configuration)
        #expect(
            error?.message.hasSuffix(
                "line 3: org.neo4j.server.webserver.port=many is not valid; allowed: 0 (chosen by the kernel) to 65535")
                ?? false)
        for (key, value) in [
            ("org.neo4j.server.webserver.port", "65536"), ("org.neo4j.server.database.mode", "BOTH"),
            ("ha.heartbeat_interval", "fast"), ("ha.heartbeat_interval", "1ms"), ("ha.server", "host"),
            ("ha.write_timeout", "0"), ("ha.write_timeout", "100ms"), ("ha.write_timeout", "1h"),
            ("martlet.lock.timeout", "1000000000000d"), ("martlet.lock.timeout", "1000000000000"),
            ("ha.slave_only", "perhaps"), ("martlet.checkpoint.threshold", "64X"), ("martlet.log.level", "loud"),
        ] {
            let error = failure { _ = try load(nil, [(key, value)]) }
            #expect(error?.message.contains("command line: \(key)=\(value) is not valid; allowed: ") ?? false, "\(key)")
        }
        #expect(
            failure { _ = try load("no separator here") }?.message.contains(
                "line 1: \"no separator here\" is not key=value") ?? false)
        #expect(
            failure { _ = try Configuration(file: "/nowhere/x", environment: [:], overrides: []) }?.code
                == .configuration)
    }

    /// Ignored, it would open a server that its owner has closed.
    @Test func accessRulesThatCannotBeKeptEndTheStart() throws {
        let key = "org.neo4j.server.rest.security_rules"
        let error = failure { _ = try load("\(key)=my.rules.PermanentlyFailingSecurityRule\n") }
        #expect(error?.code == .configuration)
        #expect(error?.message.contains("line 1: \(key)=my.rules.PermanentlyFailingSecurityRule is not valid") ?? false)
        #expect(error?.message.contains("Java classes do not run here") ?? false)
        #expect(try load("\(key)=\n").warnings == [])
    }

    @Test func bothSpellingsOfTheBackupServiceCount() throws {
        #expect(try load("enable_online_backup=false\n").value(Settings.backupEnabled) == false)
        let configuration = try load("online_backup_enabled=false\nenable_online_backup=port=9999\n")
        #expect(configuration.value(Settings.backupEnabled) == true && configuration.value(Settings.backupPort) == 9999)
        #expect(configuration.warnings == [])
        #expect(
            failure { _ = try load("enable_online_backup=port=x\n") }?.message.contains("enable_online_backup=port=x")
                ?? false)
    }

    /// Files of members that have always had this line start as before.
    @Test func aMemberServesCopiesWhateverTheManualsKeySays() throws {
        let configuration = try load("enable_online_backup=false\norg.neo4j.server.database.mode=HA\n")
        #expect(configuration.value(Settings.backupEnabled) == true)
        #expect(
            configuration.warnings.count == 1
                && configuration.warnings[0].contains("line 1, enable_online_backup=false: "))
        // This one always ended the start.
        let own = try load("online_backup_enabled=false\norg.neo4j.server.database.mode=HA\n")
        #expect(own.value(Settings.backupEnabled) == false && own.warnings == [])
    }

    @Test func aBackupSlaveNeverBecomesMaster() throws {
        #expect(try load("backup_slave=true\n").value(Settings.slaveOnly) == true)
        #expect(try load("ha.slave_only=true\nbackup_slave=false\n").value(Settings.slaveOnly) == true)
    }

    /// 17.5.1: a second file, with what the database is told.
    @Test func theTuningFileIsRead() throws {
        try withTemporaryDirectory { directory in
            let file = directory + "/neo4j-server.properties"
            let key = "org.neo4j.server.db.tuning.properties"
            func load(_ text: String) throws -> Configuration {
                try POSIXFileSystem().replace(file, with: Array(text.utf8))
                return try Configuration(file: file, environment: [:], overrides: [])
            }
            let missing = try load("\(key)=neo4j.properties\n")
            #expect(
                missing.warnings.count == 1 && missing.warnings[0].contains("\(directory)/neo4j.properties"),
                "\(missing.warnings)")

            let tuning = "read_only=true\nonline_backup_enabled=false\n\(key)=neo4j.properties\n"
            try POSIXFileSystem().replace(directory + "/neo4j.properties", with: Array(tuning.utf8))
            let both = try load("read_only=false\n\(key)=neo4j.properties\nonline_backup_enabled=true\n")
            #expect(both.value(Settings.readOnly) == true && both.value(Settings.backupEnabled) == true)
            #expect(both.warnings.count == 1 && both.warnings[0].contains("cannot name another"), "\(both.warnings)")

            let unnamed = try load("ha.server_id=1\n")
            #expect(unnamed.value(Settings.readOnly) == false)
            #expect(unnamed.warnings.count == 1 && unnamed.warnings[0].contains("not in force"), "\(unnamed.warnings)")
        }
    }

    /// Editors of other systems save lines and letters in other ways. A setting that is lost so may open what its owner
    /// closed.
    /// A store would have another name than the one that stands there.
    @Test func aValueInAnotherEncodingIsRefused() throws {
        try withTemporaryDirectory { directory in
            let path = directory + "/martlet.properties"
            let key = Settings.location.name
            func load(_ name: [UInt8]) throws -> Configuration {
                try POSIXFileSystem().replace(path, with: Array("# über\n\(key)=data/".utf8) + name)
                return try Configuration(file: path, environment: [:], overrides: [])
            }
            let error = failure { _ = try load(Array("gr".utf8) + [0xFC] + Array("n.db\n".utf8)) }
            #expect(error?.code == .configuration)
            let message = error?.message ?? ""
            #expect(message.contains("line 2: the value of \(key) is not UTF-8"), "\(message)")
            let meant = try load(Array("gr\u{FFFD}n.db\n".utf8))
            #expect(meant.value(Settings.location) == "data/gr\u{FFFD}n.db")
        }
    }

    @Test func aPipeIsReadToItsEnd() throws {
        try withTemporaryDirectory { directory in
            let path = directory + "/pipe"
            #expect(mkfifo(path, 0o600) == 0)
            let writer = DedicatedThread(name: "writer") {
                let descriptor = open(path, O_WRONLY)
                for line in ["\(Settings.webPort.name)=1\n", "\(Settings.webPort.name)=2\n"] {
                    _ = write(descriptor, line, line.utf8.count)
                }
                close(descriptor)
            }
            let configuration = try Configuration(file: path, environment: [:], overrides: [])
            writer.join()
            #expect(configuration.value(Settings.webPort) == 2)
        }
    }

    @Test func settingsCountHoweverTheFileIsSaved() throws {
        try withTemporaryDirectory { directory in
            let text = "org.neo4j.server.webserver.port=1\n\n# Zoë's server\nread_only = true\n"
            func utf16(_ text: String, isBigEndian: Bool) -> [UInt8] {
                "\u{FEFF}\(text)".utf16.flatMap { unit -> [UInt8] in
                    let (high, low) = (UInt8(unit >> 8), UInt8(truncatingIfNeeded: unit))
                    return isBigEndian ? [high, low] : [low, high]
                }
            }
            let ways: [(name: String, bytes: [UInt8])] = [
                ("\\n", Array(text.utf8)), ("\\r\\n", Array(text.replacing("\n", with: "\r\n").utf8)),
                ("\\r", Array(text.replacing("\n", with: "\r").utf8)),
                ("a mark", [0xEF, 0xBB, 0xBF] + Array(text.utf8)),
                ("UTF-16", utf16(text.replacing("\n", with: "\r\n"), isBigEndian: false)),
                ("UTF-16BE", utf16(text, isBigEndian: true)),
            ]
            for (name, bytes) in ways {
                let file = directory + "/martlet.properties"
                try POSIXFileSystem().replace(file, with: bytes)
                let configuration = try Configuration(file: file, environment: [:], overrides: [])
                #expect(
                    configuration.value(Settings.webPort) == 1 && configuration.value(Settings.readOnly) == true,
                    "\(name)")
                #expect(configuration.warnings == [], "\(name)")
            }
        }
        let error = failure { _ = try load("read_only=true\r\n\r\norg.neo4j.server.webserver.port=many\r\n") }
        #expect(error?.message.contains("line 3: org.neo4j.server.webserver.port=many is not valid") ?? false)
    }

    @Test func unknownKeysAreWarnings() throws {
        let configuration = try load("ha.server_idd=1\nsomething.else=2\n")
        #expect(configuration.warnings.count == 2)
        #expect(
            configuration.warnings[0].hasSuffix(
                "line 1: unknown key ha.server_idd is ignored. Did you mean ha.server_id?"))
    }

    @Test func everyDefaultIsAllowedAndDocumented() throws {
        let table = Configuration.documentation
        for setting in Settings.all {
            #expect(table.contains("| `\(setting.name)` |"))
            if let text = setting.defaultText {
                #expect(throws: Never.self) { try load(nil, [(setting.name, text)]) }
            }
        }
    }

    @Test func relativePathsStartAtTheFile() throws {
        let configuration = try load("org.neo4j.server.database.location=graph")
        #expect(configuration.path(Settings.location) == configuration.baseDirectory + "/graph")
        #expect(try load(nil, [("org.neo4j.server.database.location", "/abs")]).path(Settings.location) == "/abs")
    }
}
