internal import Cypher
internal import GraphModel
internal import Storage

/// CREATE and DROP of an index or constraint.
struct SchemaChangePlan: OperatorPlan {
    let command: SchemaCommand

    func make(_ frame: Frame, next: Operator) -> Operator { SchemaChangeOperator(frame, next: next, command) }
}

private final class SchemaChangeOperator: Operator {
    private let command: SchemaCommand

    init(_ frame: Frame, next: Operator, _ command: SchemaCommand) {
        self.command = command
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        let changes = SchemaChanges(frame: frame)
        switch command.action {
        case .create(let name, let rule, let target, let keys, let ifNotExists):
            do throws(GraphError) {
                try changes.create(rule, on: target, keys, name: name, ifNotExists: ifNotExists)
            } catch  where error.code == .schemaRuleExists {
                guard let code = changes.refusal(rule, on: target, keys, name: name, ifNotExists: ifNotExists) else {
                    return true
                }
                throw command.hasLegacySyntax ? error : GraphError(code, error.message)
            }
        case .drop(let name, let ifExists, let isConstraint):
            guard let rule = frame.transaction.schemaRule(named: name), (rule.kind == .index) != isConstraint else {
                if ifExists { return true }
                throw GraphError(
                    isConstraint ? .constraintDropFailed : .indexDropFailed,
                    "there is no \(isConstraint ? "constraint" : "index") with the name `\(name)`")
            }
            try changes.drop(rule)
        case .dropRule(let rule, let target, let keys): try changes.drop(rule, on: target, keys)
        }
        return true
    }
}

/// Creates and drops indexes and constraints for a statement, and counts that.
struct SchemaChanges {
    let frame: Frame

    /// - Throws: `.schemaRuleExists` when there is one with the same name or over the same properties.
    func create(
        _ rule: SchemaCommand.Rule, on target: SchemaCommand.Target, _ keys: [String], name: String? = nil,
        ifNotExists: Bool = false
    ) throws(GraphError) {
        switch rule {
        case .index: try createIndex(target, keys, name)
        case .unique: try createUniqueness(target, keys, name)
        case .exists: try createExistence(target, keys, name)
        case .key: guard try createKey(target, keys, name, ifNotExists: ifNotExists) else { return }
        }
        if rule == .index { frame.statistics.indexesAdded += 1 } else { frame.statistics.constraintsAdded += 1 }
    }

    /// Neo4j's code for a rule that another one is in the way of; nil when IF NOT EXISTS accepts that other one. It accepts
    /// only an index in place of an index, and only a constraint in place of a constraint.
    fileprivate func refusal(
        _ rule: SchemaCommand.Rule, on target: SchemaCommand.Target, _ keys: [String], name: String?, ifNotExists: Bool
    ) -> ErrorCode? {
        let kind = rule.storedKind
        let namesake = name.flatMap(frame.transaction.schemaRule(named:))
        let kinds: [SchemaRule.Kind] = kind == .existence ? [.existence] : [.index, .uniqueness]
        let covering = kinds.lazy.compactMap { find($0, target, keys, inForce: true) }.first
        let others = [namesake, covering].compactMap(\.self)
        if ifNotExists, others.contains(where: { $0.kind != (kind == .index ? .existence : .index) }) { return nil }
        if let covering, covering.kind == kind,
            name == nil ? covering.name.hasPrefix(kind.generatedName(target.name, keys)) : namesake?.id == covering.id
        {
            return .schemaRuleExists
        }
        if let namesake { return namesake.kind == .index ? .indexNameExists : .constraintNameExists }
        return covering?.kind == .index ? .indexExists : .constraintExists
    }

    /// Makes the two rules of a key (``Constraint``), as far as they are missing. Returns whether any was.
    private func createKey(
        _ target: SchemaCommand.Target, _ keys: [String], _ name: String?, ifNotExists: Bool
    ) throws(GraphError) -> Bool {
        // One that has failed is in the way of none.
        let hasExistence = find(.existence, target, keys, inForce: true) != nil
        if ifNotExists, find(.uniqueness, target, keys, inForce: true) != nil {
            if hasExistence { return false }
        } else {
            try createUniqueness(target, keys, name)
        }
        guard !hasExistence, let unique = find(.uniqueness, target, keys, inForce: true) else { return true }
        try createExistence(target, keys, SchemaRule.partnerName(of: unique.name))
        return true
    }

    private func createIndex(
        _ target: SchemaCommand.Target, _ keys: [String], _ name: String?
    ) throws(GraphError) {
        switch target {
        case .label(let label): try frame.transaction.createIndex(label: label, keys: keys, name: name)
        case .relationshipType(let type):
            try frame.transaction.createIndex(relationshipType: type, keys: keys, name: name)
        }
    }

    private func createUniqueness(
        _ target: SchemaCommand.Target, _ keys: [String], _ name: String?
    ) throws(GraphError) {
        switch target {
        case .label(let label):
            try frame.transaction.createUniquenessConstraint(label: label, keys: keys, name: name)
        case .relationshipType(let type):
            try frame.transaction.createUniquenessConstraint(relationshipType: type, keys: keys, name: name)
        }
    }

    private func createExistence(
        _ target: SchemaCommand.Target, _ keys: [String], _ name: String?
    ) throws(GraphError) {
        switch target {
        case .label(let label): try frame.transaction.createExistenceConstraint(label: label, keys: keys, name: name)
        case .relationshipType(let type):
            try frame.transaction.createExistenceConstraint(relationshipType: type, keys: keys, name: name)
        }
    }

    /// Drops an index or a constraint; of a key both rules.
    func drop(_ rule: SchemaRule) throws(GraphError) {
        let constraint = Constraint.all(in: frame.transaction).first { $0.rule.id == rule.id }
        for rule in constraint?.rules ?? [rule] { try frame.transaction.dropSchemaRule(rule.id) }
        if rule.kind == .index {
            frame.statistics.indexesRemoved += 1
        } else {
            frame.statistics.constraintsRemoved += 1
        }
    }

    /// The same for the older form of DROP, which describes the rule. Throws `.schemaRuleNotFound`.
    func drop(
        _ rule: SchemaCommand.Rule, on target: SchemaCommand.Target, _ keys: [String]
    ) throws(GraphError) {
        guard let found = find(rule.storedKind, target, keys) else {
            throw GraphError(
                .schemaRuleNotFound,
                "there is no \(rule == .index ? "index" : "constraint") on :\(target.name)(\(keys.joined(separator: ", ")))"
            )
        }
        try drop(found)
        // Of a key without a name an earlier release has named the second rule in another way.
        if rule == .key, let other = find(.existence, target, keys) {
            try frame.transaction.dropSchemaRule(other.id)
        }
    }

    /// The rule of a kind over exactly these properties.
    private func find(
        _ kind: SchemaRule.Kind, _ target: SchemaCommand.Target, _ keys: [String], inForce: Bool = false
    ) -> SchemaRule? {
        let transaction = frame.transaction
        let isNode = if case .label = target { true } else { false }
        guard let token = transaction.token(isNode ? .label : .relationshipType, target.name) else { return nil }
        let numbers = keys.map { transaction.token(.propertyKey, $0) }
        return transaction.schemaRules.first { rule in
            rule.kind == kind && (rule.entity == .node) == isNode && rule.token == token && rule.keys == numbers
                && !(inForce && rule.state == .failed)
        }
    }
}

extension SchemaCommand.Rule {
    fileprivate var storedKind: SchemaRule.Kind {
        switch self {
        case .index: .index
        case .unique, .key: .uniqueness
        case .exists: .existence
        }
    }
}
