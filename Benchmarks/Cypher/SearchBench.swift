internal import FileSystem
internal import Glibc
internal import GraphModel
internal import Martlet

/// Martlet's side of `Benchmarks/bench_search`. It builds an index, then runs all queries for each ef on its input.
struct SearchBench {
    let directory: String
    /// 0 for text.
    let dimensionCount: Int

    func run() throws {
        var options = GraphDatabase.Options()
        options.store.createsReferenceNode = false
        let db = try GraphDatabase.open(directory + "/graph.db", options: options)
        defer { db.close() }
        let (rows, queries) = (try read("data"), Array(try read("queries")))
        let load = try measure {
            for start in stride(from: 0, to: rows.count, by: 2000) {
                _ = try db.query(
                    "UNWIND $rows AS row CREATE (:Item {value: row})",
                    ["rows": Value.list(Array(rows[start...].prefix(2000)))])
            }
            _ = try db.query("CALL db.checkpoint()")
        }
        let build = try measure {
            _ = try db.query(
                dimensionCount == 0
                    ? "CREATE FULLTEXT INDEX items FOR (n:Item) ON EACH [n.value]"
                    : "CREATE VECTOR INDEX items FOR (n:Item) ON n.value OPTIONS {indexConfig: {`vector.similarity_function`: 'euclidean'}}"
            )
            _ = try db.query("CALL db.awaitIndexes(3600)")
        }
        send(
            #"{"clock": \#(build.clock), "processor": \#(build.processor), "loading the nodes before": \#(load.clock)}"#
        )
        while let ef = readLine() {
            let call =
                dimensionCount == 0
                ? "fulltext.queryNodes('items', $query, {limit: 10})"
                : "vector.queryNodes('items', 10, $query, {ef: \(ef == "0" ? "null" : ef)})"
            let statement = "CALL db.index.\(call) YIELD node, score RETURN id(node) AS id, score"
            var results: [QueryResult] = []
            let time = try measure { results = try queries.map { try db.query(statement, ["query": $0]) } }
            send("[\(time.processor), \(try results.map { try $0.rows.map { try $0.get("id", as: Int.self) } })]")
        }
    }

    private func read(_ name: String) throws -> LazyMapCollection<Range<Int>, Value> {
        let file = try POSIXFileSystem().map(directory + "/" + name)
        guard dimensionCount > 0 else {
            let lines = file.bytes.split(separator: 10).map(\.indices)
            return lines.indices.lazy.map { .string(String(decoding: file.bytes[lines[$0]], as: UTF8.self)) }
        }
        return (0..<file.bytes.count / 4 / dimensionCount).lazy.map { row in
            .list(
                file.bytes.assumingMemoryBound(to: Float.self)[(row * dimensionCount)...].prefix(dimensionCount).map {
                    .float(Double($0))
                })
        }
    }

    private func measure(_ body: () throws -> Void) throws -> (clock: Double, processor: Double) {
        let start = (monotonicNanoseconds(), clock())
        try body()
        return (Double(monotonicNanoseconds() - start.0) / 1e9, Double(clock() - start.1) / 1e6)
    }

    private func send(_ line: String) {
        print(line)
        fflush(nil)
    }
}
