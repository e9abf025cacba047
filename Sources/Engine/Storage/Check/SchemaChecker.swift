internal import SearchIndex
internal import GraphModel

extension Store {
    /// Checks that every index agrees with the entities, in both directions, and that all constraints hold.
    func checkSchema(_ transaction: Transaction, _ report: inout CheckReport) {
        report.schemaRuleCount =
            transaction.schemaRules.count
            + transaction.currentSchema.manualIndexes.count { $0.id != .referenceNodeReservation }
        for index in transaction.view.schema.indexes {
            guard index.isComplete else { continue }
            checkEntries(index, transaction, &report)
            checkEntities(index, transaction, &report)
        }
        for index in transaction.view.schema.search.all where index.run != nil {
            do throws(GraphError) { try checkSearchIndex(index.rule, transaction, &report) } catch {
                report.add(error.message)
            }
        }
        for index in transaction.currentSchema.manualIndexes { checkManualIndex(index, transaction, &report) }
        for rule in transaction.schemaRules where rule.kind != .index && rule.state == .online {
            if let problem = transaction.firstViolation(of: rule) { report.add(problem.message) }
        }
        report.failedConstraints = transaction.schemaRules.filter { $0.state == .failed }
    }

    /// Checks that the entries are in order, and that each belongs to an entity with this key.
    private func checkEntries(_ index: IndexView, _ transaction: Transaction, _ report: inout CheckReport) {
        var merge = transaction.merge(index, .all, .ascending)
        var last: (key: UnsafeRawBufferPointer, id: UInt64)?
        var key: [UInt8] = []
        while let entry = merge.next() {
            report.indexEntryCount += 1
            if let last, IndexKey.order(last.key, last.id, entry.key, entry.id) >= 0 {
                report.add("index \"\(index.rule.name)\": the entry of entity \(entry.id) is out of order")
            }
            last = entry
            key.removeAll(keepingCapacity: true)
            let isInIndex =
                transaction.content(index.rule.entity, entry.id)?.appendKey(of: index.rule, to: &key) ?? false
            if !isInIndex || !key.withUnsafeBytes({ IndexKey.areEqual($0, entry.key) }) {
                report.add(
                    "index \"\(index.rule.name)\" has an entry for entity \(entry.id), which the entity itself does not confirm"
                )
            }
        }
    }

    /// Checks that the index finds every entity that belongs in it.
    private func checkEntities(_ index: IndexView, _ transaction: Transaction, _ report: inout CheckReport) {
        var cursor: UInt64 = 0
        var ids: ContiguousArray<UInt64> = []
        var key: [UInt8] = []
        var more = true
        while more {
            ids.removeAll(keepingCapacity: true)
            more = transaction.scan(index.rule, &cursor, limit: 4096, into: &ids)
            for id in ids {
                key.removeAll(keepingCapacity: true)
                guard let content = transaction.content(index.rule.entity, id),
                    content.appendKey(of: index.rule, to: &key)
                else { continue }
                if !key.withUnsafeBytes({ transaction.contains(index, $0, id) }) {
                    report.add("index \"\(index.rule.name)\" does not find entity \(id), which belongs into it")
                }
            }
        }
    }

    /// Indexes the entities again, and compares the sums.
    private func checkSearchIndex(_ rule: SchemaRule, _ transaction: Transaction, _ report: inout CheckReport)
        throws(GraphError)
    {
        let stored = try transaction.searchIndex(rule) {}
        var (rest, sum) = (transaction.entities(rule.entity, withAnyOf: rule.tokens)[...], 0)
        while !rest.isEmpty {
            let builder = try rule.segmentBuilder()
            rest = try transaction.add(rest, rule, to: builder, byteCountMaximum: 64 << 20) { _ in }
            sum &+= SegmentStack([builder.finish()]).fingerprint
        }
        report.indexEntryCount += stored.count
        if sum != stored.fingerprint {
            report.add("index \"\(rule.name)\" differs from its entities: drop it and create it again")
        }
    }
}
