internal import Cypher
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.refactor.rename.*` and `apoc.nodes.delete`, which commit in batches as `apoc.periodic.iterate` does.
enum BatchedChanges {
    /// What gets another name. The statements have the names as parameters, and each entity as `x`.
    private struct Renaming {
        let procedure: String
        let noun: String
        let entity: SchemaRule.EntityKind
        /// Holds for the entities that have the old name.
        let condition: String
        let action: String

        var isOfKey: Bool { noun == "Name" }
    }

    private static let renameKey = "WITH x, x[$old] AS value WHERE value IS NOT NULL REMOVE x[$old] SET x[$new] = value"

    private static let renamings = [
        Renaming(
            procedure: "label", noun: "Label", entity: .node, condition: "$old IN labels(x)",
            action: "REMOVE x:$($old) SET x:$($new)"),
        Renaming(
            procedure: "type", noun: "Type", entity: .relationship, condition: "type(x) = $old",
            action:
                "WITH x, startNode(x) AS a, endNode(x) AS b CREATE (a)-[new:$($new)]->(b) SET new = properties(x) DELETE x"
        ),
        Renaming(
            procedure: "nodeProperty", noun: "Name", entity: .node, condition: "x[$old] IS NOT NULL", action: renameKey),
        Renaming(
            procedure: "typeProperty", noun: "Name", entity: .relationship, condition: "x[$old] IS NOT NULL",
            action: renameKey),
    ]

    static let all = (renamings.map(procedure) + [deleteNodes]).map(\.committingBatches)

    private static let deleteNodes = UserProcedure(
        "apoc.nodes.delete", [.any("nodes"), .integer("batchSize")], gives: ["value": .integer], mode: .write,
        "Deletes nodes with their relationships, in batches, and gives their number."
    ) { context, arguments throws(GraphError) in
        let nodes = try context.nodes(arguments[0]).distinct.map(Value.node)
        let batchSize = max(1, try arguments.count(1))
        for start in stride(from: 0, to: nodes.count, by: batchSize) {
            let batch = Value.list(Array(nodes[start...].prefix(batchSize)))
            let failure = try context.commitBatch { inside throws(GraphError) in
                try inside.run("UNWIND $nodes AS n DETACH DELETE n", ["nodes": batch], mayWrite: true) { _ in }
            }
            if let failure { throw failure }
        }
        return [[.count(nodes.count)]]
    }

    private static func procedure(_ renaming: Renaming) -> UserProcedure {
        let isOfNodes = renaming.entity == .node
        let listed = Parameter(isOfNodes ? "nodes" : "rels", isOfNodes ? .nodes : .relationships, byDefault: .list([]))
        let subject = renaming.isOfKey ? "a property" : "a \(renaming.noun.lowercased())"
        return UserProcedure(
            "apoc.refactor.rename.\(renaming.procedure)",
            [.string("old\(renaming.noun)"), .string("new\(renaming.noun)"), listed, .config],
            BatchJob.outcomeFields + Field.list(["constraints": .strings, "indexes": .strings]), .write,
            "Renames \(subject) of some \(isOfNodes ? "nodes" : "relationships"); of all if the list is empty.",
            .rows { context, arguments throws(GraphError) in [try rename(renaming, arguments, context)] })
    }

    private static func rename(_ renaming: Renaming, _ arguments: Arguments, _ context: any ProcedureContext)
        throws(GraphError) -> [Value]
    {
        let old = try arguments.string(0)
        let entities = try context.entities(arguments[2], areNodes: renaming.entity == .node).distinct
        let parameters: [String: Value] = [
            "old": .string(old), "new": .string(try arguments.string(1)), "listed": .list(entities),
        ]
        var job = try arguments.options(3, context) { options throws(GraphError) in
            try BatchJob(renaming.action, given: parameters, context, &options)
        }
        let everything = renaming.entity == .node ? "MATCH (x)" : "MATCH ()-[x]->()"
        let candidates = entities.isEmpty ? everything : "UNWIND $listed AS x WITH x"
        try job.run(over: .written("\(candidates) WHERE \(renaming.condition) RETURN x"))
        return job.outcome + rules(naming: old, renaming, context.transaction)
    }

    /// The constraints and the indexes that still have the old name, each as the statement that creates it.
    private static func rules(naming old: String, _ renaming: Renaming, _ transaction: Transaction) -> [Value] {
        func text(_ rule: SchemaRule) -> RuleText? {
            let text = RuleText(rule, transaction)
            let names = renaming.isOfKey ? text.keys : text.tokens
            return rule.entity == renaming.entity && names.contains { codeUnitsEqual($0, old) } ? text : nil
        }
        let constraints = Constraint.all(in: transaction).compactMap { text($0.rule)?.constraintCreation($0.kind) }
        let indexes = transaction.schemaRules.filter { $0.kind == .index }.compactMap { text($0)?.indexCreation }
        return [.strings(constraints), .strings(indexes)]
    }
}
