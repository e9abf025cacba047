internal import GraphModel

extension Store {
    /// Checks the entries of a named index. An index has three kinds of entries, to find an entity by a value, the
    /// values of an entity, and an entity by one token of a value. Every entry must be readable and belong to an
    /// existing entity, and each must have its counterparts among the others.
    func checkManualIndex(_ index: ManualIndex, _ transaction: Transaction, _ report: inout CheckReport) {
        let reader = transaction.reader(index)
        var merge = reader.merge(.all)
        while let entry = merge.next() {
            report.indexEntryCount += 1
            let place = "index `\(index.name)`, \(index.entity.word) \(entry.id)"
            let exists =
                index.entity == .node
                ? transaction.nodeExists(NodeID(entry.id)) : transaction.relationship(RelationshipID(entry.id)) != nil
            if !exists { report.add("\(place): is in the index and does not exist") }
            switch entry.key.first {
            case ManualIndexKey.valueSection:
                var parts = ManualIndexKey.Reader(entry.key, from: 1)
                guard let key = parts.string(), let value = parts.value(), parts.isAtEnd else {
                    report.add("\(place): an entry cannot be read")
                    continue
                }
                if !reader.contains(ManualIndexKey.entity(entry.id, key, value), entry.id) {
                    report.add("\(place): is found by \(key)=\(value.text), but knows nothing of it")
                }
                for token in reader.index.tokens(value)
                where !reader.contains(ManualIndexKey.token(key, String(decoding: token, as: UTF8.self)), entry.id) {
                    report.add("\(place): is not found by a token of \(key)=\(value.text)")
                }
            case ManualIndexKey.entitySection:
                var parts = ManualIndexKey.Reader(entry.key, from: 1)
                guard parts.entity() == entry.id, let key = parts.string(), let value = parts.value(), parts.isAtEnd
                else {
                    report.add("\(place): an entry cannot be read")
                    continue
                }
                if !reader.contains(ManualIndexKey.value(key, value), entry.id) {
                    report.add("\(place): is not found by \(key)=\(value.text)")
                }
            case ManualIndexKey.tokenSection:
                var parts = ManualIndexKey.Reader(entry.key, from: 1)
                guard let key = parts.string(), let token = parts.string(), parts.isAtEnd else {
                    report.add("\(place): an entry cannot be read")
                    continue
                }
                let bytes = Array(token.utf8)
                if !reader.values(of: entry.id, key: key).contains(where: {
                    reader.index.tokens($0.value).contains(bytes)
                }) {
                    report.add("\(place): is found by token \"\(token)\" of \(key), which no value has")
                }
            default: report.add("\(place): an entry of no kind")
            }
        }
    }
}
