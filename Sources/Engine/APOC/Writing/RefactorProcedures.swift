internal import GraphModel
internal import MartletText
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
            if !nodes.isEmpty { try EntityMerger(context, arguments).merge(nodes) }
            return nodes.prefix(1).map { [.node($0)] }
        },
        UserProcedure(
            "apoc.refactor.mergeRelationships", [Parameter("rels", .relationships), .config],
            gives: ["rel": .relationship], mode: .write, "Merges relationships between the same nodes into the first."
        ) { context, arguments throws(GraphError) in
            var records: [RelationshipRecord] = []
            for case .relationship(let id) in try context.entities(arguments[0], areNodes: false).distinct {
                records.append(try context.record(id))
            }
            guard Set(records.map { [$0.start, $0.end] }).count <= 1 else {
                throw arguments.invalid("all relationships must have the same start and end nodes")
            }
            let merger = try EntityMerger(context, arguments)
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
            if arguments[0].isNull { return [] }
            let old = try context.record(arguments.relationship(0))
            var shape: Shape = (context.type(of: old), old.start, old.end)
            try change(&shape, arguments)
            let new = try context.createRelationship(
                shape.type, from: shape.start, to: shape.end, context.properties(of: arguments[0]))
            try context.delete(arguments[0])
            return [[.integer(Int64(truncatingIfNeeded: old.id.rawValue)), new, .null]]
        }
    }
}

/// Merges entities by the options in the second argument.
private struct EntityMerger {
    /// What happens to a property that both entities have.
    private enum Rule: String { case discard, overwrite, override, combine }

    private let context: any ProcedureContext
    private let config: MapValue
    /// By regular expressions for keys. That for all keys is the last.
    private var rules: [(keys: RegularExpression, rule: Rule)] = []

    init(_ context: any ProcedureContext, _ arguments: Arguments) throws(GraphError) {
        (self.context, config) = (context, try arguments.map(1))
        let option = config["properties"] ?? .string(config.boolean("mergeRels") == true ? "combine" : "overwrite")
        let entries: [MapEntry] = if case .map(let map) = option { map.entries } else { [(".*", option)] }
        for (pattern, name) in entries.filter({ $0.key != ".*" }) + entries.filter({ $0.key == ".*" }) {
            guard let rule = Rule(rawValue: name.scalarText.lowercased()) else {
                throw arguments.invalid("a rule for properties is discard, overwrite or combine, not \(name.javaText)")
            }
            rules.append((try RegularExpression(pattern), rule))
        }
    }

    func merge(_ nodes: [NodeID]) throws(GraphError) {
        let (target, all) = (nodes[0], Set(nodes))
        for node in nodes {
            for inner in try context.relationships(of: node, .outgoing)
            where all.contains(inner.end)
                && config.boolean(inner.end == node ? "preserveExistingSelfRels" : "produceSelfRel") == false
            {
                try context.delete(.relationship(inner.id))
            }
        }
        for source in nodes.dropFirst() {
            try context.change(context.labels(of: source), false, of: .node(target))
            for old in try context.relationships(of: source) { try context.copy(old, replacing: source, by: target) }
            try absorb(.node(source), into: .node(target))
        }
        guard nodes.count > 1, config.boolean("mergeRels") == true else { return }
        var kept: [[UInt64]: RelationshipID] = [:]
        for record in try context.relationships(of: target) {
            let shape = [UInt64(record.type), record.start.rawValue, record.end.rawValue]
            if let first = kept[shape] {
                try absorb(.relationship(record.id), into: .relationship(first))
            } else {
                kept[shape] = record.id
            }
        }
    }

    /// Deletes an entity and gives its properties to another.
    func absorb(_ source: Value, into target: Value) throws(GraphError) {
        let (own, added) = (MapValue(try context.properties(of: target)), try context.properties(of: source))
        try context.delete(source)
        for (key, value) in added {
            switch (own[key], try rule(for: key)) {
            case (nil, _), (_, .overwrite), (_, .override): try context.set(key, value, of: target)
            case (_, .discard): break
            case (let old?, .combine):
                let values = (old.asList + value.asList).distinct
                try context.set(
                    key,
                    values.count == 1 && config.boolean("singleElementAsArray") != true ? values[0] : .list(values),
                    of: target)
            }
        }
    }

    private func rule(for key: String) throws(GraphError) -> Rule {
        for (keys, rule) in rules where try keys.matchesAll(of: key, context) { return rule }
        return .overwrite
    }
}

extension ProcedureContext {
    fileprivate func copy(_ old: RelationshipRecord, replacing node: NodeID, by other: NodeID) throws(GraphError) {
        try createRelationship(
            type(of: old), from: old.start == node ? other : old.start, to: old.end == node ? other : old.end,
            properties(of: .relationship(old.id)))
    }
}
