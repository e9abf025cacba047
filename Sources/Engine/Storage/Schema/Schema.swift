internal import FileSystem
internal import GraphModel
internal import Security

extension Command {
    var changesSchema: Bool {
        switch self {
        case .createSchemaRule, .dropSchemaRule, .setSchemaRuleState, .createManualIndex, .dropManualIndex,
            .setAutoIndexing, .setAccount, .dropAccount, .setCaptureMode, .setDatabase, .forgetDatabase, .setStoreRole,
            .setRole, .dropRole, .setMigration:
            true
        case .createToken, .createNode, .deleteNode, .createRelationship, .deleteRelationship, .setNodeProperty,
            .setRelationshipProperty, .addLabel, .removeLabel, .addToManualIndex, .removeFromManualIndex, .noteRequest,
            .compareGraphs, .noteChanges:
            false
        }
    }

    /// Whether this command makes the database refuse violations of a constraint from now on.
    var bringsConstraintIntoForce: Bool {
        switch self {
        case .createSchemaRule(let rule): rule.isEnforced
        case .setSchemaRuleState(_, let state, _): state == .validating
        default: false
        }
    }
}

/// All indexes and constraints of a store as of one transaction, named indexes included, and its users. It is the same
/// on every member.
struct Schema: Sendable, Equatable {
    /// Sorted by id.
    private(set) var rules: [SchemaRule] = []
    private(set) var nextID: UInt32 = 1
    /// Sorted by id.
    private(set) var manualIndexes: [ManualIndex] = []
    private var nodeAutoIndexing = AutoIndexing()
    private var relationshipAutoIndexing = AutoIndexing()
    var accounts = Accounts()
    var capture = ChangeCapture()
    var catalog: Catalog = Catalog()
    /// The last one, also when it has ended.
    var migration: Migration?

    init() {}

    /// See `ReferenceNode.swift`.
    static var reservingReferenceNode: Schema {
        var schema = Schema()
        let index = try? ManualIndex(
            id: .referenceNodeReservation, name: "martlet.reference_node", entity: .node, configuration: [:])
        schema.manualIndexes = index.map { [$0] } ?? []
        return schema
    }

    func manualIndex(_ id: SchemaRuleID) -> ManualIndex? { manualIndexes.first { $0.id == id } }
    func manualIndex(_ entity: SchemaRule.EntityKind, named name: String) -> ManualIndex? {
        manualIndexes.first { $0.entity == entity && codeUnitsEqual($0.name, name) }
    }
    func autoIndexing(_ entity: SchemaRule.EntityKind) -> AutoIndexing {
        entity == .node ? nodeAutoIndexing : relationshipAutoIndexing
    }
    /// Whether any automatic index is on.
    var hasAutoIndexing: Bool { nodeAutoIndexing.isEnabled || relationshipAutoIndexing.isEnabled }

    func rule(_ id: SchemaRuleID) -> SchemaRule? { rules.place(of: id, by: \.id).map { rules[$0] } }
    func rule(named name: String) -> SchemaRule? { rules.first { codeUnitsEqual($0.name, name) } }
    /// The existing rule that prevents a new one, because it is about the same properties. Rules that have failed do
    /// not count.
    func rule(covering new: SchemaRule) -> SchemaRule? { rules.first { $0.covers(new) && $0.state != .failed } }

    var hasVariants: Bool { rules.contains { $0.variant != .plain } }
    var hasAnalyzerVersions: Bool { rules.contains { $0.variant.storedAnalyzerVersion != nil } }

    var hasConstraints: Bool { rules.contains { $0.kind != .index } }

    /// Carries out a command that changes the schema; ignores all others. Throws `.invalidRequest`, without changing
    /// anything, when the command does not fit this schema.
    mutating func apply(_ command: Command) throws(GraphError) {
        switch command {
        case .createSchemaRule(let rule):
            guard rule.id.rawValue >= nextID, rule.id.rawValue < .max else {
                throw GraphError(.invalidRequest, "\(rule.id) cannot be created: the next is \(nextID)")
            }
            guard Set(rule.keys).count == rule.keys.count else {
                throw GraphError(.invalidRequest, "\(rule.id) names a property key twice")
            }
            if let other = self.rule(named: rule.name) ?? self.rule(covering: rule) {
                throw GraphError(
                    .invalidRequest, "\(rule.id) \"\(rule.name)\" is in the way of \(other.id) \"\(other.name)\"")
            }
            rules.append(rule)
            nextID = rule.id.rawValue + 1
        case .dropSchemaRule(let id):
            guard rule(id) != nil else {
                throw GraphError(.invalidRequest, "\(id) cannot be dropped: it does not exist")
            }
            rules.removeAll { $0.id == id }
        case .setSchemaRuleState(let id, let state, let failure):
            guard let index = rules.firstIndex(where: { $0.id == id }) else {
                throw GraphError(.invalidRequest, "\(id) cannot become \(state): it does not exist")
            }
            guard rules[index].kind != .index, rules[index].state.rawValue < state.rawValue else {
                throw GraphError(.invalidRequest, "\(id) cannot become \(state): it is \(rules[index].state)")
            }
            rules[index].state = state
            rules[index].failure = failure
        case .createManualIndex(let index):
            guard index.id.rawValue >= nextID, index.id.rawValue < .max else {
                throw GraphError(.invalidRequest, "index \(index.id.rawValue) cannot be created: the next is \(nextID)")
            }
            if manualIndex(index.entity, named: index.name) != nil {
                throw GraphError(.invalidRequest, "there is an index `\(index.name)` already")
            }
            manualIndexes.append(index)
            nextID = index.id.rawValue + 1
        case .dropManualIndex(let id):
            guard manualIndex(id) != nil else {
                throw GraphError(.invalidRequest, "index \(id.rawValue) cannot be dropped: it does not exist")
            }
            manualIndexes.removeAll { $0.id == id }
        case .setAutoIndexing(let entity, let settings):
            if entity == .node { nodeAutoIndexing = settings } else { relationshipAutoIndexing = settings }
        case .setAccount(let account): accounts.set(account)
        case .dropAccount(let name):
            guard accounts[name] != nil else {
                throw GraphError(.invalidRequest, "user '\(name)' cannot be dropped: there is none")
            }
            accounts.remove(name)
        case .setRole(let name, let grants): accounts.roles.set(name, grants)
        case .dropRole(let name): accounts.roles.set(name, nil)
        case .setCaptureMode(let mode): capture.mode = mode
        case .setMigration(let next): migration = next
        case .setDatabase(let entry): try catalog.set(entry)
        case .forgetDatabase(let id): catalog.forget(id)
        case .setStoreRole(let role):
            catalog.setRole(role)
            if role == .handedOver { accounts = Accounts() }
        case .createToken, .createNode, .deleteNode, .createRelationship, .deleteRelationship, .setNodeProperty,
            .setRelationshipProperty, .addLabel, .removeLabel, .addToManualIndex, .removeFromManualIndex, .noteRequest,
            .compareGraphs, .noteChanges:
            break
        }
    }

    /// Writes everything but the users, the capture of changes, the catalog and the migration, for which a manifest has places of their own.
    func encode(into writer: inout ByteWriter) {
        writer.write(nextID)
        writer.write(UInt32(rules.count))
        for rule in rules { rule.encode(into: &writer) }
        writer.write(UInt32(manualIndexes.count))
        for index in manualIndexes { index.encode(into: &writer) }
        nodeAutoIndexing.encode(into: &writer)
        relationshipAutoIndexing.encode(into: &writer)
    }

    /// - Parameter hasManualIndexes: false for data of a version that had no named indexes.
    init(_ reader: inout ByteReader, hasManualIndexes: Bool) throws(MalformedBytes) {
        nextID = try reader.read()
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 20)) {
            let rule = try SchemaRule(&reader)
            guard rules.last.map({ $0.id < rule.id }) ?? true, rule.id.rawValue < nextID else {
                throw MalformedBytes(offset: reader.offset, detail: "\(rule.id) is out of order")
            }
            rules.append(rule)
        }
        guard hasManualIndexes else { return }
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 13)) {
            let index = try ManualIndex(&reader)
            guard manualIndexes.last.map({ $0.id < index.id }) ?? true, index.id.rawValue < nextID,
                rule(index.id) == nil
            else {
                throw MalformedBytes(offset: reader.offset, detail: "index \(index.id.rawValue) is out of order")
            }
            manualIndexes.append(index)
        }
        nodeAutoIndexing = try AutoIndexing(&reader)
        relationshipAutoIndexing = try AutoIndexing(&reader)
    }
}

extension Array {
    /// Binary search in elements that are sorted by id.
    @inline(__always)
    func place(of wanted: SchemaRuleID, by id: (Element) -> SchemaRuleID) -> Int? {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if id(self[middle]) < wanted { low = middle + 1 } else { high = middle }
        }
        return low < count && id(self[low]) == wanted ? low : nil
    }
}
