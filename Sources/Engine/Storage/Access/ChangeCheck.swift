package import GraphModel
package import Security

/// Holds what a transaction has changed against the privileges of a restricted user. It reads the commands of the write set,
/// so it does not matter which operator, procedure or route has made them.
///
/// A node counts with the labels that it has in the snapshot and with those that it has now. So a change cannot get past a
/// denial by way of a label that is added or removed beside it.
package struct ChangeCheck {
    private let transaction: Transaction
    private let rights: Rights
    private var grantsByAction: [Subject: [Grant]] = [:]

    private struct Subject: Hashable {
        let action: Action
        let element: Grant.Element
    }

    /// Throws `.forbidden` for the first change that is not allowed. Does nothing unless the user is restricted.
    ///
    /// - Parameter firstChange: how many changes of the transaction to pass over.
    package static func require(of transaction: Transaction, since firstChange: Int = 0, by access: Access)
        throws(GraphError)
    {
        guard let rights = access.rights, !transaction.isReadOnly, let writes = transaction.writes else { return }
        var check = ChangeCheck(transaction: transaction, rights: rights)
        if let lack = transaction.unfiltered({ check.lack(for: writes, since: firstChange) }) {
            throw access.refusal(lacking: lack)
        }
    }

    /// The first privilege that is missing, in the words of a command.
    private mutating func lack(for writes: Writes, since firstChange: Int) -> String? {
        for name in writes.newNames {
            let action: Action =
                switch name.kind {
                case .label: .createLabel
                case .relationshipType: .createType
                case .propertyKey: .createPropertyName
                }
            if let lack = lack(of: action) { return lack }
        }
        if rights.writesAll, writes.schema == nil { return nil }
        for command in writes.commands.decoded(firstChange..<writes.commands.count) {
            if let lack = lack(for: command) { return lack }
        }
        return nil
    }

    private mutating func lack(for command: Command) -> String? {
        switch command {
        case .createNode(let id, let first, let properties):
            let added = (labels(of: id) ?? []).filter { !first.contains($0) }
            return lack(ofCreating: .node, first + added, properties) ?? lack(ofEachLabel: .create, first)
        case .createRelationship(_, let type, _, _, let properties):
            return lack(ofCreating: .relationship, [type], properties)
        case .deleteNode(let id):
            return labels(of: id).flatMap { lack(of: .delete, .node, $0) ?? lack(ofEachLabel: .delete, $0) }
        case .deleteRelationship(let id): return type(of: id).flatMap { lack(of: .delete, .relationship, [$0]) }
        case .setNodeProperty(let id, let key, _):
            return labels(of: id).flatMap { lack(of: .setProperty, .node, $0, key) }
        case .setRelationshipProperty(let id, let key, _):
            return type(of: id).flatMap { lack(of: .setProperty, .relationship, [$0], key) }
        case .addLabel(let id, let label):
            // `CREATE (:$(name))` adds the label in a step of its own.
            let isNew = !transaction.view.nodeExists(id, at: transaction.at)
            if isNew, lack(of: .create, .node, [label]) == nil { return nil }
            return lack(of: .setLabel, .node, [label])
        case .removeLabel(_, let label): return lack(of: .removeLabel, .node, [label])
        case .createSchemaRule(let rule): return lack(of: rule.kind == .index ? .createIndex : .createConstraint)
        case .dropSchemaRule(let id):
            return transaction.view.schema.schema.rule(id).flatMap {
                lack(of: $0.kind == .index ? .dropIndex : .dropConstraint)
            }
        case .createManualIndex(let index): return lack(ofFilling: index)
        case .addToManualIndex(let id, _, _, _), .removeFromManualIndex(let id, _, _, _):
            return lack(ofFilling: transaction.currentSchema.manualIndex(id))
        case .dropManualIndex, .setAutoIndexing, .setMigration: return lack(ofFilling: nil)
        // Only commands make these, and what a command needs is known before it runs.
        case .setAccount, .dropAccount, .setRole, .dropRole, .setCaptureMode, .setDatabase, .forgetDatabase,
            .setStoreRole:
            return nil
        case .createToken, .setSchemaRuleState, .noteRequest, .compareGraphs, .noteChanges: return nil
        }
    }

    private func lack(of action: Action) -> String? { rights.allows(action) ? nil : action.words }

    private mutating func lack(ofEachLabel action: Action, _ labels: [TokenID]) -> String? {
        for label in labels where rights.needsEveryLabel {
            if let lack = lack(of: action, .node, [label]) { return lack }
        }
        return nil
    }

    /// An automatic index follows changes that are checked themselves.
    private func lack(ofFilling index: ManualIndex?) -> String? {
        let isAutomatic = index.map { codeUnitsEqual($0.name, $0.entity.autoIndexName) } ?? false
        return rights.writesAll || isAutomatic && rights.allowsSome(.setProperty) ? nil : "WRITE on the whole graph"
    }

    private mutating func lack(ofCreating element: Grant.Element, _ tokens: [TokenID], _ properties: [Property])
        -> String?
    {
        if let lack = lack(of: .create, element, tokens) { return lack }
        for property in properties {
            if let lack = lack(of: .setProperty, element, tokens, property.key) { return lack }
        }
        return nil
    }

    /// - Parameter tokens: labels, or a type.
    private mutating func lack(of action: Action, _ element: Grant.Element, _ tokens: [TokenID], _ key: TokenID? = nil)
        -> String?
    {
        let subject = Subject(action: action, element: element)
        let grants = grantsByAction[subject] ?? rights.grants(for: action, on: element)
        grantsByAction[subject] = grants
        let kind: TokenKind = element == .node ? .label : .relationshipType
        func isNamed(_ name: String?, _ kind: TokenKind, among tokens: some Sequence<TokenID>) -> Bool {
            name.map { name in tokens.contains { codeUnitsEqual(transaction.name(kind, $0), name) } } ?? true
        }
        func fits(_ grant: Grant) -> Bool {
            isNamed(grant.name, kind, among: tokens)
                && (key.map { isNamed(grant.key, .propertyKey, among: CollectionOfOne($0)) } ?? true)
        }
        if grants.contains(where: fits), !grants.contains(where: { $0.isDenial && fits($0) }) { return nil }
        let keyText = key.map { " {\(transaction.name(.propertyKey, $0))}" } ?? ""
        let names = tokens.map { ":" + transaction.name(kind, $0) }.joined()
        return action.words + keyText + (element == .node ? " for (\(names))" : " for [\(names)]")
    }

    /// nil for a node that the transaction has both created and deleted.
    private func labels(of id: UInt64) -> [TokenID]? {
        let now = transaction.untracked { transaction.labels(of: NodeID(id)) }
        guard transaction.view.nodeExists(id, at: transaction.at) else {
            return transaction.hasDeleted(NodeID(id)) ? nil : now
        }
        let before = transaction.view.labels(ofNode: id, at: transaction.at)
        return before + now.filter { !before.contains($0) }
    }

    /// The same for a relationship.
    private func type(of id: UInt64) -> TokenID? {
        let stored = transaction.view.relationship(id, at: transaction.at)
        return (stored ?? transaction.untracked { transaction.relationship(RelationshipID(id)) })?.type
    }
}
