package import Coordination
package import FileSystem
package import GraphModel

/// A frame with the database that it is about. For the default database its bytes are those of the ``ClusterFrame``. For
/// another one they begin with a mark and the id, so earlier releases drop them.
package struct DatabaseFrame: Sendable {
    private static let mark: UInt8 = 6

    package let database: DatabaseID
    package let content: ClusterFrame

    package init(_ content: ClusterFrame, for database: DatabaseID) {
        self.database = database
        guard case .registerRequest(var request, let client) = content else {
            self.content = content
            return
        }
        request.database = database
        self.content = .registerRequest(request, from: client)
    }

    package init(_ reply: RegisterReply) { self.init(.registerReply(reply), for: reply.database) }

    /// Whether a frame is about another database than the default one.
    package static func isMarked(_ bytes: [UInt8]) -> Bool { bytes.first == mark }

    package func encode() -> [UInt8] { Self.address(content.encode(), to: database) }

    /// - Parameter frame: the bytes of a ``ClusterFrame``.
    static func address(_ frame: [UInt8], to database: DatabaseID) -> [UInt8] {
        guard database != .default else { return frame }
        var writer = ByteWriter(reservingByteCount: frame.count + 1 + MemoryLayout<UInt64>.size)
        writer.write(mark)
        writer.write(database.rawValue)
        writer.write(raw: frame)
        return writer.bytes
    }

    package init(decoding bytes: [UInt8]) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        var database = DatabaseID.default
        if Self.isMarked(bytes) {
            _ = try reader.read(UInt8.self)
            database = DatabaseID(try reader.readCounter())
        }
        self.init(try ClusterFrame(&reader), for: database)
    }
}
