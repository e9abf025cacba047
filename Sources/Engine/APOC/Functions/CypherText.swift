internal import Cypher
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.text.toCypher`. Unlike APOC's, its strings are escaped, so that the text can become part of a statement.
struct CypherText {
    static let function: UserFunction = UserFunction(
        "apoc.text.toCypher", [.any("value"), .config], .string, traits: [.takesNull, .searchesGraph],
        "A value as a literal, or an entity as a pattern."
    ) { context, arguments throws(GraphError) in
        var writer = try arguments.options(1, context) { options throws(GraphError) in try CypherText(context, &options)
        }
        try writer.append(arguments[0])
        return .string(writer.text)
    }

    /// A literal may take so many bytes for each byte of its value, and the text may be about to double.
    private static let growthFactor: Int = 12

    private let context: any ProcedureContext
    private let keptKeys: Set<Value>?
    private let skippedKeys: Set<Value>
    private let keptValues: Set<Value>?
    private let skippedValues: Set<Value>
    /// By the option that names them.
    private var variables: [String: String] = [:]
    private var text: String = ""

    private init(_ context: any ProcedureContext, _ options: inout ProcedureOptions) throws(GraphError) {
        self.context = context
        keptKeys = options.value("keepKeys").map { Set($0.asList) }
        skippedKeys = Set(options.value("skipKeys")?.asList ?? [])
        keptValues = options.value("keepValues").map { Set($0.asList) }
        skippedValues = Set(options.value("skipValues")?.asList ?? [])
        for option in ["node", "start", "end", "relationship"] {
            variables[option] = try options.string(option).map(CypherWriter.apoc.name)
        }
    }

    private mutating func append(_ value: Value) throws(GraphError) {
        try context.step(1)
        switch value {
        case .list(let list):
            text += "["
            for (place, element) in list.elements.enumerated() {
                if place > 0 { text += "," }
                try append(element)
            }
            text += "]"
        case .map: try appendProperties(of: value)
        case .node(let node): try append(node)
        case .relationship(let relationship): try append(relationship)
        case .path(let path):
            try append(
                .list(
                    path.relationships.isEmpty ? path.nodes.map(Value.node) : path.relationships.map(Value.relationship)
                ))
        default:
            try context.requireRoom(forValueOf: 2 * text.utf8.count + Self.growthFactor * value.byteCount)
            if case .float = value {
                text += CypherWriter.apoc.literal(value)
            } else {
                text += CypherWriter.script.literal(value)
            }
        }
    }

    private mutating func append(_ node: NodeID) throws(GraphError) {
        text += "(" + variables["node", default: ""]
        for label in context.labels(of: node) { text += ":" + CypherWriter.apoc.name(label) }
        text += " "
        try appendProperties(of: .node(node))
        text += ")"
    }

    private mutating func append(_ relationship: RelationshipID) throws(GraphError) {
        let record = try context.record(relationship)
        if let start = variables["start"] { text += "(\(start))" } else { try append(record.start) }
        text += "-[\(variables["relationship", default: ""]):\(CypherWriter.apoc.name(context.type(of: record))) "
        try appendProperties(of: .relationship(relationship))
        text += "]->"
        if let end = variables["end"] { text += "(\(end))" } else { try append(record.end) }
    }

    private mutating func appendProperties(of owner: Value) throws(GraphError) {
        let kept = try context.properties(of: owner).filter { key, value in
            let hasKey = (keptKeys?.contains(.string(key)) ?? true) && !skippedKeys.contains(.string(key))
            return hasKey && (keptValues?.contains(value) ?? true) && !skippedValues.contains(value)
        }
        text += "{"
        for (place, entry) in kept.sorted(by: { codeUnitOrder($0.key, $1.key) < 0 }).enumerated() {
            text += (place > 0 ? "," : "") + CypherWriter.apoc.name(entry.key) + ":"
            try append(entry.value)
        }
        text += "}"
        context.releaseReads()
    }
}
