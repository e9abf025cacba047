internal import Cypher
internal import GraphModel
internal import ProcedureAPI

/// `apoc.merge.*`. They run MERGE, and so take its locks. The planner makes every procedure that writes eager.
enum MergeProcedures {
    static let all: [UserProcedure] = ["", ".eager"].flatMap { suffix in
        [
            node(suffix), relationship(suffix), withStatistics(node("WithStats" + suffix)),
            withStatistics(relationship("WithStats" + suffix)),
        ]
    }

    /// Puts the counts of a call's changes before each of its rows.
    private static func withStatistics(_ plain: UserProcedure) -> UserProcedure {
        guard case .rows(let merge) = plain.body else { return plain }
        return UserProcedure(
            plain.name, plain.parameters, Field.list(["stats": .map]) + plain.fields, plain.mode,
            plain.summary + " `stats` counts its changes.",
            .rows { context, arguments throws(GraphError) in
                let earlierCounts = context.changeCounts
                let rows = try merge(context, arguments)
                let statistics = Value.map(MapValue(context.changes(since: earlierCounts)))
                return rows.map { [statistics] + $0 }
            })
    }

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
                throw GraphError(.argumentError, "\(arguments.name) needs a property that identifies the node")
            }
            let statement = ComposedStatement.mergeNode(labels: try arguments.strings(0), keys: identity.keys)
            let parameters = mergeParameters(identity, onCreate: arguments[2], onMatch: arguments[3])
            return try context.values(of: statement, parameters).map { [$0] }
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
            try context.mergeRelationship(
                arguments.string(1), from: arguments.node(0), to: arguments.node(4), identity: arguments.map(2),
                onCreate: arguments[3], onMatch: arguments[5]
            ).map { [$0] }
        }
    }
}

extension ProcedureContext {
    /// Returns the first node that was found, or the one that was created.
    func mergeNode(labels: [String], identity: [MapEntry]) throws(GraphError) -> NodeID {
        let parameters = mergeParameters(MapValue(identity), onCreate: .null, onMatch: .null)
        let found = try values(of: .mergeNode(labels: labels, keys: identity.map(\.key)), parameters)
        guard case .node(let node)? = found.first else {
            throw GraphError(
                .forbidden,
                "the user cannot see a node that it has merged: grant MATCH on \(labels.joined(separator: ", "))")
        }
        return node
    }

    /// Returns the relationships that were found, or the one that was created.
    @discardableResult
    func mergeRelationship(
        _ type: String, from start: NodeID, to end: NodeID, identity: MapValue = MapValue([]), onCreate: Value = .null,
        onMatch: Value = .null
    ) throws(GraphError) -> [Value] {
        var parameters = mergeParameters(identity, onCreate: onCreate, onMatch: onMatch)
        parameters["start"] = .node(start)
        parameters["end"] = .node(end)
        return try values(of: .mergeRelationship(type: type, keys: identity.keys), parameters)
    }
}

private func mergeParameters(_ identity: MapValue, onCreate: Value, onMatch: Value) -> [String: Value] {
    [
        "identity": .map(identity), "created": onCreate.isNull ? .noOptions : onCreate,
        "matched": onMatch.isNull ? .noOptions : onMatch,
    ]
}
