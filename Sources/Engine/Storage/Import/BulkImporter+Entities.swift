internal import FileSystem
package import GraphModel

extension BulkImporter {
    /// Imports the entities of another database. The directory must be empty or missing.
    ///
    /// - Parameter keepsIDs: whether entities keep their ids, which must ascend then. Otherwise they are numbered anew.
    package func run(
        keepingIDs keepsIDs: Bool, nodes: (inout NodeFeed) throws(GraphError) -> Void,
        relationships: (inout RelationshipFeed) throws(GraphError) -> Void
    ) throws(GraphError) -> Statistics {
        let space = CodeUnitKey("")
        return try run { () throws(GraphError) in
            var feed = NodeFeed(self, ids: keepsIDs ? nil : ImportIDMap())
            try nodes(&feed)
            idSpaces[space] = feed.ids
        } addingRelationships: { stage throws(GraphError) in
            var feed = RelationshipFeed(stage: stage, counts: counts, ids: idSpaces[space])
            defer { (stage, counts) = (feed.stage, feed.counts) }
            try relationships(&feed)
        }
    }
}

/// Takes the nodes of an import, with tokens from ``BulkImporter/token(_:_:)``.
package struct NodeFeed {
    private let importer: BulkImporter
    /// nil where nodes keep their ids.
    fileprivate var ids: ImportIDMap?
    private var last: (labels: [TokenID], set: UInt32)?
    private var scratch = ByteWriter()

    init(_ importer: BulkImporter, ids: ImportIDMap?) { (self.importer, self.ids) = (importer, ids) }

    /// Adds a node, unless its id has come before. It sorts the properties, and keeps the first of each key.
    ///
    /// Throws `.argumentError` when the node is beyond the limits of an import.
    package mutating func add(_ id: UInt64, labels: [TokenID], _ properties: inout [Property]) throws(GraphError) {
        let own = ids == nil ? id : UInt64(importer.nodeIDCount)
        guard own < UInt32.max else {
            throw GraphError(.argumentError, "node \(own): an import holds only nodes with ids below \(UInt32.max)")
        }
        guard ids?.insert(Int64(bitPattern: id), UInt32(own)) ?? (own >= importer.nodeIDCount) else { return }
        guard ids?.byteCount ?? 0 <= importer.options.heldByteCountMaximum else {
            throw GraphError(.argumentError, "the ids of \(own) nodes do not fit into the memory: raise --max-memory")
        }
        while importer.nodeIDCount < own {
            try translatingErrors(of: importer.rows.addAbsent())
            importer.skippedNodeIDCount += 1
        }
        if last?.labels != labels { last = (labels.map(\.self), importer.labelSet(Array(Set(labels)))) }
        properties.sortByDistinctKeys()
        scratch.removeAll()
        for property in properties {
            scratch.write(property.key)
            ValueCodec.encode(property.value, into: &scratch)
        }
        try importer.addNode(labelSet: last?.set ?? 0, propertyCount: properties.count, scratch)
    }
}

/// Takes the relationships of an import.
package struct RelationshipFeed {
    fileprivate var stage: RelationshipStage
    fileprivate var counts: Counts
    fileprivate let ids: ImportIDMap?

    /// Adds a relationship. Where ids are kept, its nodes must exist. Otherwise it returns false when one does not.
    package mutating func add(
        _ id: UInt64, type: TokenID, from start: UInt64, to end: UInt64, _ properties: inout [Property]
    ) throws(GraphError) -> Bool {
        guard let start = own(start), let end = own(end) else { return false }
        properties.sortByDistinctKeys()
        swap(&properties, &stage.properties)
        defer { swap(&properties, &stage.properties) }
        do throws(FileError) {
            while ids == nil, stage.count < id { try stage.addAbsent() }
            try stage.add(type, start, end, &counts)
        } catch {
            throw GraphError(error)
        }
        return true
    }

    private func own(_ node: UInt64) -> UInt32? {
        ids == nil ? UInt32(exactly: node) : ids?.find(Int64(bitPattern: node))
    }
}

extension [Property] {
    fileprivate mutating func sortByDistinctKeys() {
        if indices.dropFirst().allSatisfy({ self[$0 - 1].key < self[$0].key }) { return }
        sort { $0.key < $1.key }
        var last: TokenID?
        removeAll { property in
            defer { last = property.key }
            return property.key == last
        }
    }
}
