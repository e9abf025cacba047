internal import FileSystem
package import GraphModel

/// The client for which a transaction runs.
package protocol TransactionAuthor: AnyObject, Sendable {
    /// Empty when the client has not logged on.
    var user: String { get }
    /// The name of its connection, which begins with the protocol: `bolt-12`.
    var connection: String { get }
    var clientAddress: String { get }
    var serverAddress: String { get }
    var metadata: MapValue? { get }
}

/// Who made a transaction, and where. A text is empty when it is unknown.
package struct ChangeOrigin: Sendable {
    package var user = ""
    package var connection = ""
    package var clientAddress = ""
    package var serverAddress = ""
    /// The member that ran the transaction.
    package var server = ""
    /// By that member's clock, since 1970.
    package var startMilliseconds: Int64 = 0
    /// A map, or null.
    package var metadata = Value.null
}

extension ChangeOrigin {
    init(_ author: (any TransactionAuthor)?, server: String, startMilliseconds: Int64) {
        self.init(
            user: author?.user ?? "", connection: author?.connection ?? "", clientAddress: author?.clientAddress ?? "",
            serverAddress: author?.serverAddress ?? "", server: server, startMilliseconds: startMilliseconds,
            metadata: author?.metadata.map(Value.map) ?? .null)
    }
}

/// The properties by which a uniqueness constraint tells the entities of a label or type apart.
struct KeyRule: Sendable {
    let isOfNodes: Bool
    let token: TokenID
    let keys: [TokenID]
}

/// What a reader of changes needs beside the commands of a log entry. Layout: `docs/internals/formats/log.md`.
///
/// The commands say what is new. The note says what was there before, also as commands: they build the part of the
/// snapshot that the transaction touched. So a new entity takes no room here, and no name has a provisional number.
struct ChangeNote {
    let mode: CaptureMode
    var origin = ChangeOrigin()
    var rules: [KeyRule] = []
    var before: [Command] = []

    /// Joins the connection's name and the server's address in one field. Every release reads the protocol from that field,
    /// up to the first hyphen.
    private static let addressMark = "-@"

    init(mode: CaptureMode) { self.mode = mode }

    func encode() -> [UInt8] {
        var writer = ByteWriter(reservingByteCount: 128 + before.count * 40)
        writer.write(mode.rawValue)
        writer.write(string: origin.user)
        writer.write(
            string: origin.connection + (origin.serverAddress.isEmpty ? "" : Self.addressMark + origin.serverAddress))
        writer.write(string: origin.clientAddress)
        writer.write(string: origin.server)
        writer.write(origin.startMilliseconds)
        NestedValues.encode(origin.metadata, into: &writer)
        writer.write(UInt32(rules.count))
        for rule in rules {
            writer.write(rule.isOfNodes)
            writer.write(rule.token)
            writer.write(UInt8(rule.keys.count))
            for key in rule.keys { writer.write(key) }
        }
        for command in before { command.encode(into: &writer) }
        return writer.bytes
    }

    init(decoding bytes: ArraySlice<UInt8>) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        mode = try CaptureMode(&reader)
        origin = try ChangeOrigin(
            user: reader.readString(), connection: reader.readString(), clientAddress: reader.readString(),
            server: reader.readString(), startMilliseconds: reader.read(), metadata: NestedValues.decode(&reader))
        if let mark = origin.connection.firstRange(of: Self.addressMark) {
            origin.serverAddress = String(origin.connection[mark.upperBound...])
            origin.connection.removeSubrange(mark.lowerBound...)
        }
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 10)) {
            let (isOfNodes, token) = try (reader.readBool(), reader.read(TokenID.self))
            var keys: [TokenID] = []
            for _ in 0..<(try reader.read(UInt8.self)) { keys.append(try reader.read()) }
            rules.append(KeyRule(isOfNodes: isOfNodes, token: token, keys: keys))
        }
        while !reader.isAtEnd { before.append(try Command.decode(&reader)) }
    }
}

/// The bytes of a transaction's metadata, which may hold more than a property can.
private enum NestedValues {
    private enum Tag: UInt8 { case null, stored, list, map }

    /// Deeper values become null, as entities do.
    private static let depthMaximum = 32

    static func encode(_ value: Value, depth: Int = 0, into writer: inout ByteWriter) {
        switch value {
        case .list(let list) where depth < depthMaximum:
            writer.write(Tag.list.rawValue)
            writer.write(UInt32(list.elements.count))
            for element in list.elements { encode(element, depth: depth + 1, into: &writer) }
        case .map(let map) where depth < depthMaximum:
            writer.write(Tag.map.rawValue)
            writer.write(UInt32(map.entries.count))
            for (key, element) in map.entries {
                writer.write(string: key)
                encode(element, depth: depth + 1, into: &writer)
            }
        case .null, .list, .map, .node, .relationship, .path: writer.write(Tag.null.rawValue)
        case .boolean, .integer, .float, .string, .bytes, .temporal, .point:
            writer.write(Tag.stored.rawValue)
            ValueCodec.encode(value, into: &writer)
        }
    }

    static func decode(_ reader: inout ByteReader, depth: Int = 0) throws(MalformedBytes) -> Value {
        let number: UInt8 = try reader.read()
        guard let tag = Tag(rawValue: number), depth <= depthMaximum else {
            throw MalformedBytes(offset: reader.offset - 1, detail: "\(number) is no tag of metadata at depth \(depth)")
        }
        switch tag {
        case .null: return .null
        case .stored: return try ValueCodec.decode(&reader)
        case .list, .map:
            var entries: [(key: String, value: Value)] = []
            for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 1)) {
                entries.append(try (tag == .map ? reader.readString() : "", decode(&reader, depth: depth + 1)))
            }
            return tag == .map ? .map(MapValue(entries)) : .list(entries.map(\.value))
        }
    }
}
