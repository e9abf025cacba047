internal import ArgumentParser
internal import BoltServer
internal import Database
internal import FileSystem
internal import Glibc
internal import GraphModel
internal import QueryEngine
internal import RESTServer
internal import Storage

/// Bolt beside HTTP for the same statement, and beside the engine alone for long results. Servers and clients are in this
/// process, and take turns.
struct BoltCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bolt", abstract: "Point reads over Bolt and HTTP, and rows over Bolt beside those of the engine.")

    @Option(help: "Directory to work in; empty or missing.")
    var dir: String

    @Option(help: "Seconds per series and round.")
    var seconds = 2.0

    @Option(help: "Rounds.")
    var rounds = 5

    @Option(help: "Nodes to look up.")
    var nodes = 100_000

    @Option(help: "Rows of the long result.")
    var rows = 10_000_000

    private static let pointRead = "MATCH (n:Person {id: $id}) RETURN n.name"

    func run() async throws {
        try POSIXFileSystem().createDirectory(dir)
        let database = Database(try SingleDatabase(try Store.open(dir + "/graph.db")))
        try await fill(database)
        var httpOptions = RESTService.Options()
        httpOptions.port = 0
        let http = RESTService(database, options: httpOptions, logger: Logger(label: "bench", level: .critical))
        var boltOptions = BoltService.Options()
        boltOptions.port = 0
        let bolt = BoltService(database, options: boltOptions)
        let (httpPort, boltPort) = (try await http.start(), try await bolt.start())
        for (connectionCount, depth) in [(1, 1), (32, 1), (32, 8)] {
            try await comparePointReads(httpPort, boltPort, connectionCount, depth)
        }
        try await compareRows(database, boltPort)
        await http.stop(limit: 1000)
        await bolt.stop(limit: 1000)
        await database.close()
    }

    private func fill(_ database: Database) async throws {
        for text in [
            "CREATE INDEX person_id FOR (n:Person) ON (n.id)",
            "UNWIND range(0, \(nodes - 1)) AS i CREATE (:Person {id: i, name: 'person number ' + i})",
        ] { _ = try await database.query(Statement(text)) { RowCollector() } }
        // A plan is made anew when the index can be read.
        while true {
            let plan = try await database.query(
                Statement("EXPLAIN " + Self.pointRead, parameters: ["id": .integer(1)])
            ) { RowCollector() }
            if case .string(let text)? = plan.consumer.rows.first?.first, text.text.contains("Seek") { return }
            try await Task.sleep(nanoseconds: 20_000_000)
        }
    }

    private func comparePointReads(_ httpPort: Int, _ boltPort: Int, _ connectionCount: Int, _ depth: Int) async throws
    {
        let name = "\(connectionCount) connections" + (depth > 1 ? ", \(depth) requests ahead" : "")
        var series = ["http", "bolt"].map { Series("\($0) point read \(name)", "/s") }
        var medians = ["http", "bolt"].map { Series("\($0) point read \(name) p50", "us") }
        var ratio = Series("bolt to http \(name)", "ratio")
        let statement = Self.pointRead
        for round in 0...rounds {
            let overHTTP = try await LoadClient.run(
                { HTTPLoad(statement: statement) }, port: httpPort, connectionCount: connectionCount, depth: depth,
                idCount: nodes, seconds: seconds)
            let overBolt = try await LoadClient.run(
                { BoltLoad(statement: statement) }, port: boltPort, connectionCount: connectionCount, depth: depth,
                idCount: nodes, seconds: seconds)
            if round == 0 { continue }
            for (index, outcome) in [overHTTP, overBolt].enumerated() {
                series[index].add(outcome.rate)
                medians[index].add(percentile(outcome.latencies, 0.5) / 1000)
            }
            ratio.add(overBolt.rate / overHTTP.rate)
        }
        for series in series + medians + [ratio] { series.print() }
    }

    private func compareRows(_ database: Database, _ boltPort: Int) async throws {
        let text = "UNWIND range(1, \(rows)) AS i RETURN i, i * 7 AS seven, 'a text of some length' AS text"
        var engine = Series("engine rows", "/s")
        var overBolt = Series("bolt rows", "/s")
        var ratio = Series("bolt to engine rows", "ratio")
        var memory = Series("resident after the rows", "MB")
        for round in 0...rounds {
            let engineStart = monotonicNanoseconds()
            let count = try await database.query(Statement(text)) { RowCounter() }.consumer.count
            let engineRate = Double(count) / (Double(monotonicNanoseconds() - engineStart) / 1e9)
            let boltRate = try await RowReader.run(text, port: boltPort, rowCount: rows)
            if round == 0 { continue }
            engine.add(engineRate)
            overBolt.add(boltRate)
            ratio.add(boltRate / engineRate)
            memory.add(Double(residentByteCount()) / 1e6)
        }
        for series in [engine, overBolt, ratio, memory] { series.print() }
    }

    private func residentByteCount() -> Int {
        guard let bytes = try? readStream("/proc/self/statm") else { return 0 }
        let fields = String(decoding: bytes, as: UTF8.self).split(separator: " ")
        return (fields.count > 1 ? Int(fields[1]) ?? 0 : 0) * 4096
    }
}

/// What the engine costs without anybody who takes its rows.
private struct RowCounter: ResultConsumer, Sendable {
    var count = 0
    mutating func begin(columns: [String], in transaction: Transaction) {}
    mutating func rows(_ batch: ResultBatch, in transaction: Transaction) { count += batch.rowCount }
    mutating func end(_ statistics: QueryStatistics, in transaction: Transaction) {}
}

/// Reads one long result as fast as a socket gives it, on a thread of its own.
private enum RowReader {
    /// Rows per second.
    static func run(_ statement: String, port: Int, rowCount: Int) async throws -> Double {
        try await withCheckedThrowingContinuation { continuation in
            _ = DedicatedThread(name: "bench-rows") {
                continuation.resume(with: Result { try read(statement, port, rowCount) })
            }
        }
    }

    private static func read(_ statement: String, _ port: Int, _ rowCount: Int) throws -> Double {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(descriptor) }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = UInt16(port).bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        let isConnected = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
            }
        }
        guard isConnected else { throw GraphError(.network, "no connection to port \(port)") }
        let run = BoltLoad.framed([0xB3, 0x10] + BoltLoad.string(statement) + [0xA0, 0xA0])
        let request = (BoltLoad.greeting?.bytes ?? []) + run + BoltLoad.pull
        let start = monotonicNanoseconds()
        _ = request.withUnsafeBytes { send(descriptor, $0.baseAddress, $0.count, 0) }
        var buffer = [UInt8](repeating: 0, count: 1 << 20)
        var byteCount = 0
        // The last summary says when it ended; nothing in the rows does.
        let end = Array("t_last".utf8)
        var tail: [UInt8] = []
        while !tail.indices.contains(where: { tail[$0] == end[0] && tail[$0...].starts(with: end) }) {
            let count = recv(descriptor, &buffer, buffer.count, 0)
            guard count > 0 else { throw GraphError(.network, "the server has closed the connection") }
            byteCount += count
            tail = Array((tail + buffer[max(0, count - 400)..<count]).suffix(400))
        }
        guard byteCount > 30 * rowCount else { throw GraphError(.general, "\(byteCount) bytes are too few") }
        return Double(rowCount) / (Double(monotonicNanoseconds() - start) / 1e9)
    }
}
