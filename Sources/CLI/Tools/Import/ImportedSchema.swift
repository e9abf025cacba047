internal import Cypher
internal import GraphModel
internal import QueryEngine
internal import Storage
internal import Transfer

/// Gives a store that has just been imported the indexes and constraints of an export.
enum ImportedSchema {
    /// Creates and populates them, and returns their names.
    ///
    /// - Throws: `.constraintCreationFailed` when the graph violates a constraint.
    static func add(_ rules: [GraphLine.Rule], to directory: String) throws(GraphError) -> [String] {
        var options = Store.Options()
        options.usesLogThread = false
        options.logRetention = .none
        let store = try Store.open(directory, options: options)
        defer { store.close() }
        let committer = try LocalCommitter(store)
        let engine = QueryEngine()
        for rule in rules {
            let transaction = committer.begin(nodes: 0, relationships: 0)
            let query = try engine.prepare(rule.statement, dialect: .cypher9, over: transaction)
            _ = try query.run(in: transaction, parameters: [:], control: ExecutionControl()) { _ in }
            if transaction.hasWrites { try committer.commitAndWait(transaction) }
        }
        try committer.finishSchemaWork()
        let created = store.beginRead().schemaRules
        if let failed = created.first(where: { $0.state == .failed }) {
            throw GraphError(
                .constraintCreationFailed,
                "the files violate their constraint \"\(failed.name)\": \(failed.failure); correct them, or remove its line"
            )
        }
        try store.checkpoint()
        return created.map(\.name)
    }
}
