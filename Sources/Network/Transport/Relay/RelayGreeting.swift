internal import FileSystem

/// The first frame of a connection on which a member passes on a client's requests. The rest is the client's protocol.
package struct RelayGreeting: Sendable, Equatable {
    package enum Kind: UInt8, Sendable {
        case bolt, http, https, backup
    }

    /// A member that is giving a database up passes on what still comes. More hops would be a circle.
    package static let hopCountMaximum: Int = 2

    private static let magic: [UInt8] = Array("MRLY".utf8)

    package let kind: Kind
    /// How many members have passed it on, the sender included.
    package let hopCount: Int
    /// As the first member has seen it.
    package let clientAddress: String
    /// What the protocol knows of the client by now.
    package let details: [UInt8]
    var ticket: String = ""

    package init(_ kind: Kind, hopCount: Int, clientAddress: String, details: [UInt8] = []) {
        self.kind = kind
        self.hopCount = hopCount
        self.clientAddress = clientAddress
        self.details = details
    }

    package static func isMarked(_ frame: [UInt8]) -> Bool { frame.starts(with: magic) }

    func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.write(raw: Self.magic)
        writer.write(string: ticket)
        writer.write(kind.rawValue)
        writer.write(UInt8(clamping: hopCount))
        writer.write(string: clientAddress)
        writer.write(UInt32(details.count))
        writer.write(raw: details)
        return writer.bytes
    }

    init(decoding frame: [UInt8]) throws(MalformedBytes) {
        var reader = ByteReader(frame)
        _ = try reader.readRaw(Self.magic.count)
        ticket = try reader.readString()
        let number: UInt8 = try reader.read()
        guard let kind = Kind(rawValue: number) else {
            throw MalformedBytes(offset: reader.offset - 1, detail: "\(number) is no kind of relay")
        }
        self.kind = kind
        hopCount = Int(try reader.read(UInt8.self))
        clientAddress = try reader.readString()
        details = Array(try reader.readRaw(try reader.readCount(minimumByteCountOfElement: 1)))
    }
}
