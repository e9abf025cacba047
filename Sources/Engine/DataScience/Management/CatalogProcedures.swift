internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI
internal import Security

/// `gds.graph.list`, `exists` and `drop`.
enum CatalogProcedures {
    static let all: [GraphProcedure] = [list, exists, drop]

    private static let description: [Field] = Field.list([
        "graphName": .string, "database": .string, "databaseLocation": .string, "memoryUsage": .string,
        "sizeInBytes": .integer, "nodeCount": .integer, "relationshipCount": .integer, "configuration": .map,
        "density": .float, "creationTime": .zonedDateTime, "modificationTime": .zonedDateTime, "schema": .map,
        "schemaWithOrientation": .map,
    ])

    private static let list: GraphProcedure = GraphProcedure(
        "gds.graph.list", [Parameter("graphName", .string, byDefault: .null)],
        Field.list(["degreeDistribution": .map]) + description, .read,
        "The user's named graphs, or one of them. An administrator gets those of all users.",
        .rows { call, arguments throws(GraphError) in
            var manifests: [GraphManifest]
            if arguments[0].isNull {
                manifests = try call.catalog.list(call.control)
                manifests.removeAll {
                    !call.statement.access.isAdministrator && !codeUnitsEqual($0.key.user, call.user)
                }
                manifests.sort { ($0.key.name, $0.key.user) < ($1.key.name, $1.key.user) }
            } else {
                manifests =
                    try call.catalog.find(try call.key(try arguments.string(0)), call.control).map { [$0] } ?? []
            }
            return try manifests.map { manifest throws(GraphError) in
                let tellsDegrees = arguments.isYielded(0) && call.maySee(manifest)
                return [tellsDegrees ? try degrees(of: manifest, call) : .null] + describe(manifest, call)
            }
        })

    private static let exists: GraphProcedure = GraphProcedure(
        "gds.graph.exists", [.graphName], gives: ["graphName": .string, "exists": .boolean],
        "Whether the user has a graph of this name."
    ) { call, arguments throws(GraphError) in [[arguments[0], .boolean(try call.exists(try arguments.string(0)))]] }

    private static let drop: GraphProcedure = GraphProcedure(
        "gds.graph.drop",
        [.any("graphName"), .boolean("failIfMissing", true), .string("dbName", ""), .string("username", "")],
        description, .read, "Ends a named graph, or each of a list.",
        .rows { call, arguments throws(GraphError) in
            let failsIfMissing = arguments[1].isNull ? true : try arguments.boolean(1)
            let database = arguments[2].isNull ? "" : try arguments.string(2)
            guard database.isEmpty || database.lowercased() == call.statement.database else {
                throw GraphError(
                    .argumentError,
                    "dbName is `\(database.prefix(100))`, and this is the database `\(call.statement.database)`: call it in the graph's own"
                )
            }
            let owner = arguments[3].isNull ? nil : try arguments.string(3)
            var manifests: [GraphManifest] = []
            for name in try arguments[0].asStrings("graphName") {
                let found = try call.catalog.find(try call.key(name, of: owner), call.control)
                if found == nil, failsIfMissing { throw call.missing(name) }
                if let found { manifests.append(found) }
            }
            let dropped = try manifests.map { manifest throws(GraphError) in
                try call.catalog.drop(manifest, call.control)
            }
            return dropped.compactMap(\.self).map { describe($0, call) }
        })

    private static func degrees(of manifest: GraphManifest, _ call: GraphCall) throws(GraphError) -> Value {
        let job = call.makeJob()
        let graph = try call.catalog.graph(manifest, for: call.statement.number, job, call.control)
        return Distribution.degrees.describe(try graph.degrees(of: manifest.parts(.relationships), job))
    }

    private static func describe(_ manifest: GraphManifest, _ call: GraphCall) -> [Value] {
        let pairCount = Double(manifest.nodeCount) * Double(manifest.nodeCount - 1)
        var settings: [MapEntry] = [("username", .string(manifest.key.user))]
        if case .map(let given) = manifest.configuration { settings += given.entries }
        return [
            .string(manifest.key.name), .string(call.statement.database),
            .string(manifest.hasStoredNodes ? "local" : "none"),
            .string(Estimate.text(byteCount: manifest.byteCount)), .count(manifest.byteCount),
            .count(manifest.nodeCount),
            .count(manifest.relationshipCount), .map(MapValue(settings)),
            .float(pairCount > 0 ? Double(manifest.relationshipCount) / pairCount : 0),
            .instant(milliseconds: manifest.createdAt), .instant(milliseconds: manifest.modifiedAt),
            schema(of: manifest, withOrientation: false), schema(of: manifest, withOrientation: true),
        ]
    }

    private static func schema(of manifest: GraphManifest, withOrientation: Bool) -> Value {
        let nodes: [MapEntry] = manifest.parts(.label).map { label in
            var properties: [MapEntry] = []
            for property in manifest.parts where property.relatedNames.has(label.name) {
                if case .nodeProperty(let type, _, _) = property.shape {
                    properties.append((property.name, .string(type.text)))
                }
            }
            return (label.name, .map(MapValue(properties)))
        }
        var relationships: [MapEntry] = []
        for type in manifest.parts {
            guard case .relationships(_, let isUndirected, let names) = type.shape else { continue }
            let properties = Value.map(MapValue(names.map { ($0, .string(ColumnType.float.text)) }))
            let direction = Value.string(isUndirected ? "UNDIRECTED" : "DIRECTED")
            relationships.append(
                (type.name, withOrientation ? .map(["direction": direction, "properties": properties]) : properties))
        }
        return .map([
            "graphProperties": .noOptions, "nodes": .map(MapValue(nodes)),
            "relationships": .map(MapValue(relationships)),
        ])
    }
}
