internal import FileSystem
internal import GraphModel

/// Changes on their way to a database that is being migrated.
///
/// A batch says in which state it expects the migration, and which state it leaves. The database takes it only in the first.
/// So a batch that is sent again has one effect, and so have two senders.
package struct MigrationBatch {
    private var changes: ByteWriter = ByteWriter()
    package private(set) var changeCount: Int = 0

    private static let formatVersion: UInt8 = 1

    package init() {}

    package var byteCount: Int { changes.byteCount }

    package mutating func append(_ change: MigrationChange) {
        change.encode(into: &changes)
        changeCount += 1
    }

    /// - Parameter expected: nil for a database that has never had a migration.
    package func bytes(expecting expected: Migration?, leaving next: Migration) -> [UInt8] {
        var writer = ByteWriter(reservingByteCount: changes.byteCount + 256)
        writer.write(Self.formatVersion)
        writer.write(expected?.step ?? 0)
        writer.write(string: expected?.position ?? "")
        next.encode(into: &writer)
        writer.write(raw: changes.bytes)
        return writer.bytes
    }

    /// A batch that has arrived. All calls throw `.argumentError` for bytes that are none.
    struct Reader {
        let next: Migration
        private let expectedStep: UInt64
        private let expectedPosition: String
        private var reader: ByteReader

        init(_ bytes: [UInt8]) throws(GraphError) {
            var reader = ByteReader(bytes)
            do throws(MalformedBytes) {
                let version: UInt8 = try reader.read()
                guard version == MigrationBatch.formatVersion else {
                    throw MalformedBytes(offset: 0, detail: "expected format \(formatVersion), found \(version)")
                }
                expectedStep = try reader.read()
                expectedPosition = try reader.readString()
                next = try Migration(&reader)
            } catch { throw Self.refusal(error) }
            self.reader = reader
        }

        func expects(_ migration: Migration?) -> Bool {
            expectedStep == migration?.step ?? 0 && codeUnitsEqual(expectedPosition, migration?.position ?? "")
        }

        mutating func nextChange() throws(GraphError) -> MigrationChange? {
            if reader.isAtEnd { return nil }
            do throws(MalformedBytes) { return try MigrationChange(&reader) } catch { throw Self.refusal(error) }
        }

        private static func refusal(_ fault: MalformedBytes) -> GraphError {
            GraphError(
                .argumentError, "this is no batch of a migration (\(fault)): use martlet import of the server's release"
            )
        }
    }
}
