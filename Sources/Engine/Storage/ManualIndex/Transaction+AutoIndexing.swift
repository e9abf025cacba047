public import GraphModel

// Automatic indexes are named indexes that the database itself updates whenever a transaction changes a property.
extension Transaction {
    /// The settings of the automatic index for nodes or for relationships.
    public func autoIndexing(_ kind: SchemaRule.EntityKind) -> AutoIndexing { currentSchema.autoIndexing(kind) }

    /// Switches automatic indexing on or off. Existing properties are neither added to the index nor removed by this.
    public func setAutoIndexing(_ kind: SchemaRule.EntityKind, isEnabled: Bool) throws(GraphError) {
        var settings = autoIndexing(kind)
        settings.isEnabled = isEnabled
        try set(settings, kind)
    }

    /// Adds a property to the automatic index. From now on its changes are indexed, as long as automatic indexing is
    /// on.
    ///
    /// - Throws: `.argumentError` for an empty key, or when the names of all indexed properties would take more than
    ///   65,536 bytes.
    public func startAutoIndexing(_ key: String, of kind: SchemaRule.EntityKind) throws(GraphError) {
        if key.isEmpty { throw GraphError(.argumentError, "a property key cannot be empty") }
        var settings = autoIndexing(kind)
        if !settings.follows(key) {
            let byteCount = settings.keys.reduce(key.utf8.count) { $0 + $1.utf8.count }
            guard byteCount <= AutoIndexing.keysByteCountMaximum else {
                throw GraphError(
                    .argumentError,
                    "automatic indexing would follow \(settings.keys.count + 1) \(kind.word) properties whose names have \(byteCount) bytes, at most \(AutoIndexing.keysByteCountMaximum) are allowed: take some out first"
                )
            }
            settings.keys.append(key)
        }
        try set(settings, kind)
    }

    /// Removes a property from the automatic index. Existing entries disappear when their entity is next changed.
    public func stopAutoIndexing(_ key: String, of kind: SchemaRule.EntityKind) throws(GraphError) {
        var settings = autoIndexing(kind)
        settings.keys.removeAll { codeUnitsEqual($0, key) }
        try set(settings, kind)
    }

    private func set(_ settings: AutoIndexing, _ kind: SchemaRule.EntityKind) throws(GraphError) {
        try requireWritable()
        if settings == autoIndexing(kind) { return }
        var schema = currentSchema
        let command = Command.setAutoIndexing(kind, settings)
        try schema.apply(command)
        writes?.schema = schema
        try record(command)
    }

    /// Whether automatic indexing is on for any property.
    @inline(__always)
    var followsProperties: Bool { writes?.schema?.hasAutoIndexing ?? view.schema.hasAutoIndexing }

    /// Updates the automatic index after one property of an entity has changed.
    func follow(
        _ kind: SchemaRule.EntityKind, _ id: UInt64, _ token: TokenID, from old: Value?, to new: Value?
    ) throws(GraphError) {
        let settings = currentSchema.autoIndexing(kind)
        guard settings.isEnabled else { return }
        let key = name(.propertyKey, token)
        if let index = manualIndex(kind, named: kind.autoIndexName) {
            // Removes entries for properties that are no longer indexed.
            for (other, value) in reader(index).values(of: id) where !settings.follows(other) {
                try remove(id, from: index, other, value)
            }
            for value in old.map(IndexedValue.values) ?? [] { try remove(id, from: index, key, value) }
        }
        guard let new, settings.follows(key) else { return }
        let index = try createManualIndex(kind, named: kind.autoIndexName)
        for value in IndexedValue.values(of: new) { try add(id, to: index, key, value) }
    }

    /// Adds an entity that is older than the settings to the automatic index.
    package func addToAutoIndex(_ entity: EntityID) throws(GraphError) {
        try requireWritable()
        let properties =
            switch entity {
            case .node(let id): properties(ofNode: id)
            case .relationship(let id): properties(ofRelationship: id)
            }
        try follow(entity.kind, entity.number, properties.map(Property.init))
    }

    /// Adds a new entity to the automatic index.
    func follow(_ kind: SchemaRule.EntityKind, _ id: UInt64, _ properties: [Property]) throws(GraphError) {
        let settings = currentSchema.autoIndexing(kind)
        guard settings.isEnabled else { return }
        for property in properties {
            let key = name(.propertyKey, property.key)
            guard settings.follows(key) else { continue }
            let index = try createManualIndex(kind, named: kind.autoIndexName)
            for value in IndexedValue.values(of: property.value) { try add(id, to: index, key, value) }
        }
    }
}
