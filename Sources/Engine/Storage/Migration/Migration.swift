package import FileSystem
internal import GraphModel
internal import Security

/// How far a database has come in taking over the graph of another system, its *source*. It is part of the schema, and changes
/// in the same transaction as the graph. So whoever brings the changes keeps no state, and may end at any moment.
///
/// While a migration is under way, ids are those of the source, which uses them again. Nobody else changes the graph.
package struct Migration: Sendable, Equatable {
    package enum Phase: UInt8, Sendable, CaseIterable {
        /// The graph is incomplete.
        case copying
        /// The graph is as the source's was after one of its transactions.
        case following
        /// The graph was complete, and has been open to writers since.
        case finished
        /// It was opened to writers as it was.
        case abandoned

        package var name: String {
            switch self {
            case .copying: "copying"
            case .following: "following"
            case .finished: "finished"
            case .abandoned: "abandoned"
            }
        }
    }

    package var phase: Phase
    /// Tells one source from another.
    package var source: String
    /// Counts the batches, through all migrations of the database.
    package var step: UInt64 = 0
    /// Where the sender goes on. The database does not interpret it.
    package var position: String = ""
    /// The last transaction of the source that the graph has, and its time in milliseconds since 1970; 0 where unknown.
    package var sourceTransactionID: UInt64 = 0
    package var sourceTime: Int64 = 0
    /// Set at its end. Blocks of ids that were reserved earlier are valid only from here on.
    var firstOwnNodeID: UInt64 = 0
    var firstOwnRelationshipID: UInt64 = 0

    private static let textByteCountMaximum: Int = 1024

    package init(_ phase: Phase, source: String) {
        self.phase = phase
        self.source = source
    }

    /// That of a store, as of its last applied transaction.
    package init?(of store: Store) {
        guard let last = store.state.view.schema.schema.migration else { return nil }
        self = last
    }

    package var isUnderWay: Bool { phase == .copying || phase == .following }

    // The encoding is in `docs/internals/formats/manifest.md`.

    package func encode(into writer: inout ByteWriter) {
        writer.write(phase.rawValue)
        writer.write(string: source)
        writer.write(step)
        writer.write(string: position)
        writer.write(sourceTransactionID)
        writer.write(sourceTime)
        writer.write(firstOwnNodeID)
        writer.write(firstOwnRelationshipID)
    }

    package init(_ reader: inout ByteReader) throws(MalformedBytes) {
        let number: UInt8 = try reader.read()
        guard let phase = Phase(rawValue: number) else {
            throw MalformedBytes(offset: reader.offset - 1, detail: "\(number) is no phase of a migration")
        }
        self.phase = phase
        source = try reader.readString()
        step = try reader.readCounter()
        position = try reader.readString()
        sourceTransactionID = try reader.readCounter()
        sourceTime = try reader.read()
        firstOwnNodeID = try reader.read()
        firstOwnRelationshipID = try reader.read()
        guard max(source.utf8.count, position.utf8.count) <= Self.textByteCountMaximum,
            max(firstOwnNodeID, firstOwnRelationshipID) <= Manifest.idLimit
        else { throw MalformedBytes(offset: reader.offset, detail: "a field of a migration is beyond its range") }
    }
}

extension Schema {
    var isMigrating: Bool { migration?.isUnderWay ?? false }

    /// Whether it has anything of ``LogContent/migration``.
    var hasMigrationContent: Bool { migration != nil || accounts.hasPasswordsOfNeo4j }

    /// No new entity gets a lower id, unless a migration brings it.
    func firstOwnID(_ kind: SchemaRule.EntityKind) -> UInt64 {
        (kind == .node ? migration?.firstOwnNodeID : migration?.firstOwnRelationshipID) ?? 0
    }
}

extension Command {
    var isStepOfMigration: Bool { if case .setMigration = self { true } else { false } }
}
