package import FileSystem
package import GraphModel

/// What a server has of one created database on its disk.
package struct DatabaseFiles: Sendable, Equatable {
    /// What the identity file says.
    package enum Owner: Sendable, Equatable {
        /// There is no such file: the others were made by 0.4.0, or by a restore.
        case unrecorded
        case recorded(StoreIdentity)
        case unreadable(GraphError)
    }

    package var owner: Owner = .unrecorded
    /// Whether this server has noted that the catalog has destroyed them. A part of them may be gone.
    package var isCondemned: Bool = false
    package var hasStore: Bool = false
    /// A copy of a seed that waits to become the store.
    package var hasSeed: Bool = false
    /// Whether the database has taken part in a cluster here.
    package var hasMemberState: Bool = false
    /// A part of a store whose removal has begun, after the database had moved to other members.
    package var hasMovedStore: Bool = false
    /// Whether all that is left are branched or damaged stores, which the member keeps for its operator.
    package var hasOnlyKeptStores: Bool = false

    package init() {}
}

// The content of an identity file is in `docs/internals/formats/member-state.md`.
extension StoreIdentity {
    private static let magic: [UInt8] = Array("MDBI".utf8)
    private static let formatVersion: UInt16 = 1

    package func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.write(raw: Self.magic)
        writer.write(Self.formatVersion)
        writer.write(id.rawValue)
        writer.write(createdAt)
        writer.write(CRC32C.checksum(writer.bytes))
        return writer.bytes
    }

    package init(decoding bytes: [UInt8]) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        guard try reader.readRaw(Self.magic.count).elementsEqual(Self.magic) else {
            throw MalformedBytes(offset: 0, detail: "not the identity of a database")
        }
        let version: UInt16 = try reader.read()
        guard version == Self.formatVersion else {
            throw MalformedBytes(
                offset: Self.magic.count,
                detail: "its format is \(version), and this program knows \(Self.formatVersion)")
        }
        self.init(DatabaseID(try reader.readCounter()), createdAt: try reader.read())
        let checkedCount = reader.offset
        guard try reader.read(UInt32.self) == CRC32C.checksum(Array(bytes[..<checkedCount])) else {
            throw MalformedBytes(offset: checkedCount, detail: "the checksum is wrong")
        }
    }
}
