public import GraphModel

/// The state of an index or constraint on this member, for people.
public struct SchemaRuleStatus: Sendable, Equatable {
    public let rule: SchemaRule
    /// The name of the label or relationship type.
    public let tokenName: String
    public let keyNames: [String]
    /// The state of the rule. But an index that this member has not populated yet is `.populating` here.
    public let state: SchemaRule.State
    /// The part that is populated, 0 to 1. It is 1 when the index is complete.
    public let progress: Double
}

extension Store {
    /// All indexes and constraints with their state on this member, sorted by id.
    public func schemaStatus() -> [SchemaRuleStatus] {
        let state = state
        let schema = state.view.schema
        return schema.schema.rules.map { rule in
            let isComplete = schema.index(rule.id)?.isComplete ?? schema.search[rule.id].map { $0.run != nil } ?? true
            return SchemaRuleStatus(
                rule: rule, tokenName: state.tokens.name(rule.tokenKind, rule.token) ?? "",
                keyNames: rule.keys.map { state.tokens.name(.propertyKey, $0) ?? "" },
                state: isComplete ? rule.state : .populating, progress: isComplete ? 1 : populations[rule.id])
        }
    }

    /// Whether a constraint waits for its next step. Only the master, or a single database, can take it.
    public var isSchemaStepDue: Bool {
        if damage.error != nil { return false }
        let schema = state.view.schema
        return schema.hasPendingRules && schema.schema.rules.contains { nextState($0, schema) != nil }
    }

    private func nextState(_ rule: SchemaRule, _ schema: SchemaView) -> SchemaRule.State? {
        switch (rule.kind, rule.state) {
        case (.index, _), (_, .online), (_, .failed): nil
        case (_, .populating): schema.index(rule.id)?.isComplete ?? false ? .validating : nil
        case (.uniqueness, .validating): schema.index(rule.id)?.isComplete ?? false ? .online : nil
        case (.existence, .validating): .online
        }
    }

    /// Returns the write set that moves a constraint one step on; nil when no constraint waits. The master, or a single
    /// database, commits it.
    ///
    /// 1. Once the index is populated, new violations are refused from then on.
    /// 2. When that is committed, existing entities are checked on a later snapshot. The constraint comes into force,
    ///    or fails with a message that names the entities. This step costs O(index) or O(entities).
    ///
    /// When the commit ends with a conflict, the schema has changed meanwhile: call this again.
    public func nextSchemaStep() -> [UInt8]? {
        if damage.error != nil { return nil }
        let read = beginRead()
        let schema = read.view.schema
        for rule in schema.schema.rules {
            guard var next = nextState(rule, schema) else { continue }
            var failure = ""
            if rule.state == .validating, let problem = read.firstViolation(of: rule) {
                next = .failed
                failure = problem.message
            }
            // Damaged files read as empty. If the check came upon one, its result means nothing.
            if damage.error != nil { return nil }
            var commands = CommandBuffer()
            commands.append(.setSchemaRuleState(rule.id, next, failure))
            return WriteSet(base: read.state.position, idEpoch: .zero, newNames: []).encode(commands)
        }
        return nil
    }
}

extension Transaction {
    /// Checks all entities that a constraint is about. Returns the first violation.
    func firstViolation(of rule: SchemaRule) -> GraphError? {
        switch rule.kind {
        case .index: return nil
        case .uniqueness:
            guard let index = view.schema.index(rule.id), index.isComplete else { return nil }
            var merge = merge(index, .all, .ascending)
            var last = merge.next()
            while let before = last, let entry = merge.next() {
                if IndexKey.areEqual(before.key, entry.key) { return violation(rule, entry.id, before.id) }
                last = entry
            }
            return nil
        case .existence:
            var cursor: UInt64 = 0
            var ids: ContiguousArray<UInt64> = []
            var more = true
            while more {
                ids.removeAll(keepingCapacity: true)
                more = scan(rule, &cursor, limit: 4096, into: &ids)
                for id in ids {
                    guard let content = content(rule.entity, id) else { continue }
                    if let problem = missing([rule], rule.entity, id, content) { return problem }
                }
            }
            return nil
        }
    }
}

extension LocalCommitter {
    /// Populates all indexes and takes all constraints to their last state, on the calling thread. Afterwards each
    /// constraint is online or has failed; see ``Store/schemaStatus()``.
    public func finishSchemaWork() throws(GraphError) {
        while true {
            try store.populateIndexes()
            guard let step = store.nextSchemaStep() else { return }
            do throws(GraphError) { try commitAndWait(writeSet: step) } catch {
                guard error.code == .conflict else { throw error }
            }
        }
    }
}
