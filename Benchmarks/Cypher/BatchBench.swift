import FileSystem
import Martlet

/// `batch DIRECTORY`: a million nodes and five million relationships, by the CSV import and by the batch inserter.
enum BatchBench {
    private static let nodeCount = 1_000_000

    private static func ends(_ number: Int) -> (Int, Int) { (number / 5, number &* 2_654_435_761 % nodeCount) }

    static func run(_ directory: String) throws {
        let (disk, nodes, links) = (POSIXFileSystem(), directory + "/nodes.csv", directory + "/links.csv")
        try disk.createDirectory(directory)
        try disk.replace(
            nodes, with: ":ID,name,age:int\n".utf8 + (0..<nodeCount).flatMap { "\($0),name \($0),\($0 % 90)\n".utf8 })
        try disk.replace(
            links,
            with: ":START_ID,:END_ID,since:int\n".utf8
                + (0..<5 * nodeCount).flatMap { "\(ends($0).0),\(ends($0).1),\($0)\n".utf8 })
        func measure(_ name: String, _ build: (String) throws -> Void) throws {
            let seconds = try (0..<3).map { _ in
                try disk.removeTree(directory + "/store")
                return try ContinuousClock().measure { try build(directory + "/store") }
            }
            print(name, seconds.sorted()[1])
        }
        try measure("CSV import") {
            _ = try BulkImporter(into: $0).run(
                nodes: [.init(path: nodes, names: ["Person"])], relationships: [.init(path: links, names: ["KNOWS"])])
        }
        try measure("batch inserter") { try insert(into: $0, isIndexed: false) }
        try measure("with a named index") { try insert(into: $0, isIndexed: true) }
    }

    private static func insert(into directory: String, isIndexed: Bool) throws {
        try BatchInserter.run(into: directory) { batch in
            let index = isIndexed ? try batch.createIndex("names") : nil
            for number in 0..<nodeCount {
                let name = Value.string("name \(number)")
                let node = try batch.createNode(
                    labels: ["Person"], properties: ["name": name, "age": .integer(Int64(number % 90))])
                try index?.add(.node(node), key: "name", value: name)
            }
            for number in 0..<5 * nodeCount {
                let (start, end) = ends(number)
                try batch.createRelationship(
                    "KNOWS", from: NodeID(UInt64(start)), to: NodeID(UInt64(end)),
                    properties: ["since": .integer(Int64(number))])
            }
        }
    }
}
