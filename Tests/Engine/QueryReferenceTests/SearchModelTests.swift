import CDistance
import FileSystem
import GraphModel
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// Search indexes against plain scans, through changes, checkpoints, merges, crashes and store copies.
@Suite struct SearchModelTests {
    final class World {
        var random: SeededGenerator
        var graph: Graph
        private var disk = CrashableFileSystem()
        private var options = Store.Options()

        init(seed: UInt64, buildByteCount: Int = 1 << 30) throws {
            random = SeededGenerator(seed: seed)
            if seed.isMultiple(of: 2) { options.preparedByteCountMinimum = 0 }
            (options.usesLogThread, options.logPreallocationByteCount, options.searchBuildByteCount) = (
                false, 4096, buildByteCount
            )
            graph = try Graph(Store.open("store", fileSystem: disk, options: options))
        }

        func below(_ limit: Int) -> Int { Int.random(in: 0..<limit, using: &random) }

        func settle() throws {
            try graph.store.populateIndexes()
            try graph.store.checkpoint()
            try graph.store.mergeSearchIndexes()
        }

        func disturb(_ kind: Int) throws {
            switch kind {
            case 0: try graph.store.populateIndexes()
            case 1: try graph.store.checkpoint()
            case 2: try graph.store.mergeSearchIndexes()
            case 3: try reopen(disk.crashClone(using: &random))
            case 4: try copy()
            case 5:
                // A crash within a checkpoint or a merge.
                disk.inject(.crash, at: disk.operationCount + below(40))
                _ = try? settle()
                try reopen(disk.crashClone(using: &random))
            default: break
            }
        }

        private func copy() throws {
            let (source, new) = (graph.store.beginCopy(), CrashableFileSystem())
            let target = try StoreCopyTarget(directory: "store", fileSystem: new, manifest: source.manifest)
            for (number, file) in source.files.enumerated() {
                try target.write(file.name, source.read(number, from: 0, maximumByteCount: 1 << 30))
            }
            try target.append(source.records(after: source.basePosition.transactionID, maximumByteCount: 1 << 30))
            try target.finish(expecting: graph.store.applied)
            try reopen(new)
        }

        private func reopen(_ new: CrashableFileSystem) throws {
            let wasPopulated = !graph.store.isPopulationDue
            (disk, graph) = (new, try Graph(Store.open("store", fileSystem: new, options: options)))
            #expect(!(wasPopulated && graph.store.isPopulationDue))
        }

        func word() -> String { "w\(below(below(40) + 1))" }
        func sentence() -> String { (0...below(12)).map { _ in word() }.joined(separator: " ") }

        /// A point near one of 20 centres in a subspace.
        func vector(_ size: Int) -> [Double] {
            let centre = Double(below(20))
            let latent = (0..<12).map { sin(centre * Double($0 * $0 + 1)) + Double.random(in: -1...1, using: &random) }
            return (0..<size).map { latent[$0 % 12] + latent[$0 / 12] + Double.random(in: -0.1...0.1, using: &random) }
        }
    }

    /// BM25 by its definition, over two fields.
    struct Scan {
        var documents: [String: [[String]]] = [:]

        init(_ graph: Graph, _ transaction: Transaction) throws {
            for line in try graph.lines(
                in: transaction, "MATCH (n:A|B) RETURN id(n), coalesce(n.p, ''), apoc.text.join(coalesce(n.q, []), ' ')"
            ) {
                let cells = line.split(separator: "|").map { $0.split(separator: " ").map(String.init) }
                documents[cells[0][0]] = Array(cells[1...])
            }
        }

        func scores(_ phrase: String..., fields: [Int] = [0, 1]) -> [String: Double] {
            var result: [String: Double] = [:]
            for field in fields {
                let texts = documents.mapValues { $0[field] }.filter { !$1.isEmpty }
                let (total, length) = (Double(texts.count), Double(texts.values.joined().count))
                let counts = phrase.map { word in Double(texts.values.count { $0.contains(word) }) }
                let weight = counts.map { log((total + 1) / ($0 + 0.5)) }.reduce(0, +)
                for (id, words) in texts {
                    let frequency = Double(words.indices.count { words[$0...].starts(with: phrase) })
                    let saturation = 0.3 + 0.9 * Double(words.count) * total / length
                    if frequency > 0 { result[id, default: 0] += weight * frequency / (frequency + saturation) }
                }
            }
            return result
        }
    }

    func compare(_ world: World, _ transaction: Transaction) throws {
        let (scan, a, b, c) = (try Scan(world.graph, transaction), world.word(), world.word(), world.word())
        let (x, y, z) = (scan.scores(a), scan.scores(b), scan.scores(c, fields: [1]))
        let either = x.merging(y, uniquingKeysWith: +)
        let both = either.filter { x[$0.key] != nil && y[$0.key] != nil }
        let prefixed = scan.documents.filter { $1[0].contains { $0.hasPrefix(a) } }.mapValues { _ in 1.0 }
        let expected: [(String, [String: Double])] = [
            ("\(a) \(b)", either), ("\(a) AND \(b)", both), ("\(a) -\(b)", x.filter { y[$0.key] == nil }),
            ("+\(a) \(b)", either.filter { x[$0.key] != nil }),
            ("p:\(a)* \(b)", prefixed.merging(y, uniquingKeysWith: +)),
            ("(\(a) AND \(b)) q:\(c)^2", both.merging(z.mapValues { 2 * $0 }, uniquingKeysWith: +)),
            ("\"\(a) \(b)\" q:\(c)", scan.scores(a, b).merging(z, uniquingKeysWith: +)),
        ]
        for (query, scores) in expected {
            func search(_ options: String) throws -> [String] {
                try world.graph.lines(
                    in: transaction,
                    "CALL db.index.fulltext.queryNodes('i', '\(query)', {\(options)}) YIELD node, score RETURN id(node), score"
                )
            }
            let lines = try search("limit: 100000")
            let hits = lines.map { $0.split(separator: " | ") }.map { (id: String($0[0]), score: Double($0[1]) ?? 0) }
            try #require(hits.map(\.id).sorted() == scores.keys.sorted(), "\(query)")
            try #require(hits.allSatisfy { abs($0.score - scores[$0.id, default: 0]) < 1e-4 }, "\(query)")
            try #require(hits.map(\.score) == hits.map(\.score).sorted(by: >))
            try #require(try search("limit: 3") == Array(lines.prefix(3)), "\(query)")
            try #require(try search("") == lines, "\(query)")
        }
    }

    @Test(arguments: 0..<6 as Range<UInt64>) func fullTextEqualsAPlainScan(seed: UInt64) throws {
        let world = try World(seed: seed, buildByteCount: seed % 2 == 0 ? 1 << 30 : 30_000)
        try world.graph.run(
            "UNWIND $all AS p CREATE (:A {p: p})",
            ["all": .list((0..<(seed == 0 ? 2500 : 150)).map { _ in .string(world.sentence()) })])
        try world.graph.run("CREATE FULLTEXT INDEX i FOR (n:A|B) ON EACH [n.p, n.q]")
        for _ in 0..<(seed == 0 ? 15 : 50) {
            let (old, writer) = (
                world.graph.store.beginRead(), world.graph.committer.begin(nodes: 3000, relationships: 0)
            )
            for _ in 0...world.below(4) {
                let changes = [
                    "SET n.p = '\(world.sentence())'", "SET n.q = ['\(world.sentence())', '\(world.word())']",
                    "REMOVE n.p", "REMOVE n:A", "SET n:B", "DELETE n", "CREATE (:B {p: '\(world.sentence())'})",
                ]
                _ = try world.graph.lines(
                    in: writer, "MATCH (n) WHERE id(n) % 31 = \(world.below(31)) " + changes[world.below(changes.count)]
                )
                if world.below(4) == 0 { try compare(world, writer) }
            }
            try world.graph.committer.commitAndWait(writer)
            try world.disturb(world.below(9))
            try compare(world, world.graph.store.beginRead())
            try compare(world, old)
        }
        try world.settle()
        #expect(world.graph.store.check().problems == [])
    }

    @Test(arguments: [("cosine", 48), ("euclidean", 70), ("euclidean", 2)]) func recallStaysHigh(
        function: String, size: Int
    ) throws {
        let world = try World(seed: 7)
        var model: [Int: [Double]] = [:]
        func put(_ keys: some Collection<Int>) throws {
            for key in keys { model[key] = world.vector(size) }
            let rows = keys.map { Value.list([.integer(Int64($0)), .list(model[$0, default: []].map(Value.float))]) }
            try world.graph.run(
                "UNWIND $rows AS row MERGE (n:V {k: row[0]}) SET n.v = row[1]", ["rows": .list(rows)], reserve: 9000)
        }
        func distance(_ a: [Double], _ b: [Double]) -> Double {
            let (product, square) = (zip(a, b).reduce(0) { $0 + $1.0 * $1.1 }, a.reduce(0) { $0 + $1 * $1 })
            return function == "cosine" ? -product / square.squareRoot() : square - 2 * product
        }
        func measure() throws {
            for modulus in [1, 2, 100] {
                var rightCount = 0
                for _ in 0..<20 {
                    let query = world.vector(size)
                    let filter = modulus == 1 ? "" : "WHERE n.k % \(modulus) = 0"
                    let search = "MATCH (n:V) SEARCH n IN (VECTOR INDEX i FOR $q \(filter) LIMIT 10) SCORE AS s"
                    // A deleted node gives no row, and a replaced vector a wrong score.
                    let found = try world.graph.lines(
                        search + " WHERE abs(s - vector.similarity.\(function)(n.v, $q)) < 1e-5 RETURN n.k",
                        ["q": .list(query.map(Value.float))])
                    try #require(Set(found).count == 10 && found.count == 10)
                    let ranked = model.filter { $0.key % modulus == 0 }.map { (distance($1, query), $0) }.sorted(by: <)
                    rightCount += ranked.prefix(10).count { found.contains(String($0.1)) }
                }
                #expect(rightCount >= 190, "1 of \(modulus)")
            }
        }
        try put(0..<8000)
        try world.graph.run(
            "CREATE VECTOR INDEX i FOR (n:V) ON n.v OPTIONS {indexConfig: {`vector.similarity_function`: '\(function)'}}"
        )
        try world.settle()
        for (round, disturbance) in [2, 3, 4, 5, 2].enumerated() {
            try put((0..<8000).filter { $0 % 10 == round } + (0..<300).map { 8000 + 300 * round + $0 })
            try world.graph.run("MATCH (n:V) WHERE n.k % 97 = \(round) DELETE n")
            model = model.filter { $0.key % 97 != round }
            try measure()
            try world.graph.store.checkpoint()
            try world.disturb(disturbance)
            try measure()
        }
        #expect(world.graph.store.check().problems == [])
        #expect(world.graph.store.beginCopy().files.count { $0.name.hasPrefix("index.") } == 1)
    }

    @Test func allInstructionSetsGiveTheSameDistances() throws {
        let world = try World(seed: 1)
        for size in 1...70 {
            let (floats, codes) = (
                (world.vector(size) + world.vector(size)).map { Float($0) },
                (0..<128 * size).map { _ in UInt8(world.below(128)) }
            )
            let results = (0...2).map(martlet_distance_kernels).map { kernels in
                var (first, second): (UInt32, UInt32) = (0, 0)
                kernels.floats(floats, floats, 4 * size, [1], 1, &first)
                kernels.codes(codes, codes, 64 * size, [1], 1, &second)
                return [first, second]
            }
            #expect(Set(results).count == 1)
            let differences = zip(codes, codes[(64 * size)...]).map { Int($0) - Int($1) }
            #expect(Int(results[0][1]) == differences.reduce(0) { $0 + $1 * $1 })
        }
    }
}
