internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.refactor.*`. A relationship cannot change its ends or type, so it is replaced by a new one.
enum RefactorProcedures {
    static let all: [UserProcedure] = [
        UserProcedure(
            "apoc.refactor.mergeNodes", [Parameter("nodes", .nodes), .config], gives: ["node": .node], mode: .write,
            "Merges nodes into the first, with their labels, properties and relationships."
        ) { context, arguments throws(GraphError) in
            let nodes = try context.nodes(arguments[0]).distinct
            let merger = try arguments.options(1, context) { options throws(GraphError) in
                try NodeMerger(context, &options)
            }
            try merger.merge(nodes)
            return nodes.prefix(1).map { [.node($0)] }
        },
        UserProcedure(
            "apoc.refactor.mergeRelationships", [Parameter("rels", .relationships), .config],
            gives: ["rel": .relationship], mode: .write, "Merges relationships between the same nodes into the first."
        ) { context, arguments throws(GraphError) in
            let records = try context.records(arguments[0])
            guard Set(records.map { [$0.start, $0.end] }).count <= 1 else {
                throw arguments.invalid("all relationships must have the same start and end nodes")
            }
            let merger = try arguments.options(1, context) { options throws(GraphError) in
                try PropertyMerger(context, &options)
            }
            for other in records.dropFirst() {
                try merger.absorb(.relationship(other.id), into: .relationship(records[0].id))
            }
            return records.prefix(1).map { [.relationship($0.id)] }
        },
        UserProcedure(
            "apoc.refactor.cloneNodes",
            [Parameter("nodes", .nodes), .boolean("withRelationships", false), .strings("skipProperties", .list([]))],
            gives: ["input": .integer, "output": .node, "error": .string], mode: .write, "Copies nodes."
        ) { context, arguments throws(GraphError) in
            let skipped = Set(try arguments.list(2))
            return try context.nodes(arguments[0]).map { node throws(GraphError) in
                let copy = try context.createNode(
                    labels: context.labels(of: node),
                    properties: context.properties(of: .node(node)).filter { !skipped.contains(.string($0.key)) })
                for old in try arguments.boolean(1) ? context.relationships(of: node) : [] {
                    try context.copy(old, replacing: node, by: copy)
                }
                return [.integer(Int64(truncatingIfNeeded: node.rawValue)), .node(copy), .null]
            }
        },
        replacing("to", [.node("endNode")], "Gives a relationship another end node.") {
            shape, arguments throws(GraphError) in shape.end = try arguments.node(1)
        },
        replacing("from", [.node("newNode")], "Gives a relationship another start node.") {
            shape, arguments throws(GraphError) in shape.start = try arguments.node(1)
        },
        replacing("invert", [], "Turns a relationship around.") { shape, _ in
            shape = (shape.type, shape.end, shape.start)
        },
        replacing("setType", [.string("newType")], "Gives a relationship another type.") {
            shape, arguments throws(GraphError) in shape.type = try arguments.string(1)
        },
    ]

    private typealias Shape = (type: String, start: NodeID, end: NodeID)

    private static func replacing(
        _ name: String, _ others: [Parameter], _ summary: String,
        _ change: @escaping @Sendable (inout Shape, Arguments) throws(GraphError) -> Void
    ) -> UserProcedure {
        UserProcedure(
            "apoc.refactor.\(name)", [.relationship("rel")] + others,
            gives: ["input": .integer, "output": .relationship, "error": .string], mode: .write, summary
        ) { context, arguments throws(GraphError) in
            // Null for the relationship or for its new end gives no row.
            if arguments[0].isNull || others.first?.type == .node && arguments[1].isNull { return [] }
            let old = try context.record(arguments.relationship(0))
            var shape: Shape = (context.type(of: old), old.start, old.end)
            try change(&shape, arguments)
            try context.requireAllProperties(of: arguments[0])
            let new = try context.createRelationship(
                shape.type, from: shape.start, to: shape.end, context.properties(of: arguments[0]))
            try context.delete(arguments[0])
            return [[.integer(Int64(truncatingIfNeeded: old.id.rawValue)), new, .null]]
        }
    }
}

extension ProcedureContext {
    /// Creates a relationship like another one, at `other` where that one is at `node`.
    func copy(_ old: RelationshipRecord, replacing node: NodeID, by other: NodeID) throws(GraphError) {
        try createRelationship(
            type(of: old), from: old.start == node ? other : old.start, to: old.end == node ? other : old.end,
            properties(of: .relationship(old.id)))
    }
}
