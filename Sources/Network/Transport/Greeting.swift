internal import FileSystem

/// The first frame on every connection. It has the address of the process that dialled.
struct Greeting {
    static let magic: [UInt8] = Array("MHEL".utf8)
    static let version: UInt8 = 1
    static let byteCountMaximum = 1024
    let address: String

    func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.write(raw: Self.magic)
        writer.write(Self.version)
        writer.write(string: address)
        return writer.bytes
    }

    init(address: String) { self.address = address }

    init(decoding bytes: [UInt8]) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        guard Array(try reader.readRaw(4)) == Self.magic else { throw MalformedBytes(offset: 0, detail: "no greeting") }
        let version: UInt8 = try reader.read()
        guard version == Self.version else {
            throw MalformedBytes(offset: 4, detail: "expected protocol version \(Self.version), found \(version)")
        }
        address = try reader.readString()
        guard reader.isAtEnd, HostPort(address) != nil else { throw MalformedBytes(offset: 5, detail: "no address") }
    }
}

/// The second frame: the address that was dialled. It is a frame of its own because earlier releases refuse a longer
/// greeting, but drop a frame of an unknown kind.
enum Addressee {
    private static let magic = Array("MFOR".utf8)

    static func encode(_ address: String) -> [UInt8] { magic + address.utf8 }

    /// nil for any other frame.
    static func decode(_ frame: [UInt8]) -> String? {
        frame.starts(with: magic) ? String(decoding: frame.dropFirst(magic.count), as: UTF8.self) : nil
    }
}
