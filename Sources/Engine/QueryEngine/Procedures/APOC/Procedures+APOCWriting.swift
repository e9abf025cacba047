internal import GraphModel
internal import Storage

// The procedures of APOC that write, as far as Neo4j's tools call them. They create through the same operators as clauses
// do, and count in the same way.
extension Procedure {
    static let apocWritingProcedures: [Procedure] = [
        Procedure(
            "apoc.create.node", [Parameter("labels", .strings), Parameter("props", .map)], gives: ["node": .node],
            mode: .write, "Creates a node with labels that are computed."
        ) { frame, arguments throws(GraphError) in
            let creation = Step.Creation.node(
                Slot(index: 0, holding: .node), labels: try arguments.strings(0), properties: .none)
            let id = try frame.create(creation, try arguments.map(1).entries, frame.batch, 0)
            return [[.node(NodeID(id))]]
        },
        Procedure(
            "apoc.lock.nodes", [Parameter("nodes", .any)], gives: [:], mode: .write,
            "Takes the write locks of nodes until the transaction ends."
        ) { frame, arguments throws(GraphError) in
            for case .node(let id) in try nodes(arguments[0]) { try frame.transaction.lockAsIfChanged(.node(id)) }
            return []
        },
        Procedure(
            "apoc.create.addLabels", [Parameter("nodes", .any), Parameter("labels", .strings)],
            gives: ["node": .node], mode: .write, "Adds labels that are computed to nodes."
        ) { frame, arguments throws(GraphError) in
            let labels = try arguments.strings(1)
            return try nodes(arguments[0]).map { node throws(GraphError) in
                try frame.change(labels, false, of: node)
                return [node]
            }
        },
        Procedure(
            "apoc.create.setLabels", [Parameter("nodes", .any), Parameter("labels", .strings)],
            gives: ["node": .node], mode: .write, "Gives nodes these labels and takes all others away."
        ) { frame, arguments throws(GraphError) in
            let labels = try arguments.strings(1)
            return try nodes(arguments[0]).map { node throws(GraphError) in
                guard case .node(let id) = node else { return [node] }
                let known = frame.transaction.labels(of: id).map { frame.transaction.name(.label, $0) }
                let unwanted = known.filter { label in !labels.contains { codeUnitsEqual($0, label) } }
                try frame.change(unwanted, true, of: node)
                try frame.change(labels, false, of: node)
                return [node]
            }
        },
        Procedure(
            "apoc.merge.node",
            [
                Parameter("labels", .strings), Parameter("identProps", .map),
                Parameter("onCreateProps", .map, byDefault: .noOptions),
                Parameter("onMatchProps", .map, byDefault: .noOptions),
            ], gives: ["node": .node], mode: .write, "MERGE of a node with labels that are computed."
        ) { frame, arguments throws(GraphError) in
            let identity = try arguments.map(1)
            guard !identity.entries.isEmpty else {
                throw GraphError(.argumentError, "apoc.merge.node needs a property that identifies the node")
            }
            let labels = try arguments.strings(0).map { ":\($0.cypherName)" }.joined()
            var parameters = ["created": arguments[2], "matched": arguments[3]]
            let text = "MERGE (n\(labels) \(pattern(identity, &parameters))) \(Self.updates("n")) RETURN n"
            return try frame.values(of: text, parameters.withoutNulls).map { [$0] }
        },
        Procedure(
            "apoc.merge.relationship",
            [
                Parameter("startNode", .node), Parameter("relType", .string), Parameter("identProps", .map),
                Parameter("onCreateProps", .map), Parameter("endNode", .node),
                Parameter("onMatchProps", .map, byDefault: .noOptions),
            ], gives: ["rel": .relationship], mode: .write, "MERGE of a relationship with a type that is computed."
        ) { frame, arguments throws(GraphError) in
            var parameters = [
                "start": Value.node(try arguments.node(0)), "end": .node(try arguments.node(4)),
                "created": arguments[3], "matched": arguments[5],
            ]
            let type = try arguments.string(1).cypherName
            let properties = pattern(try arguments.map(2), &parameters)
            let text =
                "WITH $start AS a, $end AS b MERGE (a)-[r:\(type) \(properties)]->(b) \(Self.updates("r")) RETURN r"
            return try frame.values(of: text, parameters.withoutNulls).map { [$0] }
        },
        Procedure(
            "apoc.do.case",
            [
                Parameter("conditionals", .list), Parameter("elseQuery", .string, byDefault: .string("")),
                Parameter("params", .map, byDefault: .noOptions),
            ], gives: ["value": .map], mode: .write,
            "Runs the first of several statements whose condition is true, and gives a map for each of its rows."
        ) { frame, arguments throws(GraphError) in
            let parameters = try arguments.map(2)
            let otherwise = try arguments.string(1)
            let query = try chosen(try arguments.list(0)) ?? otherwise
            if query.isEmpty { return [[.noOptions]] }
            // Its parameters are variables, too.
            let names = parameters.entries.map { "$\($0.key.cypherName) AS \($0.key.cypherName)" }
            let text = names.isEmpty ? query : "WITH \(names.joined(separator: ", ")) \(query)"
            var rows: [[Value]] = []
            let values = Dictionary(parameters.entries.map { ($0.key, $0.value) }) { _, last in last }
            try frame.run(statement: text, values) { columns, batch in
                for row in 0..<batch.rowCount {
                    let entries = columns.enumerated().map { ($1, batch.value(row: row, column: $0)) }
                    rows.append([.map(MapValue(entries))])
                }
            }
            return rows
        },
    ]

    /// A node, or the nodes of a list. Null stands for none.
    private static func nodes(_ value: Value) throws(GraphError) -> [Value] {
        switch value {
        case .null: return []
        case .node: return [value]
        case .integer(let id) where id >= 0: return [.node(NodeID(UInt64(id)))]
        case .string(let elementID):
            guard let id = UInt64(elementID.text) else {
                throw GraphError(.entityNotFound, "no node has the element id \(value.notation)")
            }
            return [.node(NodeID(id))]
        case .list(let list):
            var result: [Value] = []
            for element in list.elements { result += try nodes(element) }
            return result
        default:
            throw GraphError(.typeError, "only nodes have labels, not a value of type \(value.kindName)")
        }
    }

    /// `{a: $p0, b: $p1}`, with these parameters.
    private static func pattern(_ properties: MapValue, _ parameters: inout [String: Value]) -> String {
        let entries = properties.entries.enumerated().map { index, entry in
            parameters["p\(index)"] = entry.value
            return "\(entry.key.cypherName): $p\(index)"
        }
        return "{\(entries.joined(separator: ", "))}"
    }

    private static func updates(_ variable: String) -> String {
        "ON CREATE SET \(variable) += $created ON MATCH SET \(variable) += $matched"
    }

    /// The statement behind the first condition that is true.
    private static func chosen(_ cases: [Value]) throws(GraphError) -> String? {
        guard cases.count.isMultiple(of: 2) else {
            throw GraphError(.argumentError, "apoc.do.case takes conditions and statements in turn")
        }
        for index in stride(from: 0, to: cases.count, by: 2) where cases[index] == .boolean(true) {
            guard case .string(let text) = cases[index + 1] else {
                throw GraphError(
                    .typeError, "apoc.do.case takes a statement as a string, not \(cases[index + 1].kindName)")
            }
            return text.text
        }
        return nil
    }
}

extension [String: Value] {
    /// Maps that were left out are empty.
    fileprivate var withoutNulls: [String: Value] {
        var result = self
        for name in ["created", "matched"] where result[name]?.isNull ?? true { result[name] = .noOptions }
        return result
    }
}
