package import GraphModel

extension Transaction {
    /// Throws `.constraintViolation` when an entity that this transaction has changed lacks a property that it must
    /// have.
    func checkExistence() throws(GraphError) {
        guard !view.schema.existenceRules.isEmpty else { return }
        let rules = changedTokens(since: 0).flatMap { view.schema.existenceRules[$0] ?? [] }.sorted { $0.id < $1.id }
        guard !rules.isEmpty, let writes else { return }
        // In the order of ids, so that the same transaction always gives the same message.
        for (entity, ids) in [
            (SchemaRule.EntityKind.node, writes.nodes.ids), (.relationship, writes.relationships.ids),
        ] {
            for id in ids {
                if let content = content(entity, id), let problem = missing(rules, entity, id, content) {
                    throw problem
                }
            }
        }
    }

    /// The error for the first of these existence constraints that an entity violates; nil when it violates none.
    func missing(
        _ rules: [SchemaRule], _ entity: SchemaRule.EntityKind, _ id: UInt64, _ content: IndexedContent
    ) -> GraphError? {
        for rule in rules where rule.entity == entity && content.tokens.contains(rule.token) {
            if let type = rule.variant.propertyType {
                guard let value = content.properties.value(rule.keys[0]), !type.contains(value) else { continue }
                return GraphError(
                    .constraintViolation,
                    "\(describe(rule, id)) requires property `\(name(.propertyKey, rule.keys[0]))` to be of type \(type), but it is \(value.shortText) (constraint \"\(rule.name)\")"
                )
            }
            for key in rule.keys where content.properties.value(key) == nil {
                return GraphError(
                    .constraintViolation,
                    "\(describe(rule, id)) must have property `\(name(.propertyKey, key))` (constraint \"\(rule.name)\")"
                )
            }
        }
        return nil
    }

    /// Throws `.constraintViolation` when an entity has got a duplicate key since ``changeCount`` was `first`. This is
    /// an early check: the commit makes the complete one.
    package func checkUniqueness(since first: Int) throws(GraphError) {
        if filter != nil { return try unfiltered { () throws(GraphError) in try checkUniqueness(since: first) } }
        // A large transaction of the source comes in several statements, and is consistent only as a whole.
        if MigrationFence.isStep(self) { return }
        // Most transactions write in one statement. Its locks and its commit then use the result of this check.
        if first == 0, hasWrites, !view.schema.hasUnpopulatedConstraint {
            return checkedClaims = (changeCount, try untracked(uniquenessClaims))
        }
        var holders: ContiguousArray<UInt64> = []
        var violation: GraphError?
        forEachUniqueKey(since: first) { index, id, key in
            guard violation == nil else { return }
            holders.removeAll(keepingCapacity: true)
            seek(index, key, into: &holders)
            if let other = holders.first(where: { $0 != id }) { violation = self.violation(index.rule, id, other) }
        }
        if let violation { throw violation }
    }

    /// Calls `body` with each key of a uniqueness constraint that an entity may have got since ``changeCount`` was `first`.
    func forEachUniqueKey(since first: Int, _ body: (IndexView, UInt64, UnsafeRawBufferPointer) -> Void) {
        guard changeCount > first else { return }
        var key: [UInt8] = []
        untracked {
            for index in uniqueIndexes(changedSince: first) {
                forEachChange(since: first, index.entity, index.token, index.keys) { id in
                    key.removeAll(keepingCapacity: true)
                    appendKey(of: id, in: index, to: &key)
                    if !key.isEmpty { key.withUnsafeBytes { body(index, id, $0) } }
                }
            }
        }
    }

    /// The keys that this transaction adds to the indexes of uniqueness constraints. Throws `.constraintViolation` when
    /// another entity has one of them, in the snapshot or through this transaction.
    func uniquenessClaims() throws(GraphError) -> [WriteSet.Claim] {
        if let checkedClaims, checkedClaims.changeCount == changeCount { return checkedClaims.claims }
        var claims: [WriteSet.Claim] = []
        for index in uniqueIndexes(changedSince: 0) {
            let keys = NewUniqueKeys(of: self, in: index)
            if keys.mayHaveDuplicate, let violation = firstDuplicate(in: index) { throw violation }
            let before = claims.count
            claims += keys.claims
            if claims.count > before && !index.isComplete {
                var error = GraphError(
                    .unavailable,
                    "constraint \"\(index.rule.name)\" cannot be checked yet: its index is still being populated on this member; try again later"
                )
                error.awaitedIndex = index.id.rawValue
                throw error
            }
        }
        // A damaged file reads as empty, and could hide a duplicate.
        try requireIntact()
        return claims
    }

    /// The error for the lowest key that this transaction has given to an entity while another one has it.
    private func firstDuplicate(in index: IndexView) -> GraphError? {
        var holders: ContiguousArray<UInt64> = []
        var violation: GraphError?
        ownLayer(of: index)?.forEach { node in
            guard violation == nil, node.isPresent(at: .max) == true else { return }
            holders.removeAll(keepingCapacity: true)
            seek(index, node.key, into: &holders)
            if let other = holders.first(where: { $0 != node.id }) {
                violation = self.violation(index.rule, node.id, other)
            }
        }
        return violation
    }

    /// The indexes of uniqueness constraints that may have got an entry since ``changeCount`` was `first`, sorted by id.
    private func uniqueIndexes(changedSince first: Int) -> [IndexView] {
        guard view.schema.hasUniqueness else { return [] }
        var indexes: [IndexView] = []
        for token in changedTokens(since: first) {
            for index in view.schema.indexes(token.entity, token.token) where index.enforcesUniqueness {
                if writes?.mayChange(index) == true { indexes.append(index) }
            }
        }
        if indexes.count > 1 { indexes.sort { $0.id < $1.id } }
        return indexes
    }

    /// The present labels and types of the entities that have changed since then, each once. From the start there may be more.
    private func changedTokens(since first: Int) -> [SchemaToken] {
        var tokens = IDMap<SchemaToken>()
        func add(_ token: SchemaToken) { tokens.set(token.rawValue, token) }
        if first == 0 {
            writes?.forEachToken(add)
            return tokens.entries.map(\.element)
        }
        var lastLabels: UnsafeMutableRawPointer?
        writes?.forEachEntityCommand(since: first) { command in
            let change = IndexedChange(command)
            if change.isDeletion { return }
            if change.entity == .relationship {
                if let type = writes?.relationships[change.id]?.record.type { add(SchemaToken(.relationship, type)) }
            } else if let version = writes?.nodes[change.id]?.version, version.labelSet?.toOpaque() != lastLabels {
                for label in version.labels { add(SchemaToken(.node, label)) }
                lastLabels = version.labelSet?.toOpaque()
            }
        }
        return tokens.entries.map(\.element)
    }

    /// Programs look for the words `already exists with label`, which Neo4j has in this message.
    func violation(_ rule: SchemaRule, _ id: UInt64, _ other: UInt64) -> GraphError {
        let content = content(rule.entity, id)
        let values = rule.keys.map { key in
            "`\(name(.propertyKey, key))` = \(content?.properties.value(key)?.shortText ?? "null")"
        }
        let isNode = rule.entity == .node
        return GraphError(
            .constraintViolation,
            "\(isNode ? "Node" : "Relationship")(\(other)) already exists with \(isNode ? "label" : "type") `\(name(rule.tokenKind, rule.token))` and \(values.count == 1 ? "property" : "properties") \(values.joined(separator: ", ")): \(isNode ? "node" : "relationship") \(id) cannot have the same (constraint \"\(rule.name)\")"
        ).with(.duplicateKey)
    }

    private func describe(_ rule: SchemaRule, _ id: UInt64) -> String {
        let name = name(rule.tokenKind, rule.token)
        return rule.entity == .node ? "Node \(id) with label `\(name)`" : "Relationship \(id) of type `\(name)`"
    }

    /// The parts of an entity that indexes depend on, as this transaction sees them; nil when the entity does not
    /// exist.
    func content(_ entity: SchemaRule.EntityKind, _ id: UInt64) -> IndexedContent? {
        switch entity {
        case .node:
            if let draft = writes?.nodes[id] {
                return draft.exists
                    ? IndexedContent(tokens: draft.version.labels, properties: properties(of: draft, id)) : nil
            }
        case .relationship:
            if let draft = writes?.relationships[id] {
                return draft.exists
                    ? IndexedContent(tokens: [draft.record.type], properties: properties(of: draft)) : nil
            }
        }
        return view.indexedContent(entity, id, at: at)
    }
}

extension Value {
    /// The value in messages. Long strings are cut.
    var shortText: String {
        switch self {
        case .boolean(let flag): return "\(flag)"
        case .integer(let number): return "\(number)"
        case .float(let number): return "\(number)"
        case .string(let string):
            let text = string.text
            return text.unicodeScalars.count <= 64 ? "'\(text)'" : "'\(String(text.unicodeScalars.prefix(64)))…'"
        case .bytes(let bytes): return "\(bytes.bytes.count) bytes"
        case .temporal(let temporal): return temporal.description
        case .point(let point): return point.description
        case .list(let list): return "a list of \(list.elements.count)"
        case .null, .map, .node, .relationship, .path: return "a \(kindName)"
        }
    }
}
