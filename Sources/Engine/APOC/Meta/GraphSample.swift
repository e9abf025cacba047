internal import ProcedureAPI
internal import GraphModel
internal import Storage

/// What a sample of the nodes tells about labels and types: their properties, and how they are connected.
///
/// Like its model in APOC it has an item for each property of a label or type, one for each type that leaves nodes of a
/// label, and one for each label that relationships of a type start at.
struct GraphSample {
    struct Item {
        /// The label or type that this is about.
        let owner: String
        /// A property; for a connection the type, or the label at its start.
        let name: String
        let isOfNode: Bool
        /// `STRING`, `INTEGER` …; `RELATIONSHIP` for a connection.
        var type = "RELATIONSHIP"
        var isList = false
        var isUnique = false
        var isIndexed = false
        var isRequired = false
        /// Of a connection: nodes that have it, and their outgoing and incoming relationships.
        var count = 0
        var outgoingCount = 0
        var incomingCount = 0
        /// The labels at the other end.
        var others: [String] = []
        /// Further labels of nodes with a unique property.
        var otherLabels: [String] = []

        var isConnection: Bool { type == "RELATIONSHIP" }
    }

    /// Items in the order in which they were found.
    struct Items {
        private(set) var all: [Item] = []
        private var places: [CodeUnitKey: Int] = [:]

        func contains(_ name: String) -> Bool { places[CodeUnitKey(name)] != nil }

        /// Changes the item with this name, which is made if it is missing.
        mutating func update(_ name: String, _ make: () -> Item, _ change: (inout Item) -> Void = { _ in }) {
            let place = places[CodeUnitKey(name)] ?? all.count
            if place == all.count {
                places[CodeUnitKey(name)] = place
                all.append(make())
            }
            change(&all[place])
        }
    }

    /// By type.
    private(set) var types: [(name: String, items: Items)]
    /// By label.
    private(set) var labels: [(name: String, items: Items)] = []

    private let part: EntitySet?

    /// Relationships of a node whose other ends and properties are looked at.
    private static let relationshipCountMaximum = 1000
    private static let defaultNodeCount = 1000
    /// With the row or the map that is made of it.
    private static let itemByteCount = 800

    /// The option `sample` says how many nodes of each label to look at, roughly; all for a negative number.
    ///
    /// - Parameter part: what to describe; nil for the whole graph.
    init(of part: EntitySet? = nil, _ context: any ProcedureContext, _ options: inout ProcedureOptions)
        throws(GraphError)
    {
        self.part = part
        let wanted = try options.integer("sample") ?? Self.defaultNodeCount
        types = context.counts(.relationshipType).map(\.name).map { ($0, Items()) }
        let places = Dictionary(types.enumerated().map { (CodeUnitKey($1.name), $0) }) { a, _ in a }
        let rules = SampledRules(context.transaction)
        var earlierItemCount = 0
        for label in context.counts(.label).map(\.name) {
            guard let token = context.transaction.token(.label, label) else { continue }
            var items = Items()
            let step = wanted > 0 && part == nil ? max(1, context.transaction.nodeCount(label: token) / wanted) : 1
            var number = 0
            try context.forEachNode(label: token) { node throws(GraphError) in
                defer { number += 1 }
                guard number.isMultiple(of: step), part?.nodes.contains(node) ?? true else { return }
                addConnections(of: node, label, &items, places, rules, context.transaction)
                Self.addProperties(
                    context.transaction.properties(ofNode: node), of: label, isOfNode: true, &items, rules,
                    context.transaction
                ) { context.transaction.labels(of: node).map { context.transaction.name(.label, $0) } }
                let itemCount = types.reduce(earlierItemCount + items.all.count) { $0 + $1.items.all.count }
                try context.reserve(scratchByteCount: itemCount * Self.itemByteCount)
            }
            earlierItemCount += items.all.count
            labels.append((label, items))
        }
    }

    private mutating func addConnections(
        of node: NodeID, _ label: String, _ items: inout Items, _ places: [CodeUnitKey: Int], _ rules: SampledRules,
        _ transaction: Transaction
    ) {
        var neighbours: ContiguousArray<UInt64> = []
        var relationships: ContiguousArray<UInt64> = []
        transaction.expand(node, .outgoing, types: [], neighbours: &neighbours, relationships: &relationships)
        var seen: Set<TokenID> = []
        for (neighbour, id) in zip(neighbours, relationships).prefix(part == nil ? Self.relationshipCountMaximum : .max)
        {
            let relationship = RelationshipID(id)
            guard part?.relationships.contains(relationship) ?? true else { continue }
            guard let type = transaction.relationship(relationship)?.type else { continue }
            let name = transaction.name(.relationshipType, type)
            guard let place = places[CodeUnitKey(name)] else { continue }
            let others = transaction.labels(of: NodeID(neighbour)).map { transaction.name(.label, $0) }
            let isFirst = seen.insert(type).inserted
            let outgoing = isFirst ? transaction.degree(node, .outgoing, types: [type]) : 0
            let incoming = isFirst ? transaction.degree(node, .incoming, types: [type]) : 0
            func connect(_ item: inout Item) {
                if isFirst {
                    item.count += 1
                    item.outgoingCount += outgoing
                    item.incomingCount += incoming
                    if outgoing > 1 { item.isList = true }
                }
                for other in others where !item.others.contains(where: { codeUnitsEqual($0, other) }) {
                    item.others.append(other)
                }
            }
            items.update(name, { Item(owner: label, name: name, isOfNode: true) }, connect)
            types[place].items.update(label, { Item(owner: name, name: label, isOfNode: false) }, connect)
            Self.addProperties(
                transaction.properties(ofRelationship: relationship), of: name, isOfNode: false, &types[place].items,
                rules, transaction
            ) { [] }
        }
    }

    private static func addProperties(
        _ properties: [(key: TokenID, value: Value)], of owner: String, isOfNode: Bool, _ items: inout Items,
        _ rules: SampledRules, _ transaction: Transaction, _ labels: () -> [String]
    ) {
        for (key, value) in properties {
            let name = transaction.name(.propertyKey, key)
            if items.contains(name) { continue }
            items.update(name) {
                var item = Item(owner: owner, name: name, isOfNode: isOfNode, type: typeName(value))
                item.isList = if case .list = value { true } else { false }
                rules.describe(&item, key)
                if item.isUnique { item.otherLabels = labels().filter { !codeUnitsEqual($0, owner) } }
                return item
            }
        }
    }

    /// The names that APOC has for types.
    static func typeName(_ value: Value) -> String {
        switch value {
        case .boolean: "BOOLEAN"
        case .integer: "INTEGER"
        case .float: "FLOAT"
        case .string: "STRING"
        case .list, .bytes: "LIST"
        case .point: "POINT"
        case .map: "MAP"
        case .node: "NODE"
        case .relationship: "RELATIONSHIP"
        case .path: "PATH"
        case .null: "NULL"
        case .temporal(let temporal):
            switch temporal.content.sort {
            case .date: "DATE"
            case .localTime: "LOCAL_TIME"
            case .time: "TIME"
            case .localDateTime: "LOCAL_DATE_TIME"
            case .dateTime: "DATE_TIME"
            case .duration: "DURATION"
            }
        }
    }
}

/// The indexes and constraints, by what they are about.
private struct SampledRules {
    private let rules: [(rule: SchemaRule, name: String)]

    init(_ transaction: Transaction) {
        rules = transaction.schemaRules.filter { $0.state != .failed }.map {
            ($0, transaction.name($0.entity == .node ? .label : .relationshipType, $0.token))
        }
    }

    func describe(_ item: inout GraphSample.Item, _ key: TokenID) {
        for (rule, name) in rules
        where (rule.entity == .node) == item.isOfNode && codeUnitsEqual(name, item.owner) && rule.keys.contains(key) {
            if rule.kind != .existence { item.isIndexed = true }
            if rule.kind == .uniqueness { item.isUnique = true }
            if rule.kind == .existence, rule.variant == .plain { item.isRequired = true }
        }
    }
}
