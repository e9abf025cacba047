internal import ProcedureAPI
internal import Cypher
internal import GraphModel
internal import Storage

/// CREATE and DROP of an index or constraint.
struct SchemaChangePlan: OperatorPlan {
    let command: SchemaCommand
    let options: Evaluator?

    func make(_ frame: Frame, next: Operator) -> Operator { SchemaChangeOperator(frame, next: next, command, options) }
}

private final class SchemaChangeOperator: Operator {
    private let command: SchemaCommand
    private let options: Evaluator?

    init(_ frame: Frame, next: Operator, _ command: SchemaCommand, _ options: Evaluator?) {
        self.options = options
        self.command = command
        super.init(frame, next: next)
    }

    private func resolve(_ name: String) throws(GraphError) -> String {
        guard command.nameParameter != nil else { return name }
        guard case .string(let text) = frame.parameters[0] else {
            throw GraphError(
                .typeError, "$\(name) must be a string, not a value of type \(frame.parameters[0].kindName)")
        }
        return text.text
    }

    private func variant() throws(GraphError) -> SchemaVariant {
        guard let given = try options?(frame, 0) else { return command.variant }
        guard case .map(let map) = given,
            map.entries.allSatisfy({ ["indexconfig", "indexprovider"].contains($0.key.lowercased()) }),
            case .map(let config) = map.entries.first(where: { $0.key.lowercased() == "indexconfig" })?.value
                ?? .noOptions
        else {
            throw GraphError(.argumentError, "OPTIONS has the form {indexConfig: {…}}, not \(given.notation)")
        }
        return try SchemaVariant(indexType: command.variant.indexType, config: config.entries)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        frame.batch = batch
        let changes = SchemaChanges(frame: frame, variant: try variant(), otherTargets: command.otherTargets)
        switch command.action {
        // A LOOKUP index: labels and types are always indexed.
        case .create(_, _, _, keys: [], _): break
        case .create(let name, let rule, let target, let keys, let ifNotExists):
            let name = try name.map(resolve)
            do throws(GraphError) {
                try changes.create(rule, on: target, keys, name: name, ifNotExists: ifNotExists)
            } catch  where error.code == .schemaRuleExists {
                if let conflict = changes.conflict(rule, on: target, keys, name: name, ifNotExists: ifNotExists) {
                    let code = command.hasLegacySyntax ? error.code : conflict.code
                    throw GraphError(code, conflict.opening + error.message)
                }
            }
            if !frame.statistics.containsUpdates { frame.statistics.reasonForNoChange = .ruleExists }
            if ifNotExists, rule != .index { try changes.awaitConstraintOfAnother(rule, on: target, keys) }
        case .drop(let name, let ifExists, let isConstraint):
            let name = try resolve(name)
            guard let rule = frame.transaction.schemaRule(named: name), (rule.kind == .index) != isConstraint else {
                if !isConstraint, LookupIndex.listed(in: frame).contains(where: { $0.name == name }) {
                    frame.warn("The index `\(name)` stays: labels and types are always indexed.")
                    return true
                }
                if ifExists {
                    frame.statistics.reasonForNoChange = .ruleDoesNotExist
                    return true
                }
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
private struct SchemaChanges {
    let frame: Frame
    let variant: SchemaVariant
    let otherTargets: [String]

    /// - Throws: `.schemaRuleExists` when there is one with the same name or over the same properties.
    func create(
        _ rule: SchemaCommand.Rule, on target: SchemaCommand.Target, _ keys: [String], name: String? = nil,
        ifNotExists: Bool = false
    ) throws(GraphError) {
        switch rule {
        case .index, .unique, .exists: try add(rule.storedKind, target, keys, name)
        case .key: guard try createKey(target, keys, name, ifNotExists: ifNotExists) else { return }
        }
        if rule == .index { frame.statistics.indexesAdded += 1 } else { frame.statistics.constraintsAdded += 1 }
    }

    /// How another rule is in the way of a new one; nil when IF NOT EXISTS accepts that other one. It accepts
    /// only an index in place of an index, and only a constraint in place of a constraint.
    fileprivate func conflict(
        _ rule: SchemaCommand.Rule, on target: SchemaCommand.Target, _ keys: [String], name: String?, ifNotExists: Bool
    ) -> SchemaConflict? {
        let kind = rule.storedKind
        let namesake = name.flatMap(frame.transaction.schemaRule(named:))
        let kinds: [SchemaRule.Kind] = kind == .existence ? [.existence] : [.index, .uniqueness]
        let covering = kinds.lazy.compactMap { find($0, target, keys, inForce: true) }.first
        if let covering, kind != .index, covering.variant != variant { return .constraintOnProperties }
        let others = [namesake, covering].compactMap(\.self)
        if ifNotExists, others.contains(where: { $0.kind != (kind == .index ? .existence : .index) }) { return nil }
        if let covering, covering.kind == kind,
            name == nil
                ? covering.name.hasPrefix(kind.generatedName(target.name, keys, variant)) : namesake?.id == covering.id
        {
            return kind == .index ? .equivalentIndex(covering.name) : .equivalentConstraint(covering.name)
        }
        if let namesake {
            return namesake.kind == .index ? .indexNamed(namesake.name) : .constraintNamed(namesake.name)
        }
        return covering?.kind == .index ? .indexOnProperties : .constraintOnProperties
    }

    /// IF NOT EXISTS may have found a constraint that another client has just created. This client counts on it too, so it
    /// waits for the same outcome. A transaction with changes does not: the other client may need its locks.
    fileprivate func awaitConstraintOfAnother(
        _ rule: SchemaCommand.Rule, on target: SchemaCommand.Target, _ keys: [String]
    ) throws(GraphError) {
        guard !frame.transaction.hasWrites, let surroundings = frame.control.surroundings else { return }
        let kinds: [SchemaRule.Kind] = rule == .key ? [.uniqueness, .existence] : [rule.storedKind]
        let pending = kinds.compactMap { find($0, target, keys, inForce: true) }.filter { $0.state != .online }
        for awaited in pending {
            try surroundings.wait(frame.control) { latest throws(GraphError) in
                let current = latest.schemaRules.first { $0.id == awaited.id }
                if let current, current.state != .failed { return current.state == .online }
                let reason = current?.failure ?? "another client began it, and it has failed or was dropped: try again"
                throw GraphError(
                    .constraintCreationFailed, "Unable to create constraint \"\(awaited.name)\": \(reason)")
            }
        }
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
            try add(.uniqueness, target, keys, name)
        }
        guard !hasExistence, let unique = find(.uniqueness, target, keys, inForce: true) else { return true }
        try add(.existence, target, keys, SchemaRule.partnerName(of: unique.name))
        return true
    }

    private func add(_ kind: SchemaRule.Kind, _ target: SchemaCommand.Target, _ keys: [String], _ name: String?)
        throws(GraphError)
    {
        let created = try frame.transaction.create(
            kind, target == .label(target.name) ? .node : .relationship, target.name, keys, name, variant: variant,
            otherTokenNames: otherTargets)
        guard created.variant.fullTextOptions?.analyzerVersion == .one else { return }
        frame.warn(
            "index `\(created.name)` gets an analyzer of version 1, which finds other things than Lucene's: not every member is known to agree to version 6 of the protocol. Set ha.protocol_version=6 on all members, then drop the index and create it again"
        )
    }

    /// Drops an index or a constraint; of a key both rules.
    func drop(_ rule: SchemaRule) throws(GraphError) {
        let constraint = Constraint.allWithFailed(in: frame.transaction).first { $0.rule.id == rule.id }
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
        let tokens = ([target.name] + otherTargets).map { transaction.token(isNode ? .label : .relationshipType, $0) }
        let numbers = keys.map { transaction.token(.propertyKey, $0) }
        return transaction.schemaRules.first { rule in
            rule.kind == kind && (rule.entity == .node) == isNode && rule.token == tokens[0] && rule.tokens == tokens
                && rule.keys == numbers
                && rule.variant.excludes(variant) && !(inForce && rule.state == .failed)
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
