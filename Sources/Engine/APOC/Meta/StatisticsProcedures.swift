internal import Cypher
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// Counts of entities and of their properties.
enum StatisticsProcedures {
    /// The value of the option `sample` that asks for every entity.
    private static let wholeGraph = Value.integer(-1)

    static let all = [
        UserProcedure(
            "apoc.meta.stats",
            gives: [
                "labelCount": .integer, "relTypeCount": .integer, "propertyKeyCount": .integer, "nodeCount": .integer,
                "relCount": .integer, "labels": .map, "relTypes": .map, "relTypesCount": .map, "stats": .map,
            ],
            "The numbers of entities by label and type. Reads every relationship."
        ) { context, _ throws(GraphError) in
            let entries = try statistics(context)
            return [entries.map(\.value) + [.map(MapValue(entries))]]
        },
        UserProcedure(
            "apoc.meta.nodeTypeProperties", [.config],
            Field.list(["nodeType": .string, "nodeLabels": .strings]) + PropertyCensus.fields, .read,
            "The properties of nodes by their labels. Reads every node.",
            .rows { context, arguments throws(GraphError) in
                let (labels, relationships) = try arguments.options(0, context) { options throws(GraphError) in
                    options.accept("sample", ifEqualTo: wholeGraph)
                    return try (NameFilter.labels(&options), requiredRelationships(&options, context))
                }
                var census = PropertyCensus(context: context)
                try context.forEachNode { node in
                    let own = context.transaction.labels(of: node)
                    if own.isEmpty || relationships?.degree(of: node) == 0 { return }
                    census.add(context.transaction.properties(ofNode: node), to: [own])
                }
                return census.rows(.node, named: labels)
            }),
        UserProcedure(
            "apoc.meta.relTypeProperties", [.config],
            Field.list(["relType": .string, "sourceNodeLabels": .strings, "targetNodeLabels": .strings])
                + PropertyCensus.fields, .read,
            "The properties of relationships by their type and ends. Reads every relationship.",
            .rows { context, arguments throws(GraphError) in
                let (types, startLabels) = try arguments.options(0, context) { options throws(GraphError) in
                    options.accept("sample", ifEqualTo: wholeGraph)
                    return try (NameFilter.types(&options), NameFilter.labels(&options))
                }
                var census = PropertyCensus(context: context)
                try context.forEachRelationship {
                    census.add(
                        context.transaction.properties(ofRelationship: $0),
                        to: [[$1.type]] + [$1.start, $1.end].map(context.transaction.labels))
                }
                return census.rows(.relationship, named: types, startingAt: startLabels)
            }),
        UserProcedure(
            "apoc.schema.properties.distinct", [.string("label"), .string("key")], gives: ["value": .list],
            "The distinct values of a property."
        ) { context, arguments throws(GraphError) in
            let statement = "MATCH (n:$($label)) RETURN collect(DISTINCT n[$key])"
            let names: [String: Value] = [
                "label": .string(try arguments.string(0)), "key": .string(try arguments.string(1)),
            ]
            return [try context.values(of: .written(statement), names)]
        },
    ]

    /// A node counts only if it has one of these. nil if the options name none.
    static func requiredRelationships(_ options: inout ProcedureOptions, _ context: any ProcedureContext)
        throws(GraphError) -> RelationshipFilter?
    {
        let included = try options.strings("includeRels") ?? []
        let types = included + (try options.strings("rels") ?? [])
        return types.isEmpty ? nil : RelationshipFilter(types.joined(separator: "|"), context)
    }

    private static func statistics(_ context: any ProcedureContext) throws(GraphError) -> [MapEntry] {
        func map(_ counts: [(name: String, count: Int)]) -> Value { .map(MapValue(counts.map { ($0, .count($1)) })) }
        let (transaction, labels, types) = (
            context.transaction, context.counts(.label), context.counts(.relationshipType)
        )
        let ends = try EndLabelCounts(context)
        var patterns = types.map { (name: "()-[:\($0)]->()", count: $1) }
        for (type, _) in types {
            patterns += ends.starts(of: type).map { ("(:\($0.label))-[:\(type)]->()", $0.count) }
            patterns += ends.ends(of: type).map { ("()-[:\(type)]->(:\($0.label))", $0.count) }
        }
        return [
            ("labelCount", .count(labels.count)), ("relTypeCount", .count(types.count)),
            ("propertyKeyCount", .count(transaction.names(.propertyKey).count)),
            ("nodeCount", .count(transaction.nodeCount())),
            ("relCount", .count(transaction.relationshipCount())), ("labels", map(labels)),
            ("relTypes", map(patterns.sorted(by: <))), ("relTypesCount", map(types)),
        ]
    }
}

/// The properties of groups of entities. A group is named by its labels or its type, and by the labels of its ends.
private struct PropertyCensus {
    struct Group {
        var count = 0
        var properties: [TokenID: (count: Int, types: Set<String>)] = [:]
    }

    let context: any ProcedureContext
    var groups: [[[TokenID]]: Group] = [:]

    static let fields = Field.list([
        "propertyName": .string, "propertyTypes": .strings, "mandatory": .boolean, "propertyObservations": .integer,
        "totalObservations": .integer,
    ])

    mutating func add(_ properties: [(key: TokenID, value: Value)], to name: [[TokenID]]) {
        var group = groups.removeValue(forKey: name) ?? Group()
        group.count += 1
        for (key, value) in properties {
            group.properties[key, default: (0, [])].count += 1
            group.properties[key]?.types.insert(Self.javaType(value))
        }
        groups[name] = group
    }

    private static func javaType(_ value: Value) -> String {
        switch value {
        case .integer: "Long"
        case .float: "Double"
        case .list(let list): (list.elements.first.map(javaType) ?? "String") + "Array"
        default: value.kindName
        }
    }

    func rows(_ entity: SchemaRule.EntityKind, named filter: NameFilter, startingAt startFilter: NameFilter? = nil)
        -> [[Value]]
    {
        let transaction = context.transaction
        let rules = transaction.schemaRules.filter {
            $0.entity == entity && $0.kind == .existence && $0.variant == .plain && $0.state != .failed
        }
        return groups.sorted { $0.key.joined().lexicographicallyPrecedes($1.key.joined()) }.flatMap {
            tokens, group -> [[Value]] in
            let names = tokens[0].map { transaction.name(entity == .node ? .label : .relationshipType, $0) }.sorted()
            guard filter.admits(names) else { return [] }
            if let startFilter, !startFilter.admits(tokens[1].map { transaction.name(.label, $0) }) { return [] }
            let head =
                [Value.string(names.map { ":" + $0.cypherName }.joined())]
                + tokens.suffix(2).map { .strings($0.map { transaction.name(.label, $0) }.sorted()) }
            if group.properties.isEmpty {
                return [head + [.null, .null, .boolean(false), .count(0), .count(group.count)]]
            }
            return group.properties.sorted { $0.key < $1.key }.map { key, use in
                let isRequired = rules.contains { tokens[0].contains($0.token) && $0.keys.contains(key) }
                return head + [
                    .string(transaction.name(.propertyKey, key)), .strings(use.types.sorted()), .boolean(isRequired),
                    .count(use.count), .count(group.count),
                ]
            }
        }
    }
}
