internal import Cypher
internal import ProcedureAPI
internal import GraphModel
internal import Storage

// apoc.schema.*: indexes and constraints as one table, and the wish for exactly these.
enum SchemaProcedures {
    static let all: [UserProcedure] = [
        UserProcedure(
            "apoc.schema.nodes", [Parameter("config", .map, byDefault: .noOptions)],
            gives: [
                "name": .string, "label": .any, "properties": .strings, "status": .string, "type": .string,
                "failure": .string, "populationProgress": .float, "size": .integer, "valuesSelectivity": .float,
                "userDescription": .string,
            ], "The constraints and indexes of nodes."
        ) { context, arguments throws(GraphError) in
            let labels = try arguments.options(0, context) { options throws(GraphError) in
                try NameFilter(&options, including: ["labels"], excluding: ["excludeLabels"])
            }
            return nodeRules(context).filter { labels.admits($0.labels) }.map(\.row)
        },
        UserProcedure(
            "apoc.schema.relationships", [.config],
            gives: [
                "name": .string, "type": .string, "properties": .strings, "status": .string, "relationshipType": .any,
            ],
            "The constraints and indexes of relationships."
        ) { context, arguments throws(GraphError) in
            let types = try arguments.options(0, context) { options throws(GraphError) in
                try NameFilter(&options, including: ["relationships"], excluding: ["excludeRelationships"])
            }
            return relationshipRules(context, of: types)
        },
        UserProcedure(
            "apoc.schema.assert",
            [
                Parameter("indexes", .map), Parameter("constraints", .map),
                Parameter("dropExisting", .boolean, byDefault: .boolean(true)),
            ],
            gives: ["label": .any, "key": .string, "keys": .strings, "unique": .boolean, "action": .string],
            mode: .schema, "Makes these indexes and constraints, and drops all others."
        ) { context, arguments throws(GraphError) in
            var wish = SchemaWish(context, dropsOthers: try arguments.boolean(2))
            try wish.assert(indexes: try arguments.map(0))
            try wish.assert(constraints: try arguments.map(1))
            return wish.rows
        },
    ]

    private static func nodeRules(_ context: any ProcedureContext) -> [(labels: [String], row: [Value])] {
        let transaction = context.transaction
        let constraints = Constraint.all(in: transaction).filter { $0.rule.entity == .node }.map { constraint in
            let text = RuleText(constraint.rule, transaction)
            let row: [Value] = [
                .string(name(text)), .string(text.token), .strings(text.keys), .string(""),
                .string(constraint.typeName), .string("NO FAILURE"), .float(0), .integer(0), .float(0),
                .string(text.constraintCreation(constraint.kind)),
            ]
            return (labels: text.tokens, row: row)
        }
        let indexes = transaction.schemaRules.filter { $0.kind != .existence && $0.entity == .node }.map { rule in
            let text = RuleText(rule, transaction)
            let figures = transaction.statistics(rule.id)
            let share = figures.entryCount > 0 ? Double(figures.distinctKeyCount) / Double(figures.entryCount) : 0
            let row: [Value] = [
                .string(name(text)), tokens(text), .strings(text.keys), .string(text.state),
                .string(rule.variant.indexType),
                .string(rule.failure.isEmpty ? "NO FAILURE" : rule.failure), .float(text.isReadable ? 100 : 0),
                .integer(Int64(figures.entryCount)), .float(share), .string(text.indexCreation),
            ]
            return (labels: text.tokens, row: row)
        }
        return constraints.sorted { codeUnitOrder($0.labels[0], $1.labels[0]) < 0 }
            + indexes.sorted { codeUnitOrder($0.labels[0], $1.labels[0]) < 0 }
    }

    private static func relationshipRules(_ context: any ProcedureContext, of types: NameFilter) -> [[Value]] {
        let transaction = context.transaction
        var rows: [[Value]] = []
        for constraint in Constraint.all(in: transaction) where constraint.rule.entity == .relationship {
            let text = RuleText(constraint.rule, transaction)
            guard types.admits(text.tokens) else { continue }
            let title = Value.string(name(of: constraint, text))
            rows.append([title, .string(constraint.typeName), .strings(text.keys), .string(""), tokens(text)])
        }
        for rule in transaction.schemaRules where rule.kind != .existence && rule.entity == .relationship {
            let text = RuleText(rule, transaction)
            guard types.admits(text.tokens) else { continue }
            let type = Value.string(rule.variant.indexType)
            rows.append([.string(name(text)), type, .strings(text.keys), .string(text.state), tokens(text)])
        }
        return rows
    }

    /// Of relationships.
    private static func name(of constraint: Constraint, _ text: RuleText) -> String {
        let variable = text.token.lowercased()
        let properties = text.keys.map { "\(variable).\($0)" }.joined(separator: ", ")
        let subject = text.keys.count == 1 ? properties : "(\(properties))"
        let requirement = text.requirement(constraint.kind)
        return "CONSTRAINT FOR ()-[\(variable):\(text.token)]-() REQUIRE \(subject) \(requirement)"
    }

    /// The label or type; a list where there are several.
    private static func tokens(_ text: RuleText) -> Value {
        text.tokens.count == 1 ? .string(text.token) : .strings(text.tokens)
    }

    private static func name(_ text: RuleText) -> String {
        let separator = text.tokens.count == 1 ? "" : ","
        return ":\(tokens(text).javaText)\(separator)(\(text.keys.joined(separator: ",")))"
    }
}

/// The indexes and constraints that somebody wants to have, and what was done for that.
private struct SchemaWish {
    private struct Rule {
        let label: String
        let keys: [String]
        /// Whether the keys came as a list: a constraint over them is a key then.
        let isList: Bool
    }

    private let context: any ProcedureContext
    private let dropsOthers: Bool
    private(set) var rows: [[Value]] = []

    init(_ context: any ProcedureContext, dropsOthers: Bool) {
        self.context = context
        self.dropsOthers = dropsOthers
    }

    /// A label has a list of properties, each a string, or a list of strings for several together.
    private func rules(_ map: MapValue) throws(GraphError) -> [Rule] {
        var rules: [Rule] = []
        for (label, value) in map.entries {
            guard case .list(let list) = value else { throw wrong(value) }
            for element in list.elements {
                switch element {
                case .string(let key): rules.append(Rule(label: label, keys: [key.text], isList: false))
                case .list(let keys):
                    let names = keys.elements.compactMap { if case .string(let key) = $0 { key.text } else { nil } }
                    guard names.count == keys.elements.count, !names.isEmpty else { throw wrong(element) }
                    rules.append(Rule(label: label, keys: names, isList: true))
                default: throw wrong(element)
                }
            }
        }
        return rules
    }

    private func wrong(_ value: Value) -> GraphError {
        GraphError(
            .typeError,
            "apoc.schema.assert takes lists of properties by label, as in {Person: ['name', ['first', 'last']]}, not a value of type \(value.kindName)"
        )
    }

    private mutating func record(_ label: String, _ keys: [String], isUnique: Bool, _ action: String) {
        rows.append([
            .string(label), keys.count == 1 ? .string(keys[0]) : .null, .strings(keys), .boolean(isUnique),
            .string(action),
        ])
    }

    /// As in APOC, vector indexes and those over several labels or types are left alone.
    private var managedIndexes: [SchemaRule] {
        let all = context.transaction.schemaRules.filter { rule in
            rule.kind == .index && rule.variant.indexType != "VECTOR" && rule.tokens.count == 1
        }
        // Of several indexes over the wanted properties the first one stays.
        return all.filter { $0.variant == .plain } + all.filter { $0.variant != .plain }
    }

    mutating func assert(indexes: MapValue) throws(GraphError) {
        var missing = try rules(indexes)
        for rule in managedIndexes {
            let text = RuleText(rule, context.transaction)
            let place = missing.firstIndex {
                codeUnitsEqual($0.label, text.token) && $0.keys.elementsEqual(text.keys, by: codeUnitsEqual)
            }
            if let place {
                missing.remove(at: place)
            } else if dropsOthers {
                try context.values(of: .drop(rule.name, isConstraint: false))
            }
            record(text.token, text.keys, isUnique: false, place == nil && dropsOthers ? "DROPPED" : "KEPT")
        }
        for rule in missing {
            try context.values(of: .create(.index, name: nil, label: rule.label, keys: rule.keys))
            record(rule.label, rule.keys, isUnique: false, "CREATED")
        }
    }

    mutating func assert(constraints: MapValue) throws(GraphError) {
        var missing = try rules(constraints)
        for constraint in Constraint.all(in: context.transaction) {
            let text = RuleText(constraint.rule, context.transaction)
            let place = missing.firstIndex {
                codeUnitsEqual($0.label, text.token) && $0.keys.elementsEqual(text.keys, by: codeUnitsEqual)
                    && constraint.rule.kind != .existence && $0.isList == constraint.isKey
            }
            if let place {
                missing.remove(at: place)
            } else if dropsOthers {
                try context.values(of: .drop(constraint.rule.name, isConstraint: true))
            }
            record(
                text.token, text.keys, isUnique: constraint.rule.kind != .existence,
                place == nil && dropsOthers ? "DROPPED" : "KEPT")
        }
        for rule in missing {
            try context.values(of: .create(rule.isList ? .key : .unique, name: nil, label: rule.label, keys: rule.keys))
            record(rule.label, rule.keys, isUnique: true, "CREATED")
        }
    }
}
