internal import FileSystem
package import GraphModel

/// The names of labels, types or property keys, by the numbers that records have for them.
package struct Tokens {
    /// nil where a number is not in use.
    package private(set) var names: [String?] = []

    subscript(number: Int) -> String? { names.indices.contains(number) ? names[number] : nil }

    init(_ kind: StoreFile, names nameFile: StoreFile, _ records: Records) throws(GraphError) {
        guard let file = records[kind] else { return }
        for id in 0..<file.count {
            let record = try file.record(id)
            guard record[0][0, 0] == 1, let first = record.pointer(file.recordByteCount - 4, high: 0) else { continue }
            guard id < 1 << 24 else { throw file.damage(id, "no token has so high a number") }
            names += repeatElement(nil, count: Int(id) - names.count)
            names.append(
                try records.chain(nameFile, from: first) { bytes throws(MalformedBytes) in try text(utf8: bytes) })
        }
    }
}

/// A database of Neo4j 1.5 or later, read from its files. It changes none of them.
///
/// Each `read…` function may be called once. They throw `.corrupt` with the file and the record.
package final class Neo4jStore {
    /// Gives an instant in a named zone; nil when the zone's rules are unknown.
    package typealias ZonedTime = (_ seconds: Int64, _ nanoseconds: Int32, _ zone: String) -> Temporal?

    /// A node or a relationship. Numbers of labels, types and keys are places in the store's ``Tokens``.
    package struct Entity {
        package var id: UInt64 = 0
        /// A node's labels, or a relationship's type.
        package var tokens: [Int] = []
        package var properties: [(key: Int, value: Value)] = []
        /// The nodes of a relationship. They exist.
        package var ends: (start: UInt64, end: UInt64) = (0, 0)
    }

    package let labels: Tokens
    package let types: Tokens
    package let propertyKeys: Tokens
    /// How many transactions were taken from the logs of a store that had crashed; nil for a clean one.
    package let replayedTransactionCount: Int?

    let place: StorePlace
    let records: Records
    let values: ValueReader
    let indexChanges: IndexChanges
    private let firstGraphProperty: UInt64?
    /// A bit for each node that ``readNodes(_:)`` has found.
    private var nodes: [UInt64] = []

    /// Opens a store, or a dump.
    ///
    /// - Parameters:
    ///   - database: which one, where `path` is Neo4j's home or its directory `data`.
    ///   - scratch: a directory for those files of a dump that are needed. The caller removes it.
    ///   - onUnpacking: is told which part of a dump has been read, 0 to 1.
    /// - Throws: `.configuration` when there is no store, `.storeLocked` when Neo4j runs on it, `.formatVersion` when it is
    ///   of a closed format or needs recovery, `.corrupt`.
    package init(
        _ path: String, database: String?, scratch: String, zonedTime: @escaping ZonedTime,
        onUnpacking: @escaping (Double) -> Void
    ) throws(GraphError) {
        let fileSystem = POSIXFileSystem()
        guard fileSystem.exists(path) else { throw GraphError(.configuration, "\(path) does not exist") }
        if fileSystem.exists(path + "/") {
            place = try StorePlace(finding: path, database: database)
            try place.requireUnlocked()
        } else {
            place = try Dump.unpack(path, into: scratch, onUnpacking)
        }
        let metadata = try place.read(StoreFile.metadataName)
        let format = try StoreFormat(metadata: metadata, path: place.name(of: StoreFile.metadataName))
        records = try Records(format, place)
        // Stores before 1.6 lack the slot.
        let hasSlot = format.release < .v4 && metadata.count > 45 && metadata[45] == 1
        var recovery = Recovery(firstGraphProperty: hasSlot ? try? StoreFormat.slot(5, metadata) : nil)
        // Neo4j dumps only clean stores.
        if place.dump == nil { try recovery.run(place, records) }
        (replayedTransactionCount, indexChanges) = (recovery.transactionCount, recovery.indexChanges)
        firstGraphProperty = recovery.firstGraphProperty == .max ? nil : recovery.firstGraphProperty
        values = ValueReader(records, zonedTime: zonedTime)
        labels = try Tokens(.labels, names: .labelNames, records)
        types = try Tokens(.types, names: .typeNames, records)
        propertyKeys = try Tokens(.keys, names: .keyNames, records)
    }

    /// For people: `v0.A.0, Neo4j 1.5 to 1.9`.
    package var formatName: String { records.format.name }
    /// The store's own directory; nil for a dump.
    package var directory: String? { place.dump == nil ? place.directory : nil }
    /// Ids are below these.
    package var idLimits: (nodes: UInt64, relationships: UInt64) { (records.nodes.count, records.relationships.count) }

    /// What the values that were read have lost.
    package var omissionsInValues: [Omission] { values.omissions }

    /// Calls `take` with each node, in the order of their ids.
    package func readNodes(_ take: (borrowing Entity) throws(GraphError) -> Void) throws(GraphError) {
        nodes = Array(repeating: 0, count: Int(records.nodes.count / 64) + 1)
        var entity = Entity()
        for id in 0..<records.nodes.count {
            guard let node = try records.node(id) else { continue }
            nodes[Int(id / 64)] |= 1 << (id % 64)
            try begin(&entity, id, node.firstProperty)
            try readLabels(node.labelField, into: &entity.tokens)
            if let unknown = entity.tokens.first(where: { labels[$0] == nil }) {
                throw records.nodes.damage(id, "there is no label \(unknown)")
            }
            try take(entity)
        }
    }

    /// Calls `take` with each relationship, in the order of their ids. Read the nodes first.
    package func readRelationships(_ take: (borrowing Entity) throws(GraphError) -> Void) throws(GraphError) {
        let file = records.relationships
        var entity = Entity()
        for id in 0..<file.count {
            guard let relationship = try records.relationship(id) else { continue }
            guard hasNode(relationship.start), hasNode(relationship.end) else {
                throw file.damage(id, "it connects nodes \(relationship.start) and \(relationship.end); one is missing")
            }
            guard types[Int(relationship.type)] != nil else {
                throw file.damage(id, "there is no relationship type \(relationship.type)")
            }
            try begin(&entity, id, relationship.firstProperty)
            entity.tokens.append(Int(relationship.type))
            entity.ends = (relationship.start, relationship.end)
            try take(entity)
        }
    }

    /// The properties of the graph itself, which Neo4j had up to 3.5.
    package func readGraphProperties() throws(GraphError) -> [(key: String, value: Value)] {
        var entity = Entity()
        try begin(&entity, 0, firstGraphProperty)
        return entity.properties.map { (propertyKeys[$0.key] ?? "", $0.value) }
    }

    private func hasNode(_ id: UInt64) -> Bool { id / 64 < nodes.count && nodes[Int(id / 64)] >> (id % 64) & 1 == 1 }

    private func begin(_ entity: inout Entity, _ id: UInt64, _ firstProperty: UInt64?) throws(GraphError) {
        entity.id = id
        entity.tokens.removeAll(keepingCapacity: true)
        entity.properties.removeAll(keepingCapacity: true)
        try values.properties(from: firstProperty) { key, value in
            entity.properties.append((key, value))
            return propertyKeys[key] != nil
        }
    }

    private func readLabels(_ field: UInt64, into numbers: inout [Int]) throws(GraphError) {
        if field[39, 39] == 1 {
            // The node's own id comes first.
            numbers += try records.chain(.labelLists, from: field[0, 35]) { bytes throws(MalformedBytes) in
                var reader = BigEndianReader(bytes)
                return try reader.numbers().bits.dropFirst().map { Int(clamping: $0) }
            }
            return
        }
        let count = Int(field[36, 38])
        for index in 0..<count { numbers.append(Int(field[index * (36 / count), (index + 1) * (36 / count) - 1])) }
    }
}
