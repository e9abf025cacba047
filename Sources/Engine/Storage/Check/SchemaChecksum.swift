internal import FileSystem
internal import GraphModel

extension Transaction {
    /// Adds all indexes, constraints and index entries to a checksum. Returns false when `isCancelled` became true
    /// meanwhile.
    ///
    /// Members populate an index at different times. Where this member has not done so yet, the entries are worked out
    /// from the graph, so that all members get the same sum.
    func addSchema(to checksum: inout GraphChecksum, unless isCancelled: () -> Bool) -> Bool {
        for rule in schemaRules {
            var writer = ByteWriter()
            writer.write(UInt8(3))
            writer.write(string: rule.name)
            rule.encodeKind(into: &writer)
            writer.write(rule.entity.rawValue)
            for token in rule.tokens { writer.write(string: name(rule.tokenKind, token)) }
            for key in rule.keys { writer.write(string: name(.propertyKey, key)) }
            writer.write(rule.state.rawValue)
            writer.write(string: rule.failure)
            checksum.add(writer)
            if rule.hasIndex, !addEntries(of: rule, to: &checksum, unless: isCancelled) { return false }
        }
        for index in currentSchema.manualIndexes {
            if !addEntries(of: index, to: &checksum, unless: isCancelled) { return false }
        }
        for kind in [SchemaRule.EntityKind.node, .relationship] where autoIndexing(kind) != AutoIndexing() {
            var writer = ByteWriter()
            writer.write(UInt8(7))
            writer.write(kind.rawValue)
            autoIndexing(kind).encode(into: &writer)
            checksum.add(writer)
        }
        return true
    }

    /// Adds a named index and the values that were added to it. Its other entries follow from these, so they need not
    /// count.
    private func addEntries(
        of index: ManualIndex, to checksum: inout GraphChecksum, unless isCancelled: () -> Bool
    ) -> Bool {
        var (count, goesOn) = (0, true)
        var writer = ByteWriter()
        writer.write(UInt8(5))
        index.encode(into: &writer)
        checksum.add(writer)
        reader(index).forEach(beginningWith: [ManualIndexKey.valueSection]) { key, id in
            writer.removeAll()
            writer.write(UInt8(6))
            writer.write(index.id.rawValue)
            writer.write(id)
            writer.write(raw: key)
            checksum.add(writer)
            count += 1
            goesOn = count % 4096 != 0 || !isCancelled()
            return goesOn
        }
        return goesOn
    }

    private func addEntries(
        of rule: SchemaRule, to checksum: inout GraphChecksum, unless isCancelled: () -> Bool
    ) -> Bool {
        var writer = ByteWriter()
        func add(_ key: UnsafeRawBufferPointer, _ id: UInt64) {
            writer.removeAll()
            writer.write(UInt8(4))
            writer.write(string: rule.name)
            writer.write(id)
            writer.write(raw: key)
            checksum.add(writer)
        }
        if let index = view.schema.index(rule.id), index.isComplete {
            var merge = merge(index, .all, .ascending)
            var count = 0
            while let entry = merge.next() {
                add(entry.key, entry.id)
                count += 1
                if count % 4096 == 0, isCancelled() { return false }
            }
            return true
        }
        var cursor: UInt64 = 0
        var ids: ContiguousArray<UInt64> = []
        var key: [UInt8] = []
        var more = true
        while more {
            if isCancelled() { return false }
            ids.removeAll(keepingCapacity: true)
            more = scan(rule, &cursor, limit: 4096, into: &ids)
            for id in ids {
                guard let content = content(rule.entity, id) else { continue }
                key.removeAll(keepingCapacity: true)
                if content.appendKey(of: rule, to: &key) { key.withUnsafeBytes { add($0, id) } }
            }
        }
        return true
    }
}
