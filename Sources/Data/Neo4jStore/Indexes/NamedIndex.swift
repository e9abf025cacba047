internal import FileSystem
package import GraphModel

/// A manual or automatic index of Neo4j 1 to 3.
package struct NamedIndex {
    /// The value is a string, or a number that was indexed for ranges.
    package typealias Entry = (key: String, value: Value)

    struct Name: Hashable {
        let text: CodeUnitKey
        let isOfNodes: Bool

        init(_ text: String, isOfNodes: Bool) { (self.text, self.isOfNodes) = (CodeUnitKey(text), isOfNodes) }
    }

    let id: Name
    /// nil where the store has the index's files, but `index.db` is missing.
    package var configuration: [String: String]?

    package var name: String { id.text.text }
    package var isOfNodes: Bool { id.isOfNodes }
}

extension Neo4jStore {
    /// All named indexes, with the changes of a replayed log.
    package func readNamedIndexes() throws(GraphError) -> [NamedIndex] {
        var indexes = try listedIndexes()
        for (id, change) in indexChanges.indexes.sorted(by: { $0.key.text.text < $1.key.text.text }) {
            if change.wasDropped { indexes.removeAll { $0.id == id } }
            guard let configuration = change.configuration, !indexes.contains(where: { $0.id == id }) else { continue }
            indexes.append(NamedIndex(id: id, configuration: configuration))
        }
        return indexes
    }

    private func listedIndexes() throws(GraphError) -> [NamedIndex] {
        var indexes: [NamedIndex] = []
        guard place.has(StoreFile.indexListName) else {
            for isOfNodes in [true, false] {
                indexes += try place.list(Self.directory(isOfNodes)).map {
                    NamedIndex(id: .init($0, isOfNodes: isOfNodes))
                }
            }
            return indexes
        }
        try place.decode(StoreFile.indexListName) { reader throws(MalformedBytes) in
            guard try reader.raw(15).starts(with: "neo4j-index".utf8) else {
                throw reader.malformed("no list of indexes")
            }
            for isOfNodes in [true, false] {
                for _ in 0..<(try reader.count()) {
                    let id = NamedIndex.Name(try reader.utf16(reader.count()), isOfNodes: isOfNodes)
                    indexes.append(NamedIndex(id: id, configuration: try reader.settings()))
                }
            }
        }
        return indexes
    }

    private static func directory(_ isOfNodes: Bool) -> String {
        "index/lucene/" + (isOfNodes ? "node" : "relationship")
    }

    /// Calls `take` with the entries of each entity. That may have been deleted since, and may come more than once.
    ///
    /// - Throws: `.formatVersion` for the files of Lucene 5, which Neo4j 3 writes.
    package func readEntries(
        of index: NamedIndex, _ take: (_ entity: UInt64, [NamedIndex.Entry]) throws(GraphError) -> Void
    ) throws(GraphError) {
        if place.origin != nil { throw LuceneSegment.laterFormat }
        let change = indexChanges.indexes[index.id] ?? IndexChanges.Index()
        var unseen = Set(change.edits.keys)
        func give(_ entity: UInt64, _ stored: [NamedIndex.Entry]) throws(GraphError) {
            var entries = stored
            for edit in change.edits[entity] ?? [] { edit.apply(to: &entries) }
            unseen.remove(entity)
            try take(entity, entries)
        }
        // A name with slashes makes directories within each other. It must not lead out of the store.
        let isInside = !index.name.split(separator: "/").contains("..") && !index.name.utf8.contains(0)
        if isInside, !change.wasDropped {
            let directory = Self.directory(index.isOfNodes) + "/" + index.name
            for segment in try LuceneSegment.all(in: directory, place) {
                try segment.forEachDocument { fields throws(GraphError) in
                    guard case .string(let text)? = fields.first(where: { $0.key == "_id_" })?.value,
                        let entity = UInt64(text.text)
                    else { throw GraphError(.corrupt, "\(segment.name): a document names no entity") }
                    try give(entity, Self.entries(fields, of: index))
                }
            }
        }
        for entity in unseen.sorted() { try give(entity, []) }
    }

    private static func entries(_ all: [NamedIndex.Entry], of index: NamedIndex) -> [NamedIndex.Entry] {
        let fields = all.filter { !["_id_", "_start_node_id_", "_end_node_id_"].contains($0.key) }
        if let settings = index.configuration, settings["type"] == "exact", settings["to_lower_case"] != "true",
            settings["analyzer"] == nil
        {
            return fields
        }
        // Other indexes hold each value twice: under its key, and as a text under the key with `_e` behind it.
        let keys = Set(fields.map { CodeUnitKey($0.key) })
        return fields.filter { field in
            keys.contains(CodeUnitKey(field.key + "_e")) || !field.key.hasSuffix("_e")
                || !keys.contains(CodeUnitKey(String(field.key.dropLast(2))))
        }
    }
}
