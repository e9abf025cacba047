internal import FileSystem

/// Where a member stands, and how much it wants to be master. Members tell each other with every heartbeat; nothing is stored.
public struct MemberProfile: Sendable, Equatable {
    /// Its failure domain; empty for none.
    package var zone = ""
    package var priority: UInt16 = 0
    package var isDrained = false
    /// The address of the coordinator in its process; empty for none.
    package var coordinator = ""

    package init() {}

    func encode(into writer: inout ByteWriter) {
        writer.write(string: zone)
        writer.write(priority)
        writer.write(isDrained)
        writer.write(string: coordinator)
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        (zone, priority, isDrained, coordinator) = try (
            reader.readString(), reader.read(), reader.readBool(), reader.readString()
        )
    }
}
