internal import Cypher
internal import GraphModel
internal import ProcedureAPI

/// `apoc.merge.*`. They run MERGE, and so take its locks. The planner makes every procedure that writes eager.
enum MergeProcedures {
    static let all = ["", ".eager"].flatMap { [node($0), relationship($0)] }

    private static func node(_ suffix: String) -> UserProcedure {
        UserProcedure(
            "apoc.merge.node\(suffix)",
            [
                .strings("labels"), .map("identProps"), .map("onCreateProps", .noOptions),
                .map("onMatchProps", .noOptions),
            ], gives: ["node": .node], mode: .write, "MERGE of a node with labels that are computed."
        ) { context, arguments throws(GraphError) in
            let identity = try arguments.map(1)
            guard !identity.entries.isEmpty else {
                throw GraphError(.argumentError, "apoc.merge.node needs a property that identifies the node")
            }
            let labels = try arguments.strings(0).map { ":\($0.cypherName)" }.joined()
            return try merge(identity, ["created": arguments[2], "matched": arguments[3]], context) {
                "MERGE (x\(labels) \($0))"
            }
        }
    }

    private static func relationship(_ suffix: String) -> UserProcedure {
        UserProcedure(
            "apoc.merge.relationship\(suffix)",
            [
                .node("startNode"), .string("relType"), .map("identProps"), .map("onCreateProps"), .node("endNode"),
                .map("onMatchProps", .noOptions),
            ], gives: ["rel": .relationship], mode: .write, "MERGE of a relationship with a type that is computed."
        ) { context, arguments throws(GraphError) in
            let parameters: [String: Value] = [
                "start": .node(try arguments.node(0)), "end": .node(try arguments.node(4)), "created": arguments[3],
                "matched": arguments[5],
            ]
            let type = try arguments.string(1).cypherName
            return try merge(arguments.map(2), parameters, context) {
                "WITH $start AS a, $end AS b MERGE (a)-[x:\(type) \($0)]->(b)"
            }
        }
    }

    /// - Parameter clause: merges `x` with a map of properties.
    private static func merge(
        _ identity: MapValue, _ given: [String: Value], _ context: any ProcedureContext, clause: (String) -> String
    ) throws(GraphError) -> [[Value]] {
        var parameters = given.mapValues { $0.isNull ? .noOptions : $0 }
        let entries = identity.entries.enumerated().map { index, entry in
            parameters["p\(index)"] = entry.value
            return "\(entry.key.cypherName): $p\(index)"
        }
        return try context.values(
            of: clause("{\(entries.joined(separator: ", "))}")
                + " ON CREATE SET x += $created ON MATCH SET x += $matched RETURN x", parameters
        ).map { [$0] }
    }
}
