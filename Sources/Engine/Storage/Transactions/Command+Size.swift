internal import GraphModel
internal import Security

/// The parts of ``Command/approximateByteCount`` for commands on entities, without the ``Value/heapByteCount`` of values.
enum CountedSize {
    static var property: Int { 16 }
    static var relationship: Int { 33 }
    static var assignment: Int { 24 }

    static func node(labelCount: Int) -> Int { 17 + 4 * labelCount }

    /// The heap bytes of a string.
    static func text(byteCount: Int) -> Int { 32 + byteCount }
}

extension Command {
    /// Roughly how many bytes the command takes in a write set. For checking limits without encoding it.
    var approximateByteCount: Int {
        func size(_ properties: [Property]) -> Int {
            properties.reduce(0) { $0 + CountedSize.property + $1.value.heapByteCount }
        }
        return switch self {
        case .createToken(_, _, let name), .setSchemaRuleState(_, _, let name): 16 + name.utf8.count
        case .createSchemaRule(let rule): 32 + rule.name.utf8.count + 4 * rule.keys.count
        case .dropSchemaRule, .dropManualIndex, .compareGraphs, .setCaptureMode, .forgetDatabase, .setStoreRole: 16
        case .setDatabase(let entry): 64 + entry.name.utf8.count + entry.seed.utf8.count
        case .setMigration(let migration): 64 + migration.source.utf8.count + migration.position.utf8.count
        case .noteChanges(let bytes): 5 + bytes.count
        case .createManualIndex(let index):
            32 + index.name.utf8.count
                + index.configuration.reduce(0) { $0 + 8 + $1.key.utf8.count + $1.value.utf8.count }
        case .addToManualIndex(_, _, let key, let value), .removeFromManualIndex(_, _, let key, let value):
            32 + key.utf8.count + value.heapByteCount
        case .noteRequest(let id): 5 + id.text.utf8.count
        case .setAccount(let account):
            account.customRoles.reduce(192 + account.name.utf8.count + 40 * account.tokens.count) {
                $0 + 4 + $1.utf8.count
            }
        case .setRole(let name, let grants): grants.reduce(16 + name.utf8.count) { $0 + $1.byteCount }
        case .dropAccount(let name), .dropRole(let name): 16 + name.utf8.count
        case .setAutoIndexing(_, let settings): settings.keys.reduce(16) { $0 + 4 + $1.utf8.count }
        case .createNode(_, let labels, let properties): CountedSize.node(labelCount: labels.count) + size(properties)
        case .createRelationship(_, _, _, _, let properties): CountedSize.relationship + size(properties)
        case .deleteNode, .deleteRelationship, .addLabel, .removeLabel: 16
        case .setNodeProperty(_, _, let value), .setRelationshipProperty(_, _, let value):
            CountedSize.assignment + (value?.heapByteCount ?? 0)
        }
    }
}
