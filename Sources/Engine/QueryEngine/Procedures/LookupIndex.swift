internal import GraphModel
internal import ProcedureAPI

/// The index of labels, or that of types, as a new Neo4j database lists it. Here both are part of the store and cannot be
/// dropped. Some tools look for their rows, so a setting lets SHOW INDEXES give them.
struct LookupIndex {
    /// Negative, so that no real index has it.
    private let id: Int64
    let name: String
    private let entityType: String
    private let definition: String

    static func listed(in frame: Frame) -> [LookupIndex] {
        guard frame.operations?.listsLookupIndexes == true else { return [] }
        return [
            LookupIndex(id: -2, name: "index_343aff4e", entityType: "NODE", definition: "FOR (n) ON EACH labels(n)"),
            LookupIndex(
                id: -1, name: "index_f7700477", entityType: "RELATIONSHIP", definition: "FOR ()-[r]-() ON EACH type(r)"),
        ]
    }

    var row: TableCommand.Row {
        let provider = Value.string("token-lookup-1.0")
        return [
            "id": .integer(id), "name": .string(name), "state": .string("ONLINE"), "populationPercent": .float(100),
            "type": .string("LOOKUP"), "entityType": .string(entityType), "indexProvider": provider,
            "options": .map(["indexProvider": provider, "indexConfig": .noOptions]), "failureMessage": .string(""),
            "createStatement": .string("CREATE LOOKUP INDEX `\(name)` \(definition)"),
        ]
    }
}
