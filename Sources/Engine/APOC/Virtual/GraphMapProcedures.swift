internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.graph.from*`: a map with a name, properties, nodes and relationships, as `apoc.export.*.graph` takes it.
enum GraphMapProcedures {
    static let all: [UserProcedure] = [
        ofArguments("from", [.any("data")], "within a value"),
        ofArguments("fromData", [Parameter("nodes", .nodes), Parameter("rels", .relationships)], "of two lists"),
        ofArguments("fromPath", [Parameter("path", .path)], "of a path"),
        ofArguments("fromPaths", [.list("paths")], "of some paths"),
        procedure("fromDB", [], "of the database") { graph, _ throws(GraphError) in
            try graph.read("MATCH (n) RETURN n", [:])
            try graph.read("MATCH ()-[r]->() RETURN r", [:])
        },
        procedure("fromCypher", [.string("statement"), .map("params")], "that a statement reads") {
            graph, arguments throws(GraphError) in try graph.read(arguments.string(0), arguments.map(1).parameters)
        },
    ]

    private struct Contents {
        let context: any ProcedureContext
        var entities: EntitySet = EntitySet(searchesMaps: true)
        /// For each column, its last value that has no entity.
        var otherCells: [MapEntry] = []

        /// Returns whether the value has any entity.
        @discardableResult
        mutating func add(_ value: Value) throws(GraphError) -> Bool {
            var own = EntitySet(searchesMaps: true)
            own.add(value)
            let before = entities.byteCount
            entities.add(value)
            // Once for the set, and once for the lists of the result.
            try context.hold(2 * (entities.byteCount - before))
            return own.byteCount > 0
        }

        mutating func read(_ statement: String, _ parameters: [String: Value]) throws(GraphError) {
            let context = context
            try context.run(statement, parameters, mayWrite: false) { row throws(GraphError) in
                for (column, value) in row.entries where try !add(value) {
                    otherCells.removeAll { codeUnitsEqual($0.key, column) }
                    otherCells.append((column, value))
                }
            }
        }
    }

    private static func ofArguments(_ name: String, _ sources: [Parameter], _ origin: String) -> UserProcedure {
        procedure(name, sources, origin) { graph, arguments throws(GraphError) in
            for index in sources.indices { try graph.add(arguments[index]) }
        }
    }

    private static func procedure(
        _ name: String, _ sources: [Parameter], _ origin: String,
        _ fill: @escaping @Sendable (inout Contents, Arguments) throws(GraphError) -> Void
    ) -> UserProcedure {
        UserProcedure(
            "apoc.graph.\(name)", sources + [.string("name"), .map("props")], gives: ["graph": .map],
            "A map with the nodes and relationships \(origin)."
        ) { context, arguments throws(GraphError) in
            var contents = Contents(context: context)
            try fill(&contents, arguments)
            let given = sources.count + 1
            let properties: Value =
                contents.otherCells.isEmpty
                ? arguments[given] : .merged(try arguments.map(given).entries + contents.otherCells)
            let nodes = contents.entities.nodes.sorted { $0.rawValue < $1.rawValue }
            let relationships = contents.entities.relationships.sorted { $0.rawValue < $1.rawValue }
            let graph: Value = .map([
                "name": arguments[sources.count], "properties": properties, "nodes": .list(nodes.map(Value.node)),
                "relationships": .list(relationships.map(Value.relationship)),
            ])
            return [[graph]]
        }
    }
}
