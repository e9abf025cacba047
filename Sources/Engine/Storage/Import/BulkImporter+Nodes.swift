internal import FileSystem
internal import GraphModel

/// The label field of the row before, which most rows repeat, and the label set that it stands for.
struct LastLabels {
    var text: [UInt8] = []
    /// Blanks around a name count in quotes only.
    var isQuoted = false
    let set: UInt32

    func areThose(of field: CSVField) -> Bool { field.isQuoted == isQuoted && field.bytes.elementsEqual(text) }
}

extension BulkImporter {
    /// The columns of a group of nodes by their role.
    private struct NodeColumns {
        /// Several columns make one id, as in Neo4j 5: their texts are concatenated.
        var ids: [Int] = []
        var hasIntegerID = false
        var space = ""
        var labels: [Int] = []
        var fileLabels: [TokenID] = []
    }

    func importNodes(_ input: Input) throws(GraphError) {
        let group = try open(input)
        defer { group.reader.stop() }
        let path = group.paths[0]
        var roles = NodeColumns()
        roles.fileLabels = input.names.map { token(.label, $0) }
        for (index, column) in group.columns.enumerated() {
            switch column.role {
            case .startID, .endID, .type:
                throw GraphError(.argumentError, "\(path): a file of nodes has no :START_ID, :END_ID or :TYPE column")
            case .id(let space):
                guard roles.ids.isEmpty || codeUnitsEqual(space, roles.space) else {
                    throw GraphError(.argumentError, "\(path): two columns are an :ID, but of different id spaces")
                }
                roles.hasIntegerID = roles.ids.isEmpty && column.hasIntegers
                roles.ids.append(index)
                roles.space = space
                if let label = column.label.map({ token(.label, $0) }), !roles.fileLabels.contains(label) {
                    roles.fileLabels.append(label)
                }
            case .label: roles.labels.append(index)
            case .ignore, .property: break
            }
        }
        var ids = idSpaces.removeValue(forKey: CodeUnitKey(roles.space)) ?? ImportIDMap()
        defer { idSpaces[CodeUnitKey(roles.space)] = ids }
        if roles.hasIntegerID { ids.hasIntegers = true }
        var scratch = ByteWriter()
        var last = LastLabels(set: labelSet(roles.fileLabels))
        let systemLimit = MemoryLimits.current
        /// The ids must fit the option. While their table grows, they must still fit what the system allows.
        func requireRoom(for ids: ImportIDMap, adding addedCount: Int) throws(GraphError) {
            let held = ids.byteCount + idSpaces.values.reduce(0) { $0 + $1.byteCount }
            let growth = ids.growthByteCount(forAdding: addedCount)
            if held <= options.heldByteCountMaximum, held + growth <= systemLimit / 4 * 3 { return }
            throw GraphError(
                .argumentError,
                "\(path): the ids of \(statistics.nodeCount) nodes take \((held + growth) >> 20) MiB, and there may be more; with a memory limit of \(options.memoryByteCountMaximum >> 20) MiB they do not fit: give it more, or number the nodes"
            )
        }
        try forEachBatch(group, stage: "nodes", rowCount: { statistics.nodeCount }) {
            batch, firstRow throws(GraphError) in
            try requireRoom(for: ids, adding: batch.rowCount - firstRow)
            var malformed = batch.malformed[...]
            try batch.withBytes { bytes throws(GraphError) in
                for row in firstRow..<batch.rowCount {
                    if let next = malformed.first, next.row <= row {
                        malformed.removeFirst()
                        if next.row == row { continue }
                    }
                    if let problem = try add(
                        row, of: batch, bytes, group, roles, &ids, &scratch, &last)
                    {
                        try bad(group.paths[batch.file], batch.lines[row], problem)
                    }
                }
            }
            try requireRoom(for: ids, adding: 0)
        }
    }

    /// Adds the node of a row. Returns the reason when the row must be left out. A repeated id is reported here.
    private func add(
        _ row: Int, of batch: CSVBatch, _ bytes: UnsafeBufferPointer<UInt8>, _ group: ImportGroup, _ roles: NodeColumns,
        _ ids: inout ImportIDMap, _ scratch: inout ByteWriter, _ lastLabels: inout LastLabels
    ) throws(GraphError) -> String? {
        if let problem = batch.surplus(row, bytes, columnCount: group.columns.count, nameless: group.nameless) {
            return problem
        }
        scratch.removeAll()
        var propertyCount = 0
        var last: TokenID?
        do throws(BadField) {
            for (column, key) in group.properties {
                let field = batch.field(row, column, bytes)
                if field.isMissing { continue }
                if let number = group.plainNumbers[column]?.value(field.bytes) {
                    scratch.write(key)
                    ValueCodec.encode(number, into: &scratch)
                } else if group.arePlainTexts[column], field.isASCII {
                    let text = field.bytes
                    // These are the bytes that `append` would write, but no string is made first.
                    scratch.write(key)
                    scratch.write(ValueCodec.stringTag)
                    scratch.write(UInt32(text.count))
                    scratch.write(raw: text)
                } else if try !append(field, group.columns[column], key, to: &scratch) {
                    continue
                }
                if key == last { throw BadField(twice: group.columns[column].name) }
                last = key
                propertyCount += 1
            }
        } catch { return try requireRowsOnly(error, row, batch, group) }
        var set = lastLabels.set
        if !roles.labels.isEmpty,
            roles.labels.count > 1 || !lastLabels.areThose(of: batch.field(row, roles.labels[0], bytes))
        {
            var labels = roles.fileLabels
            for column in roles.labels {
                let field = batch.field(row, column, bytes)
                if group.columns[column].isJSON {
                    do throws(BadField) {
                        for name in try ImportColumn.labels(inJSON: field.name) {
                            let label = token(.label, name)
                            if !labels.contains(label) { labels.append(label) }
                        }
                    } catch { return error.text }
                    continue
                }
                for part in rules.elements(of: field.name, options.arraySeparator) {
                    guard var name = String(validating: part, as: UTF8.self) else {
                        return "a label is not valid UTF-8"
                    }
                    if !field.isQuoted { name = name.withoutBlanks }
                    if name.isEmpty { continue }
                    let label = token(.label, name)
                    if !labels.contains(label) { labels.append(label) }
                }
            }
            set = labelSet(labels)
        }
        guard statistics.nodeCount < Int(UInt32.max) else {
            throw GraphError(.argumentError, "\(group.paths[batch.file]): an import holds at most \(UInt32.max) nodes")
        }
        let hasID = !roles.ids.allSatisfy { batch.field(row, $0, bytes).name.isEmpty }
        if !hasID, !roles.ids.isEmpty, !options.takesEmptyIDs { return "the :ID field is empty" }
        if hasID, let column = roles.ids.first {
            let (field, node) = (batch.field(row, column, bytes), UInt32(statistics.nodeCount))
            let isNew: Bool
            if roles.hasIntegerID {
                guard let number = Int64(ascii: field.name) else { return "the :ID \"\(field.text)\" is no integer" }
                isNew = ids.insert(number, node)
            } else if roles.ids.count == 1 {
                isNew = ids.insert(field, node)
            } else {
                isNew = batch.joined(row, roles.ids, bytes).withUnsafeBufferPointer { ids.insert($0, node) }
            }
            guard isNew else {
                let id = String(decoding: batch.joined(row, roles.ids, bytes), as: UTF8.self)
                let space = roles.space.isEmpty ? "" : " in id space \(roles.space)"
                // Files made from a join repeat their nodes.
                try bad(
                    group.paths[batch.file], batch.lines[row], "id \"\(id)\" occurs twice\(space)",
                    isSkipped: options.skipsRepeatedIDs)
                return nil
            }
        }
        if roles.labels.count == 1, set != lastLabels.set || lastLabels.text.isEmpty {
            let field = batch.field(row, roles.labels[0], bytes)
            lastLabels = LastLabels(text: Array(field.bytes), isQuoted: field.isQuoted, set: set)
        }
        try addNode(labelSet: set, propertyCount: propertyCount, scratch)
        return nil
    }

    /// Adds a node with the next id.
    func addNode(labelSet set: UInt32, propertyCount: Int, _ properties: ByteWriter) throws(GraphError) {
        do throws(FileError) { try rows.add(labelSet: set, propertyCount: propertyCount, properties) } catch {
            throw GraphError(error)
        }
        statistics.nodeCount += 1
        statistics.propertyCount += propertyCount
        counts.nodes += 1
        for label in labelSets[Int(set)] { counts.add(1, label: label) }
    }

    /// Encodes a property. Returns false when the field has no value.
    private func append(
        _ field: CSVField, _ column: ImportColumn, _ key: TokenID, to writer: inout ByteWriter
    ) throws(BadField) -> Bool {
        guard let value = try column.value(field, arraySeparator: options.arraySeparator, rules) else {
            if !field.name.isEmpty { statistics.nullFieldCount += 1 }
            return false
        }
        writer.write(key)
        ValueCodec.encode(value, into: &writer)
        return true
    }

    /// The number of a set of labels. A new set gets the next number.
    func labelSet(_ labels: [TokenID]) -> UInt32 {
        let labels = labels.sorted()
        if let number = labelSetNumbers[labels] { return number }
        let number = UInt32(labelSets.count)
        labelSets.append(labels)
        labelSetNumbers[labels] = number
        return number
    }
}
