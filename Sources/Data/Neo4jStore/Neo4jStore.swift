internal import FileSystem
package import GraphModel

/// The names of labels, types or property keys, by the numbers that records have for them.
package struct Tokens {
    /// nil where a number is not in use.
    package private(set) var names: [String?] = []

    package subscript(number: Int) -> String? { names.indices.contains(number) ? names[number] : nil }

    /// - Parameter number: at most 2^24.
    mutating func set(_ name: String, at number: Int) {
        if number >= names.count { names += repeatElement(nil, count: number + 1 - names.count) }
        names[number] = name
    }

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

    /// Is told the name of a long step, and which part of it is done, 0 to 1.
    package typealias OnProgress = (_ stage: String, _ part: Double) -> Void

    /// What was taken from the log of a store that was not shut down.
    package struct Replay {
        package let wasRunning: Bool
        package var transactionCount: Int = 0
        /// With the time of its commit in milliseconds since 1970; nil if there was none, and for Neo4j 1.
        package var last: (transactionID: UInt64, time: Int64)?
        /// Where a ``ChangeStream`` goes on; nil unless Neo4j was running.
        package var end: LogMark?
    }

    package let names: Names
    /// nil for a clean store.
    package let replay: Replay?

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
    ///   - scratch: a directory for the record files of a dump, or of a store whose log is replayed. The caller removes it.
    ///   - whileRunning: reads the state that a running Neo4j 5 or later has at one moment.
    /// - Throws: `.configuration` when there is no store, `.storeLocked` when Neo4j runs on it, `.formatVersion` when it is
    ///   of a closed format or needs its own Neo4j's recovery, `.corrupt`.
    package init(
        _ path: String, database: String?, scratch: String, whileRunning: Bool, zonedTime: @escaping ZonedTime,
        onProgress: @escaping OnProgress
    ) throws(GraphError) {
        guard POSIXFileSystem().exists(path) else { throw GraphError(.configuration, "\(path) does not exist") }
        if let dump = Dump.find(path, database: database) {
            if whileRunning { throw GraphError(.configuration, "--while-running: \(dump) is no directory of a store") }
            place = try Dump.unpack(dump, into: scratch) { onProgress("unpacking", $0) }
        } else {
            place = try StorePlace(finding: path, database: database)
        }
        // Neo4j dumps only clean stores.
        let isDump = place.origin != nil
        let metadata = try place.read(StoreFile.metadataName)
        let format = try StoreFormat(metadata: metadata, path: place.name(of: StoreFile.metadataName))
        if !isDump, !whileRunning { try place.requireUnlocked(format) }
        var copy: RecordCopy?
        if !isDump, let checkpoint = try Recovery.startOfReplay(place, format, isRunning: whileRunning) {
            copy = try RecordCopy(
                of: place, format, LogDirectory(of: place), from: checkpoint, into: scratch, isRunning: whileRunning,
                onProgress)
        }
        records = try Records(format, copy?.place ?? place)
        // Stores before 1.6 lack the slot.
        let hasSlot = format.release < .v4 && metadata.count > 45 && metadata[45] == 1
        var recovery = Recovery(firstGraphProperty: hasSlot ? try? StoreFormat.slot(5, metadata) : nil)
        if !isDump { try recovery.run(place, records) }
        replay = copy?.replay ?? recovery.transactionCount.map { Replay(wasRunning: false, transactionCount: $0) }
        indexChanges = recovery.indexChanges
        firstGraphProperty = recovery.firstGraphProperty == .max ? nil : recovery.firstGraphProperty
        values = ValueReader(records, zonedTime: zonedTime)
        names = try Names(records)
    }

    package var labels: Tokens { names.labels }
    package var types: Tokens { names.types }
    package var propertyKeys: Tokens { names.propertyKeys }

    /// For people: `v0.A.0, Neo4j 1.5 to 1.9`.
    package var formatName: String { records.format.name }
    /// The store's own directory; nil for a dump.
    package var directory: String? { place.origin == nil ? place.directory : nil }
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
            try readLabels(LabelField(bits: node.labelField), into: &entity.tokens)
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

    private func readLabels(_ field: LabelField, into numbers: inout [Int]) throws(GraphError) {
        guard let first = field.firstPart else { return field.appendLabels(to: &numbers) }
        numbers += try records.chain(.labelLists, from: first, LabelField.labels(decoding:))
    }
}
