package import FileSystem
package import GraphModel
internal import HTTPClient
internal import Replication

/// A whole cluster on this machine, for trying things and for tests: a directory with a configuration, a store and a log
/// per member, each member a process of its own, HAProxy in front when it is installed.
package struct LocalCluster: Sendable {
    package struct Options: Sendable {
        package var memberCount = 3
        package var directory = "run/cluster"
        /// Ports chosen by the kernel instead of the usual ones.
        package var usesFreePorts = false
        /// Whether the processes outlive this one.
        package var isDetached = false
        package var usesProxy = true
        /// The program that members run.
        package var program = executablePath()
        /// Client addresses of etcd, which then coordinates instead of the members.
        package var etcdEndpoints: [String] = []
        /// Further settings for every member.
        package var settings: [(key: String, value: String)] = []
        /// The members of a standby beside it; 0 for none.
        package var standbyMemberCount: Int = 0
        /// Whether these are the options of that standby. It shares the directory, so that relative paths mean the same.
        var isStandby: Bool = false
        package init() {}

        fileprivate var portsPath: String { directory + (isStandby ? "/standby-ports" : "/ports") }
        /// What is added to the usual ports.
        fileprivate var portOffset: Int { isStandby ? 100 : 0 }
    }

    package struct Member: Sendable {
        package let id: Int
        package let directory: String
        package let httpPort: Int
        package let coordinatorPort: Int
        package let replicationPort: Int
        package let backupPort: Int

        package var httpAddress: String { "127.0.0.1:\(httpPort)" }
        package var configurationPath: String { directory + "/martlet.properties" }
        package var logPath: String { directory + "/console.log" }
        package var processIDPath: String { directory + "/pid" }
        var record: ProcessRecord { ProcessRecord(processIDPath, configurationPath: configurationPath) }
        /// The process, when it runs.
        package var process: ChildProcess? { record.process }
    }

    /// What one call has started, of all that runs.
    package struct Started: Sendable {
        package var members: Set<Int> = []
        package var hasProxy = false
        package init() {}
    }

    package let options: Options
    package let members: [Member]
    package let writePort: Int
    package let readPort: Int
    /// nil where HAProxy does not pass Bolt on.
    private(set) var bolt: BoltProxy?
    private var fileSystem: POSIXFileSystem { POSIXFileSystem() }

    /// A cluster that was laid out before, as it is: for stopping it.
    package init(existing directory: String, isStandby: Bool = false) throws(GraphError) {
        var options = Options()
        options.directory = directory
        options.isStandby = isStandby
        let ports: [Int]
        do throws(FileError) { ports = try Self.readPorts(options) } catch {
            throw GraphError(.configuration, "\(directory) holds no cluster: \(error)")
        }
        options.memberCount = max(0, (ports.count - 2) / 4)
        self.init(options, ports)
    }

    private init(_ options: Options, _ ports: [Int]) {
        self.options = options
        let prefix = options.directory + (options.isStandby ? "/standby" : "/member")
        members = (0..<options.memberCount).map { index in
            Member(
                id: index + 1, directory: "\(prefix)\(index + 1)", httpPort: ports[4 * index],
                coordinatorPort: ports[4 * index + 1], replicationPort: ports[4 * index + 2],
                backupPort: ports[4 * index + 3])
        }
        writePort = ports.dropLast().last ?? 0
        readPort = ports.last ?? 0
    }

    private static func readPorts(_ options: Options) throws(FileError) -> [Int] {
        let text = String(decoding: try POSIXFileSystem().readAll(options.portsPath), as: UTF8.self)
        return text.split(whereSeparator: \.isWhitespace).compactMap { Int($0) }
    }

    /// Lays out directories and configurations; what is there already (stores, ports) stays in use.
    package init(_ options: Options) throws(GraphError) {
        guard (1...9).contains(options.memberCount) else {
            throw GraphError(.configuration, "--members \(options.memberCount): expected 1 to 9")
        }
        let fileSystem = POSIXFileSystem()
        do throws(FileError) {
            try fileSystem.createDirectory(options.directory)
            let wanted = 4 * options.memberCount + 2
            var ports = fileSystem.exists(options.portsPath) ? try Self.readPorts(options) : []
            if ports.count != wanted {
                let usual = Self.usualPorts(options.memberCount).map { $0 + options.portOffset }
                ports = options.usesFreePorts ? try freePorts(wanted) : usual
                let text = ports.map { "\($0)" }.joined(separator: " ")
                try fileSystem.replace(options.portsPath, with: Array(text.utf8))
            }
            self.init(options, ports)
            bolt = try BoltProxy(for: self, besides: ports)
            for member in members {
                try fileSystem.createDirectory(member.directory)
                try fileSystem.replace(member.configurationPath, with: Array(configuration(of: member).utf8))
            }
            if options.isStandby { return }
            try fileSystem.replace(proxyConfigurationPath, with: Array(proxyConfiguration.utf8))
        } catch {
            throw GraphError(error)
        }
    }

    private static func usualPorts(_ memberCount: Int) -> [Int] {
        var ports: [Int] = []
        for index in 0..<memberCount {
            for first in [7474, 5001, 6001, 6362] { ports.append(first + index) }
        }
        return ports + [7480, 7481]
    }

    /// Majorities want an odd number of voters, and three survive one loss: so many coordinators at most.
    private var coordinators: String {
        members.prefix(members.count < 3 ? 1 : (members.count < 5 ? 3 : 5)).map { "127.0.0.1:\($0.coordinatorPort)" }
            .joined(separator: ",")
    }

    private func configuration(of member: Member) -> String {
        var lines = [
            "# Written by martlet cluster run; changed when it runs again.",
            "org.neo4j.server.database.mode=HA",
            "org.neo4j.server.database.location=data/graph.db",
            "org.neo4j.server.webserver.port=\(member.httpPort)",
            "org.neo4j.server.webserver.https.port=0",
            "server.bolt.listen_address=:\(boltPort(of: member))",
            "ha.server_id=\(member.id)",
            "ha.server=127.0.0.1:\(member.replicationPort)",
            "ha.coordinators=\(options.etcdEndpoints.isEmpty ? coordinators : options.etcdEndpoints.joined(separator: ","))",
            "online_backup_port=\(member.backupPort)",
        ]
        // HAProxy looks every 200 ms: it knows of a stop before requests are refused.
        if options.usesProxy { lines.append("martlet.shutdown.drain=500ms") }
        let own = "127.0.0.1:\(member.coordinatorPort)"
        if !options.etcdEndpoints.isEmpty {
            lines.append("ha.coordination=etcd")
        } else if coordinators.split(separator: ",").contains(where: { $0 == own }) {
            lines.append("ha.coordinator=\(own)")
        }
        // All members run this program, so they may use its newest formats, as a single server does.
        if !options.settings.contains(where: { $0.0 == "ha.protocol_version" }) {
            lines.append("ha.protocol_version=\(ReplicationMessage.protocolVersion)")
        }
        for (key, value) in options.settings { lines.append("\(key)=\(value)") }
        return lines.joined(separator: "\n") + "\n"
    }

    var hasUsualPorts: Bool { members.first?.httpPort == Self.usualPorts(1)[0] + options.portOffset }

    /// Without a proxy: the usual one and those after it, where HTTP has the usual ones; else the kernel chooses.
    private func boltPort(of member: Member) -> Int {
        bolt?.memberPorts[member.id - 1]
            ?? (hasUsualPorts ? BoltProxy.usualPort + options.portOffset + member.id - 1 : 0)
    }

    /// Lays out the standby that the options ask for. Call it while this cluster runs, so that its ports are taken.
    func makeStandby() throws(GraphError) -> LocalCluster? {
        guard options.standbyMemberCount > 0 else { return nil }
        var own = options
        own.isStandby = true
        own.memberCount = options.standbyMemberCount
        own.usesProxy = false
        own.etcdEndpoints = []
        own.settings.append(("ha.standby_of", members.map { "127.0.0.1:\($0.backupPort)" }.joined(separator: ",")))
        own.settings.append(("ha.standby_name", "standby"))
        let isEncrypted = options.settings.contains { key, value in
            key == "martlet.security.secret_file" || key == "ha.tls" && value == "true"
        }
        if !isEncrypted { own.settings.append(("ha.standby_plain_text", "true")) }
        return try LocalCluster(own)
    }

    // MARK: Processes

    /// Starts a member that does not run yet; false when it runs already.
    @discardableResult
    package func start(_ member: Member) throws(GraphError) -> Bool {
        guard member.process == nil else { return false }
        do throws(FileError) {
            try? fileSystem.remove(member.logPath)
            let process = try ChildProcess.start(
                options.program, ["server", "console", "--config", member.configurationPath],
                outputPath: member.logPath, detached: options.isDetached)
            try member.record.write(process)
        } catch {
            throw GraphError(error)
        }
        return true
    }

    private var proxyRecord: ProcessRecord {
        ProcessRecord(options.directory + "/haproxy.pid", configurationPath: proxyConfigurationPath)
    }
    /// HAProxy, when it runs.
    package var proxy: ChildProcess? { proxyRecord.process }
    package var proxyLogPath: String { options.directory + "/haproxy.log" }

    /// Starts HAProxy unless it runs; false when it is not wanted or not installed.
    package func startProxy() throws(GraphError) -> Bool {
        guard options.usesProxy, let program = findProgram("haproxy") else { return false }
        if proxy != nil { return true }
        do throws(FileError) {
            let process = try ChildProcess.start(
                program, ["-db", "-f", proxyConfigurationPath], outputPath: proxyLogPath, detached: options.isDetached)
            try proxyRecord.write(process)
        } catch {
            throw GraphError(error)
        }
        return true
    }

    /// The last lines of a member's log, for errors.
    package func logTail(_ member: Member) -> String {
        guard let bytes = try? fileSystem.readAll(member.logPath) else { return "" }
        return String(decoding: bytes, as: UTF8.self).split(separator: "\n").suffix(5).joined(separator: "\n")
    }

    /// Whether the member has said that it serves.
    package func isReady(_ member: Member) -> Bool {
        guard let bytes = try? fileSystem.readAll(member.logPath) else { return false }
        return String(decoding: bytes, as: UTF8.self).split(separator: "\n").contains { $0.hasPrefix("ready ") }
    }

    private func masterID() async -> Int? {
        for member in members where member.process != nil {
            if let answer = try? await AdminClient().request(
                "GET", member.httpAddress, "/hastatus/master", timeout: 1000),
                answer.status == 200
            {
                return member.id
            }
        }
        return nil
    }

    /// Asks the processes of the cluster to stop, or only those that a call has started, and waits for them. The master
    /// last: so no election is needed. HAProxy after the members: it brings their answers to clients.
    package func stop(only started: Started? = nil, limit: Milliseconds = 30_000) async {
        let stopped = members.filter { started?.members.contains($0.id) ?? true }
        let last = await masterID()
        for member in stopped where member.id != last { member.process?.terminate() }
        let deadline = monotonicNanoseconds() + limit.rawValue * 1_000_000
        while stopped.contains(where: { $0.process != nil }) {
            if monotonicNanoseconds() > deadline {
                for member in stopped { member.process?.kill9() }
            } else if stopped.allSatisfy({ $0.id == last || $0.process == nil }) {
                stopped.first { $0.id == last }?.process?.terminate()
            }
            try? await Task.sleep(nanoseconds: 50_000_000)
        }
        for member in stopped { member.record.remove() }
        if started?.hasProxy ?? !options.isStandby {
            proxy?.terminate()
            proxyRecord.remove()
        }
    }

    /// Ends every process of the cluster at once.
    package func kill() {
        proxy?.kill9()
        for member in members { member.process?.kill9() }
    }

    // MARK: HAProxy

    package var proxyConfigurationPath: String { options.directory + "/haproxy.cfg" }

    /// Writes to the master, reads to the slaves, by what each member says of itself. While there is none, to any member:
    /// each takes writes and passes them on, so a request waits out a switchover instead of failing.
    private var proxyConfiguration: String {
        let servers = members.map {
            "    server member\($0.id) 127.0.0.1:\($0.httpPort) check inter 200ms fall 2 fastinter 100ms rise 1"
        }
        .joined(separator: "\n")
        return """
            global
                maxconn 4096
            defaults
                mode http
                option http-keep-alive
                timeout connect 250ms
                timeout client 60s
                timeout server 15s
                timeout check 500ms
                retries 2
                option redispatch
                # Who is silent twice is cut off. Who says 404 gets nothing new but finishes what it has (disable-on-404).
                default-server on-marked-down shutdown-sessions
            frontend writes
                bind 127.0.0.1:\(writePort)
                use_backend master if { nbsrv(master) ge 1 }
                default_backend members
            frontend reads
                bind 127.0.0.1:\(readPort)
                # A request without a response is sent again (retry-on): with an id a write is carried out once all the same.
                http-request set-header X-Request-Id %[uuid()] unless { req.hdr(X-Request-Id) -m found }
                use_backend slaves if { nbsrv(slaves) ge 1 }
                default_backend members
            backend master
                option httpchk GET /hastatus/master
                http-check disable-on-404
            \(servers)
            backend slaves
                balance roundrobin
                option httpchk GET /hastatus/slave
                http-check disable-on-404
                retry-on conn-failure empty-response response-timeout
            \(servers)
            backend members
                balance roundrobin
                option httpchk GET /hastatus/read
                http-check disable-on-404
            \(servers)
            \(bolt?.configuration(members) ?? "")
            """
    }
}
