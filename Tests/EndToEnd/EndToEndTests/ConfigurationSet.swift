import FileSystem
import Glibc
import GraphModel
import TestSupport
import Testing

/// A copy of one directory of `cluster-configs`, or of `docker`, the files as they are but for their ports, and its processes.
final class ConfigurationSet {
    let directory: String
    /// What stands in for each port of the files.
    private var ports: [Int: Int]
    private var processes: [String: ChildProcess] = [:]

    static let password = "chosen at the first login"
    static let login = TestUsers.header("neo4j", password)

    static var repository: String {
        // Sources of this test lie at Tests/EndToEnd/EndToEndTests.
        parentDirectory(parentDirectory(parentDirectory(parentDirectory(#filePath))))
    }

    init(_ name: String) throws {
        let source = Self.repository + (name == "docker" ? "/docker" : "/cluster-configs/" + name)
        directory = try TestCluster.temporaryDirectory(name)
        let fileSystem = POSIXFileSystem()
        let names = try fileSystem.list(source).filter { $0.hasSuffix(".properties") || $0.hasSuffix(".cfg") }
        var texts: [String: String] = [:]
        for file in names {
            let text = String(decoding: try fileSystem.readAll("\(source)/\(file)"), as: UTF8.self)
            texts[file] = name == "docker" ? Self.outsideOfContainers(text) : text
        }
        var used: Set<Int> = []
        for text in texts.values {
            _ = Self.exchangingPorts(text) {
                used.insert($0); return $0
            }
        }
        let exchanged = Dictionary(uniqueKeysWithValues: zip(used.sorted(), try freePorts(used.count)))
        ports = exchanged
        try fileSystem.replace(directory + "/cluster.secret", with: (0..<40).map { _ in .random(in: 0x41...0x5A) })
        for (name, text) in texts {
            let own = Self.exchangingPorts(text) { exchanged[$0] ?? $0 }
            try fileSystem.replace("\(directory)/\(name)", with: Array(own.utf8))
        }
    }

    /// Containers have addresses of their own, with the same ports, and names that only their engine knows.
    private static func outsideOfContainers(_ text: String) -> String {
        var text = text.replacing("bind :", with: "bind 127.0.0.1:")
        for number in 1...3 {
            text = text.replacing("member\(number):7474", with: "127.0.0.1:\(7473 + number)")
                .replacing("member\(number):7687 port 7474", with: "127.0.0.1:\(7690 + number) port \(7473 + number)")
        }
        let ofEngine = ["resolvers engine", "nameserver dns", "    hold "]
        return text.split(separator: "\n", omittingEmptySubsequences: false)
            .filter { line in !ofEngine.contains { line.contains($0) } }
            .joined(separator: "\n")
    }

    /// Passes every number of four digits behind `:`, `=` or a space through a function; comments stay as they are.
    private static func exchangingPorts(_ text: String, _ exchange: (Int) -> Int) -> String {
        text.split(separator: "\n", omittingEmptySubsequences: false).map { line -> String in
            if line.hasPrefix("#") || line.contains("maxconn 4") { return String(line) }
            var result = ""
            var rest = line[...]
            while let start = rest.firstIndex(where: \.isNumber) {
                let digits = rest[start...].prefix(while: \.isNumber)
                let before = start == rest.startIndex ? result.last : rest[rest.index(before: start)]
                let after = digits.endIndex == rest.endIndex ? nil : Optional(rest[digits.endIndex])
                result += rest[..<start]
                let isPort =
                    digits.count == 4 && (before.map { ":= ".contains($0) } ?? false)
                    && (after.map { ", ".contains($0) } ?? true)
                result += isPort ? String(exchange(Int(digits) ?? 0)) : String(digits)
                rest = rest[digits.endIndex...]
            }
            return result + rest
        }.joined(separator: "\n")
    }

    /// Writes the file of a further member, with ports of its own.
    func addMember(_ number: Int, like other: Int) throws {
        let fileSystem = POSIXFileSystem()
        var text = String(decoding: try fileSystem.readAll("\(directory)/member\(other).properties"), as: UTF8.self)
        text = text.replacing("ha.server_id=\(other)", with: "ha.server_id=\(number)").replacing(
            "/member\(other)/", with: "/member\(number)/")
        let numbers = [7473, 7490, 7686, 6000, 6361]
        for (first, free) in zip(numbers, try freePorts(numbers.count)) {
            ports[first + number] = free
            for mark in ["=", ":"] {
                text = text.replacing("\(mark)\(port(first + other))\n", with: "\(mark)\(free)\n")
            }
        }
        try fileSystem.replace("\(directory)/member\(number).properties", with: Array(text.utf8))
    }

    /// The port that stands in for one of the files.
    func port(_ number: Int) -> Int { ports[number] ?? number }
    func httpPort(_ member: Int) -> Int { port(7473 + member) }
    var writePort: Int { port(7480) }
    var readPort: Int { port(7481) }
    var shardedPort: Int { port(7482) }
    func client(_ port: Int) -> BlockingHTTPClient {
        BlockingHTTPClient(port: port, timeoutSeconds: 10, login: Self.login)
    }

    // MARK: Processes

    func start(_ name: String, _ program: String, _ arguments: [String]) throws {
        processes[name] = try ChildProcess.start(
            program, arguments, outputPath: "\(directory)/\(name).log", detached: false)
    }

    func startMember(_ number: Int) throws {
        try start(
            "member\(number)", TestCluster.program,
            ["server", "console", "--config", "\(directory)/member\(number).properties"])
    }

    func startCoordinator(_ number: Int) throws {
        try start(
            "coordinator\(number)", TestCluster.program,
            ["coordinator", "console", "--config", "\(directory)/coordinator\(number).properties"])
    }

    func startProxy(_ file: String = "haproxy.cfg") throws {
        try start(
            file, try #require(findProgram("haproxy"), "HAProxy is not installed"),
            ["-db", "-f", "\(directory)/\(file)"])
    }

    func signal(_ name: String, _ number: Int32) {
        if let process = processes[name] { _ = kill(process.processID, number) }
    }
    func isRunning(_ name: String) -> Bool { processes[name]?.isRunning ?? false }

    func stop() {
        for name in processes.keys { signal(name, SIGCONT) }
        for (name, process) in processes where name.hasPrefix("member") || name.hasSuffix(".cfg") {
            process.terminate()
        }
        for (name, process) in processes where name.hasPrefix("member") || name.hasSuffix(".cfg") {
            try? waitUntil("a process has ended") { !process.isRunning }
        }
        for process in processes.values { process.kill9() }
        removeTree(directory)
    }

    // MARK: What members say

    func status(_ member: Int) -> MapValue? {
        guard
            let answer = try? BlockingHTTPClient(port: httpPort(member), timeoutSeconds: 2, login: Self.login).request(
                "GET", "/hastatus"),
            case .map(let map)? = answer.json
        else { return nil }
        return map
    }

    func isMaster(_ member: Int) -> Bool {
        if case .boolean(true)? = status(member)?["master"] { return true }
        return false
    }

    func master(of members: some Sequence<Int>) throws -> Int {
        var found: Int?
        try waitUntil("a member is master") {
            found = members.first(where: isMaster)
            return found != nil
        }
        return try #require(found)
    }

    /// Members of the sync set, by the one that is asked.
    func syncSet(_ member: Int) -> [Int] {
        guard case .list(let list)? = status(member)?["sync_set"] else { return [] }
        return list.elements.compactMap { if case .integer(let id) = $0 { Int(id) } else { nil } }.sorted()
    }

    /// Does what an operator does after the first start, with the password that one of the members has made.
    private func changeFirstPassword(_ members: ClosedRange<Int>) throws {
        func text(_ name: String) -> String? {
            (try? POSIXFileSystem().readAll("\(directory)/\(name)")).map { String(decoding: $0, as: UTF8.self) }
        }
        try waitUntil("all are ready", seconds: 60) {
            members.allSatisfy { text("member\($0).log")?.contains("ready http") ?? false }
        }
        let made = members.compactMap { text("data/member\($0)/graph.db.password")?.dropLast() }
        try #require(made.count == 1)
        let port = httpPort(members.lowerBound)
        #expect(try BlockingHTTPClient(port: port).cypher("RETURN 1").status == 401)
        let first = BlockingHTTPClient(port: port, login: TestUsers.header("neo4j", String(made[0])))
        #expect(try first.cypher("RETURN 1").status == 403)
        let changed = try first.request("POST", "/user/neo4j/password", body: #"{"password": "\#(Self.password)"}"#)
        try #require(changed.status == 200, "\(changed.text)")
    }

    /// Starts members and HAProxy, and waits until all count and HAProxy knows who is what.
    func startAll(members: ClosedRange<Int>, coordinators: ClosedRange<Int>?) throws {
        for number in coordinators ?? 1...1 where coordinators != nil { try startCoordinator(number) }
        for number in members { try startMember(number) }
        try startProxy()
        try changeFirstPassword(members)
        try waitUntil("all members are in the sync set", seconds: 60) {
            syncSet(members.lowerBound) == Array(members)
                && members.allSatisfy { status($0)?["readable"] == .boolean(true) }
        }
        try waitUntil("writes go to the master") {
            (try? client(writePort).request("GET", "/hastatus").headers["x-ha-role"]) == "master"
        }
        try waitUntil("reads go to slaves") {
            (try? client(readPort).request("GET", "/hastatus").headers["x-ha-role"]) == "slave"
        }
    }
}

extension String {
    /// Replaces every occurrence.
    func replacing(_ part: String, with other: String) -> String {
        var result = ""
        var rest = self[...]
        while let range = rest.firstRange(of: part) {
            result += rest[..<range.lowerBound] + other
            rest = rest[range.upperBound...]
        }
        return result + rest
    }
}
