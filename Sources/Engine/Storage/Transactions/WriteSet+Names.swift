internal import GraphModel

extension WriteSet {
    /// Throws `.invalidRequest` when a command has a number that is neither in the table nor among the new names.
    func requireKnownNames(in tokens: TokenTable) throws(GraphError) {
        let known = KnownNames(tokens, newCount: newNames.count)
        try commands.forEachBlock { block throws(GraphError) in
            for command in block { try known.require(in: command) }
        } other: { command throws(GraphError) in
            guard case .createSchemaRule(let rule) = command else { return }
            for token in rule.tokens { try known.require(rule.tokenKind, token) }
            for key in rule.keys { try known.require(.propertyKey, key) }
        }
    }
}

private struct KnownNames {
    private let labelCount: Int
    private let typeCount: Int
    private let keyCount: Int
    private let newCount: Int

    init(_ tokens: TokenTable, newCount: Int) {
        labelCount = tokens.count(.label)
        typeCount = tokens.count(.relationshipType)
        keyCount = tokens.count(.propertyKey)
        self.newCount = newCount
    }

    @inline(__always)
    func require(in command: EntityCommand) throws(GraphError) {
        switch command {
        case .createNode(_, let labels, let properties):
            for label in labels { try require(.label, label) }
            for property in properties { try require(.propertyKey, property.key) }
        case .createRelationship(_, let type, _, _, let properties):
            try require(.relationshipType, type)
            for property in properties { try require(.propertyKey, property.key) }
        case .setNodeProperty(_, let property), .setRelationshipProperty(_, let property):
            try require(.propertyKey, property.key)
        case .addLabel(_, let label), .removeLabel(_, let label): try require(.label, label)
        case .deleteNode, .deleteRelationship: break
        }
    }

    @inline(__always)
    func require(_ kind: TokenKind, _ token: TokenID) throws(GraphError) {
        let storedCount =
            switch kind {
            case .label: labelCount
            case .relationshipType: typeCount
            case .propertyKey: keyCount
            }
        let isProvisional = token & Command.provisionalBit != 0
        if token & ~Command.provisionalBit < (isProvisional ? newCount : storedCount) { return }
        throw GraphError(.invalidRequest, "a write set uses token \(token), which nobody introduced")
    }
}
