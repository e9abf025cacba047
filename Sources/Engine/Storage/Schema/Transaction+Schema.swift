internal import SearchIndex
public import GraphModel

extension Transaction {
    /// All indexes and constraints that this transaction sees, including its own changes, sorted by id.
    public var schemaRules: [SchemaRule] { (writes?.schema ?? view.schema.schema).rules }

    /// The constraints that it has created, and that must be in force before its client hears of the commit.
    package var awaitedConstraintNames: [String] {
        guard let writes, let schema = writes.schema else { return [] }
        let new = schema.rules.filter { $0.kind != .index && view.schema.schema.rule($0.id) == nil }
        return new.filter { !writes.backgroundConstraints.contains($0.id) }.map(\.name)
    }

    /// The index or constraint with this name; nil when there is none.
    public func schemaRule(named name: String) -> SchemaRule? {
        (writes?.schema ?? view.schema.schema).rule(named: name)
    }

    /// Creates an index over properties of all nodes with a label. It is populated in the background after the commit;
    /// see ``Store/schemaStatus()``.
    ///
    /// - Parameter name: with nil the name is made from the label and the keys.
    /// - Throws: `.schemaRuleExists` when another index or constraint has the same properties or the same name;
    ///   `.argumentError` when a key is empty or given twice, or when there are more than
    ///   ``SchemaRule/keyCountMaximum``.
    public func createIndex(label: String, keys: [String], name: String? = nil) throws(GraphError) {
        try create(.index, .node, label, keys, name)
    }

    /// Creates an index over properties of all relationships of a type; see ``createIndex(label:keys:name:)``.
    public func createIndex(relationshipType: String, keys: [String], name: String? = nil) throws(GraphError) {
        try create(.index, .relationship, relationshipType, keys, name)
    }

    /// Creates a constraint: no two nodes with a label may have the same values for these properties. Nodes that lack
    /// one of them are allowed.
    ///
    /// First its index is populated in the background. Then new violations are refused, and existing nodes are checked.
    /// If these violate the constraint, it ends as ``SchemaRule/State/failed`` with a message that names them.
    public func createUniquenessConstraint(label: String, keys: [String], name: String? = nil) throws(GraphError) {
        try createInBackground(.uniqueness, .node, label, keys, name)
    }

    /// The same for relationships of a type.
    public func createUniquenessConstraint(
        relationshipType: String, keys: [String], name: String? = nil
    ) throws(GraphError) {
        try createInBackground(.uniqueness, .relationship, relationshipType, keys, name)
    }

    /// Creates a constraint: every node with a label must have these properties. Existing nodes are checked in the
    /// background. If one lacks a property, the constraint ends as ``SchemaRule/State/failed``.
    public func createExistenceConstraint(label: String, keys: [String], name: String? = nil) throws(GraphError) {
        try createInBackground(.existence, .node, label, keys, name)
    }

    /// The same for relationships of a type.
    public func createExistenceConstraint(
        relationshipType: String, keys: [String], name: String? = nil
    ) throws(GraphError) {
        try createInBackground(.existence, .relationship, relationshipType, keys, name)
    }

    /// Creates a constraint that the commit does not wait for, as the calls above promise.
    private func createInBackground(
        _ kind: SchemaRule.Kind, _ entity: SchemaRule.EntityKind, _ tokenName: String, _ keys: [String], _ name: String?
    ) throws(GraphError) {
        let rule = try create(kind, entity, tokenName, keys, name)
        writes?.backgroundConstraints.append(rule.id)
    }

    /// Drops an index or a constraint. Throws `.schemaRuleNotFound` when it does not exist.
    public func dropSchemaRule(_ id: SchemaRuleID) throws(GraphError) {
        try requireWritable()
        var schema = writes?.schema ?? view.schema.schema
        guard let rule = schema.rule(id) else {
            throw GraphError(.schemaRuleNotFound, "there is no index or constraint with the number \(id.rawValue)")
        }
        guard view.schema.schema.rule(id) != nil else {
            throw GraphError(
                .argumentError,
                "\"\(rule.name)\" was created in this transaction, which cannot drop it again: roll it back")
        }
        let command = Command.dropSchemaRule(id)
        try schema.apply(command)
        writes?.schema = schema
        try record(command)
    }

    /// What all of the above do. Returns the new rule.
    @discardableResult
    package func create(
        _ kind: SchemaRule.Kind, _ entity: SchemaRule.EntityKind, _ tokenName: String, _ keyNames: [String],
        _ givenName: String?, variant: SchemaVariant = .plain, otherTokenNames: [String] = []
    ) throws(GraphError) -> SchemaRule {
        try requireWritable()
        let variant = try variant.fullTextOptions.map(fullTextVariant) ?? variant
        guard (1...variant.keyCountMaximum).contains(keyNames.count) else {
            throw GraphError(
                .argumentError,
                "an index or constraint has 1 to \(variant.keyCountMaximum) property keys, not \(keyNames.count)")
        }
        let token = try number(entity == .node ? .label : .relationshipType, tokenName)
        var keys: [TokenID] = []
        for name in keyNames {
            let key = try number(.propertyKey, name)
            if keys.contains(key) { throw GraphError(.argumentError, "property key \"\(name)\" is given twice") }
            keys.append(key)
        }
        let name = givenName ?? unusedRuleName(kind.generatedName(tokenName, keyNames, variant))
        if name.isEmpty { throw GraphError(.argumentError, "the name of an index or constraint cannot be empty") }
        var schema = writes?.schema ?? view.schema.schema
        var rule = SchemaRule(
            id: SchemaRuleID(schema.nextID), name: name, kind: kind, entity: entity, token: token, keys: keys,
            state: SchemaRule.initialState(kind), variant: variant)
        for name in otherTokenNames {
            if case let other = try number(rule.tokenKind, name), !rule.tokens.contains(other) {
                rule.otherTokens.append(other)
            }
        }
        // A rule that failed gives way to a new one.
        for failed in schema.rules
        where failed.state == .failed && (failed.covers(rule) || codeUnitsEqual(failed.name, name)) {
            try schema.apply(.dropSchemaRule(failed.id))
            try record(.dropSchemaRule(failed.id))
        }
        if let other = schema.rule(covering: rule) ?? schema.rule(named: name) {
            throw GraphError(
                .schemaRuleExists,
                "\(kind == .index ? "Index" : "Constraint") already exists: \(rule.title) \"\(name)\" cannot be created: \(other.title) \"\(other.name)\" \(codeUnitsEqual(other.name, name) ? "has this name" : "covers the same properties") already"
            )
        }
        let command = Command.createSchemaRule(rule)
        try schema.apply(command)
        writes?.schema = schema
        try record(command)
        return rule
    }

    /// Gives a new full-text index an analyzer that every member has. If version 1 lacks it, the commit says what to do.
    private func fullTextVariant(_ wanted: FullTextOptions) throws(GraphError) -> SchemaVariant {
        var options = wanted
        if store?.isHeldToFirstAnalyzers == true, TextAnalyzer.exists(options.analyzer, in: .one) {
            options.analyzerVersion = .one
        }
        _ = try TextAnalyzer(options)
        return .fullText(options)
    }

    /// Different rules may have the same generated name, as those on `(a, b)` and on `a_b` do. Later ones get a number.
    private func unusedRuleName(_ stem: String) -> String {
        var (name, number) = (stem, 1)
        while let other = schemaRule(named: name), other.state != .failed {
            number += 1
            name = "\(stem)_\(number)"
        }
        return name
    }
}

extension SchemaRule.Kind {
    /// How the name of a rule begins that was given none.
    package func generatedName(_ labelOrType: String, _ keys: [String], _ variant: SchemaVariant) -> String {
        let word = variant == .plain ? word : self == .index ? variant.indexType.lowercased() : "type"
        return ([word, labelOrType] + keys).joined(separator: "_")
    }

    var word: String {
        switch self {
        case .index: "index"
        case .uniqueness: "unique"
        case .existence: "exists"
        }
    }
    /// The kind's name in messages.
    var title: String {
        switch self {
        case .index: "index"
        case .uniqueness: "uniqueness constraint"
        case .existence: "existence constraint"
        }
    }
}

extension SchemaRule {
    fileprivate var title: String { variant.propertyType == nil ? kind.title : "property type constraint" }
}
