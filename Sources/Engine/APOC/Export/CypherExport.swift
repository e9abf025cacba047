internal import ProcedureAPI
internal import Cypher
internal import GraphModel
internal import Storage

/// Writes a graph as statements that make it again, as APOC does: one for each batch, or with
/// `useOptimizations: {type: 'NONE'}` one for each entity.
///
/// Relationships find their nodes by a uniqueness constraint. Nodes without one get a label and a property for that,
/// which the last statements remove.
struct CypherExport: GraphExport {
    private static let importLabel = "`UNIQUE IMPORT LABEL`"
    private static let importKey = "`UNIQUE IMPORT ID`"

    private let graph: ExportedGraph
    private let writer = CypherWriter.apoc
    private let merges: Bool
    private let begin: String
    private let commit: String
    private let batchSize: Int
    private let hasOnlySchema: Bool
    private let unwindBatchSize: Int
    private let optimization: Optimization
    /// The properties by which nodes of a label are found.
    private var identities: [CodeUnitKey: [String]] = [:]

    private enum Form: String, CaseIterable { case create, updateAll }
    private enum Shell: String, CaseIterable { case cypherShell = "cypher-shell", neo4jShell = "neo4j-shell", plain }
    private enum Optimization: String, CaseIterable {
        case unwindBatch = "UNWIND_BATCH"
        case single = "NONE"
    }

    /// Throws `.argumentError` for options that mean another form of the statements.
    ///
    /// - Parameter batchSize: the number of entities in a transaction.
    init(_ graph: ExportedGraph, _ options: inout ProcedureOptions, batchSize: Int, hasOnlySchema: Bool)
        throws(GraphError)
    {
        self.batchSize = batchSize
        self.hasOnlySchema = hasOnlySchema
        self.graph = graph
        merges = try options.choice("cypherFormat") == Form.updateAll
        switch try options.choice("format") ?? Shell.cypherShell {
        case .cypherShell: (begin, commit) = (":begin\n", ":commit\n")
        case .neo4jShell: (begin, commit) = ("BEGIN\n", "COMMIT\n")
        case .plain: (begin, commit) = ("", "")
        }
        (optimization, unwindBatchSize) = try options.inner("useOptimizations") {
            inner throws(GraphError) -> (Optimization, Int) in
            (try inner.choice("type") ?? Optimization.unwindBatch, max(1, try inner.integer("unwindBatchSize") ?? 20))
        }
        for constraint in constraints where constraint.rule.kind != .existence && constraint.rule.entity == .node {
            let text = RuleText(constraint.rule, graph.transaction)
            // A row has the other properties under this key.
            if text.keys.contains("properties") { continue }
            // The constraint with the fewest properties.
            let label = CodeUnitKey(text.token)
            if identities[label].map({ $0.count > text.keys.count }) ?? true { identities[label] = text.keys }
        }
    }

    private var verb: String { merges ? "MERGE" : "CREATE" }

    private var constraints: [Constraint] {
        Constraint.all(in: graph.transaction).filter { graph.includes($0.rule) }
    }

    func write(_ graph: ExportedGraph, to output: ExportOutput) throws(GraphError) {
        if hasOnlySchema { return writeSchema(hasStrangers: false, to: output) }
        var strangerCount = 0
        try graph.forEachNode { if identity(of: $0).label == nil { strangerCount += 1 } }
        if optimization == .single { return try writeSingly(strangerCount: strangerCount, to: output) }
        writeSchema(hasStrangers: strangerCount > 0, to: output)
        try graph.forEachRun(ofNodes: { nodes throws(GraphError) in
            try writeBatches(grouped(nodes) { nodeGroup($0) }, to: output) { node throws(GraphError) in
                try row(of: node, output)
            }
        })
        try graph.forEachRun(ofRelationships: { relationships throws(GraphError) in
            try writeBatches(grouped(relationships) { relationshipGroup($0) }, to: output) {
                relationship throws(GraphError) in try row(of: relationship, output)
            }
        })
        writeCleanUp(strangerCount, to: output)
    }

    private func row(of node: NodeID, _ output: ExportOutput) throws(GraphError) -> String {
        let (label, properties) = identity(of: node)
        let all = try graph.properties(of: node)
        let others = all.filter { property in !properties.contains { codeUnitsEqual($0.key, property.key) } }
        output.nodeCount += 1
        output.propertyCount += all.count
        return "{\(keys(properties, node, isStranger: label == nil)), properties:\(writer.map(others))}"
    }

    private func row(of relationship: RelationshipRecord, _ output: ExportOutput) throws(GraphError) -> String {
        let properties = try graph.properties(of: relationship)
        output.relationshipCount += 1
        output.propertyCount += properties.count
        let ends = "start: {\(keys(of: relationship.start))}, end: {\(keys(of: relationship.end))}"
        return "{\(ends), properties:\(writer.map(properties))}"
    }

    // MARK: A statement for each entity

    private func writeSingly(strangerCount: Int, to output: ExportOutput) throws(GraphError) {
        // MERGE needs the constraints to find a node. CREATE is faster without.
        if merges { writeSchema(hasStrangers: strangerCount > 0, to: output) }
        try graph.forEachRun(ofNodes: { nodes throws(GraphError) in
            try writeEach(nodes, to: output) { node throws(GraphError) in try statement(for: node, output) }
        })
        if !merges { writeSchema(hasStrangers: strangerCount > 0, to: output) }
        try graph.forEachRun(ofRelationships: { relationships throws(GraphError) in
            try writeEach(relationships, to: output) { relationship throws(GraphError) in
                try statement(for: relationship, output)
            }
        })
        writeCleanUp(strangerCount, to: output)
    }

    private func writeEach<Element>(
        _ elements: [Element], to output: ExportOutput, _ statement: (Element) throws(GraphError) -> String
    ) throws(GraphError) {
        for (index, element) in elements.enumerated() {
            if index.isMultiple(of: batchSize) { output.write(begin) }
            output.write(try statement(element) + "\n")
            if (index + 1).isMultiple(of: batchSize) || index + 1 == elements.count { output.write(commit) }
            try output.endItem()
        }
    }

    private func statement(for node: NodeID, _ output: ExportOutput) throws(GraphError) -> String {
        let properties = try graph.properties(of: node)
        output.nodeCount += 1
        output.propertyCount += properties.count
        var labels = graph.labels(of: node).map { ":" + writer.name($0) }.joined()
        if merges {
            return
                "MERGE (n:\(pattern(of: node))) SET n += \(writer.map(properties))\(labels.isEmpty ? "" : ", n" + labels);"
        }
        var entries = properties.map { writer.entries([$0]) }
        if identity(of: node).label == nil {
            labels += ":" + Self.importLabel
            entries.append("\(Self.importKey):\(node.rawValue)")
        }
        return "CREATE (\(labels) {\(entries.joined(separator: ", "))});"
    }

    private func statement(for relationship: RelationshipRecord, _ output: ExportOutput) throws(GraphError) -> String {
        let properties = try graph.properties(of: relationship)
        output.relationshipCount += 1
        output.propertyCount += properties.count
        let ends = "MATCH (n1:\(pattern(of: relationship.start))), (n2:\(pattern(of: relationship.end)))"
        let type = writer.name(graph.type(of: relationship))
        if properties.isEmpty { return "\(ends) \(verb) (n1)-[r:\(type)]->(n2);" }
        if merges { return "\(ends) MERGE (n1)-[r:\(type)]->(n2) SET r += \(writer.map(properties));" }
        return "\(ends) CREATE (n1)-[r:\(type) \(writer.map(properties))]->(n2);"
    }

    /// `Person{name:"Ann"}`
    private func pattern(of node: NodeID) -> String {
        let (label, properties) = identity(of: node)
        guard let label else { return "\(Self.importLabel){\(Self.importKey):\(node.rawValue)}" }
        return writer.name(label) + writer.map(properties)
    }

    // MARK: The schema

    private func writeSchema(hasStrangers: Bool, to output: ExportOutput) {
        let indexes = graph.transaction.schemaRules.filter { $0.kind == .index && graph.includes($0) }
        var statements = indexes.map { statement($0, requires: nil) }
        for constraint in constraints {
            let requirement: CypherWriter.Requirement =
                switch constraint.kind {
                case .uniqueness: .unique
                case .existence, .propertyType: .notNull
                case .key: .key
                }
            statements.append(statement(constraint.rule, requires: requirement))
        }
        if hasStrangers {
            statements.append(
                "CREATE CONSTRAINT UNIQUE_IMPORT_NAME FOR (node:\(Self.importLabel)) REQUIRE (node.\(Self.importKey)) IS UNIQUE;"
            )
        }
        if statements.isEmpty { return }
        output.write(begin + statements.map { $0 + "\n" }.joined() + commit + "CALL db.awaitIndexes(300);\n")
    }

    private func statement(_ rule: SchemaRule, requires requirement: CypherWriter.Requirement?) -> String {
        let text = RuleText(rule, graph.transaction)
        return writer.schemaStatement(
            rule.name, tokens: text.tokens, isForNodes: rule.entity == .node, keys: text.keys,
            requires: rule.variant.propertyType.map { .type($0.description) } ?? requirement,
            indexType: rule.variant.indexType, config: rule.variant.config)
            + ";"
    }

    private func writeCleanUp(_ strangers: Int, to output: ExportOutput) {
        if strangers == 0 { return }
        for _ in stride(from: 0, to: strangers, by: batchSize) {
            output.write(
                "\(begin)MATCH (n:\(Self.importLabel))  WITH n LIMIT \(batchSize) REMOVE n:\(Self.importLabel) REMOVE n.\(Self.importKey);\n\(commit)"
            )
        }
        output.write("\(begin)DROP CONSTRAINT UNIQUE_IMPORT_NAME;\n\(commit)")
    }

    // MARK: Nodes and relationships

    /// Elements that one statement can make, and the end of that statement.
    private struct Group<Element> {
        let ending: String
        var elements: [Element]
    }

    private func grouped<Element>(_ elements: [Element], by ending: (Element) -> String) -> [Group<Element>] {
        var groups: [Group<Element>] = []
        var places: [CodeUnitKey: Int] = [:]
        for element in elements {
            let text = ending(element)
            if let place = places[CodeUnitKey(text)] {
                groups[place].elements.append(element)
            } else {
                places[CodeUnitKey(text)] = groups.count
                groups.append(Group(ending: text, elements: [element]))
            }
        }
        return groups
    }

    private func writeBatches<Element>(
        _ groups: [Group<Element>], to output: ExportOutput, _ row: (Element) throws(GraphError) -> String
    ) throws(GraphError) {
        var count = 0
        for group in groups {
            for start in stride(from: 0, to: group.elements.count, by: unwindBatchSize) {
                let elements = group.elements[start...].prefix(unwindBatchSize)
                if count == 0 { output.write(begin) }
                let rows = try elements.map(row).joined(separator: ", ")
                output.write("UNWIND [\(rows)] AS row\n\(group.ending)\n")
                count += elements.count
                if count >= batchSize {
                    output.write(commit)
                    count = 0
                }
                try output.endItem()
            }
        }
        if count > 0 { output.write(commit) }
    }

    /// The label by which a node is found, and its properties for that; without a label the number of the node is one.
    private func identity(of node: NodeID) -> (label: String?, properties: [(key: String, value: Value)]) {
        for label in graph.labels(of: node) {
            guard let keys = identities[CodeUnitKey(label)] else { continue }
            let found = keys.compactMap { graph.property($0, of: node) }
            if found.count == keys.count { return (label, found) }
        }
        return (nil, [])
    }

    private func keys(_ properties: [(key: String, value: Value)], _ node: NodeID, isStranger: Bool) -> String {
        isStranger ? "_id:\(node.rawValue)" : writer.entries(properties)
    }

    private func keys(of node: NodeID) -> String {
        let (label, properties) = identity(of: node)
        return keys(properties, node, isStranger: label == nil)
    }

    /// `Person{name: row.name}`
    private func search(_ node: NodeID, row: String) -> String {
        let (label, properties) = identity(of: node)
        guard let label else { return "\(Self.importLabel){\(Self.importKey): \(row)._id}" }
        let keys = properties.map { "\(writer.name($0.key)): \(row).\(writer.name($0.key))" }
        return "\(writer.name(label)){\(keys.joined(separator: ", "))}"
    }

    private func nodeGroup(_ node: NodeID) -> String {
        let known = identity(of: node).label
        let others = graph.labels(of: node).filter { !codeUnitsEqual($0, known ?? "") }.map(writer.name)
        let labels = others.isEmpty ? "" : " SET n:\(others.joined(separator: ":"))"
        return "\(verb) (n:\(search(node, row: "row"))) SET n += row.properties\(labels);"
    }

    private func relationshipGroup(_ relationship: RelationshipRecord) -> String {
        let type = writer.name(graph.type(of: relationship))
        return """
            MATCH (start:\(search(relationship.start, row: "row.start")))
            MATCH (end:\(search(relationship.end, row: "row.end")))
            \(verb) (start)-[r:\(type)]->(end) SET r += row.properties;
            """
    }
}
