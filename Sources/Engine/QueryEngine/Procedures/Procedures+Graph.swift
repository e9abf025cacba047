internal import Cypher
internal import ProcedureAPI
internal import GraphModel
internal import Storage

// Procedures that describe the graph: the names in use, and the properties of entities.
extension Procedure {
    static let graphProcedures: [Procedure] =
        [
            Procedure("db.labels", gives: ["label": .string], "All labels that nodes have.") { frame, _ in
                listedNames(frame, .label).map { [.string($0)] }
            },
            Procedure(
                "db.relationshipTypes", gives: ["relationshipType": .string], "All types that relationships have."
            ) { frame, _ in listedNames(frame, .relationshipType).map { [.string($0)] } },
            Procedure("db.propertyKeys", gives: ["propertyKey": .string], "All names that properties ever had.") {
                frame, _ in
                names(frame, .propertyKey) { _ in true }.map { [.string($0)] }
            },
            Procedure(
                "db.schema.visualization", gives: ["nodes": .nodes, "relationships": .relationships],
                "A node for each label, and a relationship for each type that leads from one label to another. Reads every relationship."
            ) { frame, _ throws(GraphError) in try visualization(frame) },
        ] + typeProcedures(isCypher25: false)

    /// What Cypher 25 calls in place of the procedures of these names.
    static let variantsInCypher25: [Procedure] = typeProcedures(isCypher25: true)

    private static func typeProcedures(isCypher25: Bool) -> [Procedure] {
        [
            Procedure(
                "db.schema.nodeTypeProperties",
                gives: [
                    "nodeType": .string, "nodeLabels": .strings, "propertyName": .string, "propertyTypes": .strings,
                    "mandatory": .boolean,
                ],
                "The properties that nodes of each set of labels have. Reads every node."
            ) { frame, _ throws(GraphError) in try nodeTypeProperties(frame, TypeNames(frame, isCypher25: isCypher25))
            },
            Procedure(
                "db.schema.relTypeProperties",
                gives: ["relType": .string, "propertyName": .string, "propertyTypes": .strings, "mandatory": .boolean],
                "The properties that relationships of each type have. Reads every relationship."
            ) { frame, _ throws(GraphError) in
                try relationshipTypeProperties(frame, TypeNames(frame, isCypher25: isCypher25))
            },
        ]
    }

    private enum TypeNames {
        case martlet, neo4j5, cypher25

        init(_ frame: Frame, isCypher25: Bool) {
            let answersAsNeo4j = frame.operations?.answersAsNeo4j ?? false
            self = !answersAsNeo4j ? .martlet : isCypher25 ? .cypher25 : .neo4j5
        }

        func name(of value: Value) -> String {
            switch self {
            case .martlet: value.kindName
            case .neo4j5: Self.javaName(of: value)
            case .cypher25: ValueType(of: value)?.text() ?? "NULL"
            }
        }

        /// An empty list is one of strings in Neo4j 5.
        private static func javaName(of value: Value) -> String {
            switch value {
            case .integer: "Long"
            case .float: "Double"
            case .bytes: "ByteArray"
            case .list(let list) where list.elements.contains(where: { TypeSet($0) == .float }): "DoubleArray"
            case .list(let list): (list.elements.first.map(javaName) ?? "String") + "Array"
            default: value.kindName
            }
        }
    }

    /// The labels or types in use. Neo4j also lists those that only an index or a constraint has.
    private static func listedNames(_ frame: Frame, _ kind: TokenKind) -> [String] {
        let inUse = kind == .label ? labelsInUse(frame) : typesInUse(frame)
        // A restricted user must not learn names from the schema.
        guard frame.operations?.answersAsNeo4j == true, frame.control.filter == nil else { return inUse }
        let rules = frame.transaction.schemaRules.filter { ($0.entity == .node) == (kind == .label) }
        let all = Set(inUse.map(CodeUnitKey.init) + rules.map { CodeUnitKey(frame.transaction.name(kind, $0.token)) })
        return all.map(\.text).sorted { codeUnitOrder($0, $1) < 0 }
    }

    static func labelsInUse(_ frame: Frame) -> [String] {
        names(frame, .label) { frame.transaction.nodeCount(label: $0) > 0 }
    }

    static func typesInUse(_ frame: Frame) -> [String] {
        names(frame, .relationshipType) { frame.transaction.relationshipCount(type: $0) > 0 }
    }

    private static func names(_ frame: Frame, _ kind: TokenKind, _ isUsed: (TokenID) -> Bool) -> [String] {
        frame.transaction.names(kind).filter { name in
            frame.transaction.token(kind, name).map(isUsed) ?? false
        }.sorted { codeUnitOrder($0, $1) < 0 }
    }

    /// The properties of entities of one sort, with the types of their values and the number of entities that have
    /// them.
    private struct PropertyCensus {
        var entityCount = 0
        var properties: [TokenID: (count: Int, types: Set<String>)] = [:]

        mutating func add(_ found: [(key: TokenID, value: Value)], names: TypeNames) {
            entityCount += 1
            for (key, value) in found {
                properties[key, default: (0, [])].types.insert(names.name(of: value))
            }
            for (key, _) in found { properties[key]?.count += 1 }
        }

        func rows(_ frame: Frame, _ first: [Value]) -> [[Value]] {
            if properties.isEmpty { return [first + [.null, .null, .boolean(false)]] }
            return properties.sorted { $0.key < $1.key }.map { key, use in
                first + [
                    .string(frame.transaction.name(.propertyKey, key)), .list(use.types.sorted().map { .string($0) }),
                    .boolean(use.count == entityCount),
                ]
            }
        }
    }

    private static func nodeTypeProperties(_ frame: Frame, _ names: TypeNames) throws(GraphError) -> [[Value]] {
        var census: [[TokenID]: PropertyCensus] = [:]
        try frame.forEachNode { id in
            census[frame.transaction.labels(of: id).sorted(), default: PropertyCensus()]
                .add(frame.transaction.properties(ofNode: id), names: names)
        }
        let named = census.map { tokens, census in
            (
                labels: tokens.map { frame.transaction.name(.label, $0) }.sorted { codeUnitOrder($0, $1) < 0 },
                census: census
            )
        }
        return named.sorted { codeUnitOrder($0.labels.joined(separator: ":"), $1.labels.joined(separator: ":")) < 0 }
            .flatMap { labels, census in
                census.rows(frame, [.string(labels.map { ":" + $0.cypherName }.joined()), .strings(labels)])
            }
    }

    private static func relationshipTypeProperties(_ frame: Frame, _ names: TypeNames) throws(GraphError) -> [[Value]] {
        var census: [TokenID: PropertyCensus] = [:]
        try frame.forEachRelationship { id, record in
            census[record.type, default: PropertyCensus()].add(
                frame.transaction.properties(ofRelationship: id), names: names)
        }
        return census.sorted { $0.key < $1.key }.flatMap { type, census in
            census.rows(frame, [.string(":" + frame.transaction.name(.relationshipType, type).cypherName)])
        }
    }

    private struct Link: Hashable {
        let from: TokenID
        let type: TokenID
        let to: TokenID
    }

    private static func visualization(_ frame: Frame) throws(GraphError) -> [[Value]] {
        let transaction = frame.transaction
        var links: Set<Link> = []
        try frame.forEachRelationship { _, record in
            for from in transaction.labels(of: record.start) {
                for to in transaction.labels(of: record.end) {
                    links.insert(Link(from: from, type: record.type, to: to))
                }
            }
        }
        let ordered = links.sorted { ($0.from, $0.type, $0.to) < ($1.from, $1.type, $1.to) }
        func name(_ kind: TokenKind, _ token: TokenID) -> String { transaction.name(kind, token) }
        if frame.control.form == .firstRelease {
            let nodes = labelsInUse(frame).map { Value.map(["name": .string($0)]) }
            let relationships = ordered.map { link in
                Value.map([
                    "from": .string(name(.label, link.from)), "type": .string(name(.relationshipType, link.type)),
                    "to": .string(name(.label, link.to)),
                ])
            }
            return [[.list(nodes), .list(relationships)]]
        }
        let constraints = TableCommand.constraintRows(frame, withFailed: false)
        let indexes = TableCommand.indexRows(frame).filter { $0["owningConstraint"]?.isNull ?? true }
        var nodes: [TokenID: NodeID] = [:]
        var shown: [Value] = []
        for label in labelsInUse(frame) {
            func ofLabel(_ rows: [TableCommand.Row], _ key: String) -> Value {
                .list(
                    rows.filter { $0["entityType"] == .string("NODE") && $0["labelsOrTypes"] == .strings([label]) }
                        .map { $0[key] ?? .null })
            }
            let node = transaction.addVirtualNode(
                labels: [label],
                properties: [
                    ("name", .string(label)), ("indexes", ofLabel(indexes, "name")),
                    ("constraints", ofLabel(constraints, "name")),
                ])
            if let token = transaction.token(.label, label) { nodes[token] = node }
            shown.append(.node(node))
        }
        let relationships = ordered.compactMap { link -> Value? in
            guard let from = nodes[link.from], let to = nodes[link.to] else { return nil }
            let type = name(.relationshipType, link.type)
            return .relationship(
                transaction.addVirtualRelationship(
                    type: type, from: from, to: to, properties: [("name", .string(type))]))
        }
        return [[.list(shown), .list(relationships)]]
    }

}
