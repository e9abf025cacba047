internal import FileSystem
internal import GraphModel

extension BulkImporter {
    func makeRelationshipStage() throws(GraphError) -> RelationshipStage {
        // Ids and nodes are in memory already. The partitions get the rest.
        let ids = idSpaces.values.reduce(0) { $0 + $1.byteCount }
        let rest = options.heldByteCountMaximum - ids - rows.heldByteCount
        return RelationshipStage(
            partitions: AdjacencyPartitions(
                nodeCount: nodeIDCount, nodeRangeBits: options.nodeRangeBits, byteCountMaximum: max(rest, 0),
                file: SpillFile(directory + "/import-adjacency.tmp", fileSystem)),
            writer: RelationshipSegmentWriter(directory, fileSystem),
            rangeLength: 1 << Int(options.relationshipRangeBits))
    }

    func finish(_ stage: inout RelationshipStage) throws(GraphError) {
        stage.endType(0, &counts)
        statistics.relationshipCount = counts.relationships
        statistics.propertyCount += stage.propertyCount
        do throws(FileError) {
            try stage.endRange()
            try stage.partitions.finish()
            manifest.relationshipSegments = try stage.writer.finish()
        } catch { throw GraphError(error) }
    }

    /// The columns of a group of relationships by their role.
    private struct RelationshipColumns {
        /// Several columns for a composite id.
        var start: [Int] = []
        var end: [Int] = []
        var type: Int?
        var startSpace = ""
        var endSpace = ""
    }

    private func relationshipColumns(_ group: ImportGroup, _ input: Input) throws(GraphError) -> RelationshipColumns {
        let path = group.paths[0]
        var roles = RelationshipColumns()
        for (index, column) in group.columns.enumerated() {
            switch column.role {
            case .startID(let space): (roles.start, roles.startSpace) = (roles.start + [index], space)
            case .endID(let space): (roles.end, roles.endSpace) = (roles.end + [index], space)
            case .type: roles.type = index
            case .id, .label:
                throw GraphError(.argumentError, "\(path): a file of relationships has no :ID or :LABEL column")
            case .ignore, .property: break
            }
        }
        guard !roles.start.isEmpty, !roles.end.isEmpty else {
            throw GraphError(.argumentError, "\(path): the header must have a :START_ID and an :END_ID column")
        }
        guard roles.type != nil || !input.names.isEmpty else {
            throw GraphError(
                .argumentError,
                "\(path): the header has no :TYPE column, so name the type on the command line as TYPE=FILE")
        }
        return roles
    }

    func importRelationships(_ input: Input, _ stage: inout RelationshipStage) throws(GraphError) {
        let group = try open(input)
        defer { group.reader.stop() }
        let roles = try relationshipColumns(group, input)
        let fileType = input.names.first.map { token(.relationshipType, $0) }
        let (startSpace, endSpace) = (CodeUnitKey(roles.startSpace), CodeUnitKey(roles.endSpace))
        let starts = idSpaces[startSpace] ?? ImportIDMap()
        let ends = startSpace == endSpace ? starts : idSpaces[endSpace] ?? ImportIDMap()
        var counts = self.counts
        defer { self.counts = counts }
        var types = RelationshipTypeCache()
        let lookUp = { @Sendable (batch: CSVBatch) in (batch.nodes(roles.start, starts), batch.nodes(roles.end, ends)) }
        group.reader.prepareBatches { $0.ends = lookUp($0) }
        try forEachBatch(group, stage: "relationships", rowCount: { stage.count }) {
            batch, firstRow throws(GraphError) in
            var malformed = batch.malformed[...].drop { $0.row < firstRow }
            var plain = PlainRelationships(batch, nodes: batch.ends ?? lookUp(batch), group)
            plain.readTypes(roles.type, otherwise: fileType, types)
            plain.readProperties(group)
            var row = firstRow
            while true {
                let run = plain.run(from: row)
                do throws(FileError) { try stage.add(run, of: plain, &counts) } catch { throw GraphError(error) }
                row = run.upperBound
                if row == batch.rowCount { return }
                if malformed.first?.row == row {
                    malformed.removeFirst()
                } else {
                    let nodes = (plain.nodes.starts[row], plain.nodes.ends[row])
                    try batch.withBytes { bytes throws(GraphError) in
                        let problem = try add(
                            row, of: batch, bytes, group, roles, fileType, nodes, &types, &stage, &counts)
                        if let problem { try bad(group.paths[batch.file], batch.lines[row], problem) }
                    }
                }
                row += 1
            }
        }
    }

    /// Adds the relationship of a row that is not plain. Returns the reason when the row must be left out. A missing end is
    /// reported here.
    @inline(__always)
    private func add(
        _ row: Int, of batch: CSVBatch, _ bytes: UnsafeBufferPointer<UInt8>, _ group: ImportGroup,
        _ roles: RelationshipColumns, _ fileType: TokenID?, _ nodes: (start: UInt32, end: UInt32),
        _ types: inout RelationshipTypeCache, _ stage: inout RelationshipStage, _ counts: inout Counts
    ) throws(GraphError) -> String? {
        let fieldCount = batch.fieldCount(row)
        if fieldCount <= max(roles.start[0], roles.end[0]) {
            return "\(fieldCount) fields, the header has \(group.columns.count)"
        }
        if let problem = batch.surplus(row, bytes, columnCount: group.columns.count, nameless: group.nameless) {
            return problem
        }
        let (start, end) = nodes
        if max(start, end) == ImportIDMap.noNode {
            let (name, columns) = start == ImportIDMap.noNode ? (":START_ID", roles.start) : (":END_ID", roles.end)
            let id = String(decoding: batch.joined(row, columns, bytes), as: UTF8.self)
            try bad(
                group.paths[batch.file], batch.lines[row], "no node has the \(name) \"\(id)\"",
                isSkipped: options.skipsMissingEnds)
            return nil
        }
        var type = fileType
        if let column = roles.type {
            let field = batch.field(row, column, bytes).name
            if !field.isEmpty {
                type = types.token(field)
                if type == nil {
                    guard let name = String(validating: field, as: UTF8.self) else {
                        return "the type is not valid UTF-8"
                    }
                    let new = token(.relationshipType, name)
                    types.add(field, new)
                    type = new
                }
            }
        }
        guard let type else { return "the :TYPE field is empty" }
        if !stage.properties.isEmpty { stage.properties.removeAll(keepingCapacity: true) }
        if !group.properties.isEmpty {
            do throws(BadField) {
                for (column, key) in group.properties {
                    let field = batch.field(row, column, bytes)
                    if key != stage.properties.last?.key,
                        let number = group.plainNumbers[column]?.value(field.bytes)
                    {
                        stage.properties.append(Property(key: key, value: number))
                        continue
                    }
                    // In place: a copy of the column would cost more than reading a number.
                    let value = try group.columns.withUnsafeBufferPointer { columns throws(BadField) in
                        try columns[column].value(field, arraySeparator: options.arraySeparator, rules)
                    }
                    if let value {
                        if key == stage.properties.last?.key { throw BadField(twice: group.columns[column].name) }
                        stage.properties.append(Property(key: key, value: value))
                    } else if !field.name.isEmpty {
                        statistics.nullFieldCount += 1
                    }
                }
            } catch { return try requireRowsOnly(error, row, batch, group) }
        }
        do throws(FileError) { try stage.add(type, start, end, &counts) } catch { throw GraphError(error) }
        return nil
    }
}

extension CSVBatch {
    /// The nodes that a column names. In a short loop of their own, the look-ups wait for memory at the same time.
    fileprivate func nodes(_ columns: [Int], _ ids: ImportIDMap) -> ContiguousArray<UInt32> {
        var nodes: ContiguousArray<UInt32> = []
        nodes.overwrite(count: rowCount) { nodes in
            withBytes { bytes in
                guard columns.count == 1, let column = columns.first else {
                    for row in nodes.indices {
                        nodes[row] =
                            joined(row, columns, bytes).withUnsafeBufferPointer { ids.find($0) } ?? ImportIDMap.noNode
                    }
                    return
                }
                for row in nodes.indices {
                    nodes[row] = ids.find(field(row, column, bytes), in: bytes) ?? ImportIDMap.noNode
                }
            }
        }
        return nodes
    }
}
