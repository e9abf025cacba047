internal import GraphModel

/// The changes of indexes, constraints and database options among the commands of a transaction.
package struct SchemaChangeList {
    /// For people, such as `dropped index "names"`.
    package private(set) var descriptions: [String] = []

    /// - Parameter firstChange: how many changes of the transaction to pass over.
    package init(of transaction: Transaction, since firstChange: Int = 0) {
        guard !transaction.isReadOnly, let writes = transaction.writes, writes.schema != nil else { return }
        let before = transaction.view.schema.schema
        for command in writes.commands.decoded(firstChange..<writes.commands.count) {
            switch command {
            case .createSchemaRule(let rule):
                let token = transaction.name(rule.tokenKind, rule.token)
                let keys = rule.keys.map { transaction.name(.propertyKey, $0) }.joined(separator: ", ")
                descriptions.append("created \(rule.kind.title) \"\(rule.name)\" on :\(token)(\(keys))")
            case .dropSchemaRule(let id):
                let rule = before.rule(id).map { "\($0.kind.title) \"\($0.name)\"" }
                descriptions.append("dropped \(rule ?? "an index or constraint of the same transaction")")
            case .dropManualIndex(let id):
                let index = before.manualIndex(id).map { "\"\($0.name)\"" }
                descriptions.append("dropped named index \(index ?? "of the same transaction")")
            case .setCaptureMode(let mode): descriptions.append("set txLogEnrichment to \(mode.name)")
            case .setDatabase(let entry): descriptions.append("set database \"\(entry.name)\" to \(entry.state)")
            case .setMigration(let next) where next.phase != before.migration?.phase:
                descriptions.append("set the migration from \"\(next.source)\" to \(next.phase.name)")
            default: break
            }
        }
    }
}
