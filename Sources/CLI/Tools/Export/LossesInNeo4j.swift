internal import Cypher
internal import FileSystem
internal import GraphModel
internal import Storage
internal import Transfer

/// What an export for Neo4j cannot give as it is.
struct LossesInNeo4j {
    private var byteArrayCount: Int = 0
    private var vectorCount: Int = 0
    private var noteOnConstraints: String?

    /// For the summary.
    var notes: [String] {
        let ofBytes = "\(byteArrayCount) byte arrays become lists of integers: Cypher has no literal for them"
        let ofVectors = "\(vectorCount) VECTOR values become lists of numbers: Neo4j Community does not store them"
        return [byteArrayCount > 0 ? ofBytes : nil, vectorCount > 0 ? ofVectors : nil, noteOnConstraints].compactMap(
            \.self)
    }

    mutating func note(_ properties: [(name: String, value: Value)], makesListsOfBytes: Bool) {
        for (_, value) in properties {
            if case .bytes = value, makesListsOfBytes { byteArrayCount += 1 }
            if case .list(let list) = value, list.coordinateType != nil { vectorCount += 1 }
        }
    }

    /// Writes the constraints that Neo4j Community refuses into a script of their own. Returns its path, if there is one.
    mutating func setAside(_ rules: [GraphLine.Rule], beside path: String) throws(GraphError) -> [String] {
        let statements = rules.filter(\.needsEnterprise).map { $0.statement(by: .scriptForNeo4j) + ";\n" }
        if statements.isEmpty { return [] }
        let subject = "\(statements.count) existence and type constraints, which only Neo4j Enterprise takes,"
        guard path != standardInputPath else {
            noteOnConstraints = "\(subject) are left out: export into a file to get them"
            return []
        }
        let own = path + ".enterprise"
        try translatingErrors(of: POSIXFileSystem().replace(own, with: Array(statements.joined().utf8)))
        noteOnConstraints = "\(subject) are in \(own)"
        return [own]
    }
}

extension GraphLine.Rule {
    var needsEnterprise: Bool { kind != "index" && kind != "uniqueness" }

    /// The options that say what an index finds. Those that only tune it differ between releases.
    var configOfNeo4j: [(key: String, value: Value)] {
        config.entries.filter {
            ["fulltext.analyzer", "vector.dimensions", "vector.similarity_function"].contains($0.key)
        }
    }
}
