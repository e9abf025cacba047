internal import FileSystem
internal import GraphModel
internal import Storage

/// What a member asks of the ``GraphRegister``. `docs/internals/formats/graphs.md` has the bytes.
enum CatalogRequest: Sendable {
    case find(GraphKey)
    case list
    case create(GraphManifest)
    case add(PartForm, to: UInt64, at: Int64)
    case remove([UInt64], from: UInt64, at: Int64)
    case drop(UInt64)
    case read(part: UInt64, of: UInt64, offset: Int)
    case upload(PartForm, offset: Int, bytes: [UInt8])

    /// The most data in one message. The connection also carries heartbeats, and one caller has one message under way.
    static let chunkByteCount: Int = 256 << 10
}

enum CatalogReply: Sendable {
    case manifests([GraphManifest])
    case bytes([UInt8])
    case failure(GraphError)
}

private let formatVersion: UInt8 = 1

extension CatalogRequest {
    private enum Tag: UInt8 {
        case find = 1
        case list, create, add, remove, drop, read, upload
    }

    func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.write(formatVersion)
        switch self {
        case .find(let key):
            writer.write(Tag.find.rawValue)
            key.encode(into: &writer)
        case .list: writer.write(Tag.list.rawValue)
        case .create(let manifest):
            writer.write(Tag.create.rawValue)
            manifest.encode(into: &writer)
        case .add(let form, let graph, let time):
            writer.write(Tag.add.rawValue)
            form.encode(into: &writer)
            writer.write(graph)
            writer.write(time)
        case .remove(let parts, let graph, let time):
            writer.write(Tag.remove.rawValue)
            writer.write(each: parts) { $1.write($0) }
            writer.write(graph)
            writer.write(time)
        case .drop(let graph):
            writer.write(Tag.drop.rawValue)
            writer.write(graph)
        case .read(let part, let graph, let offset):
            writer.write(Tag.read.rawValue)
            writer.write(part)
            writer.write(graph)
            writer.write(UInt64(offset))
        case .upload(let form, let offset, let bytes):
            writer.write(Tag.upload.rawValue)
            form.encode(into: &writer)
            writer.write(UInt64(offset))
            writer.write(data: bytes)
        }
        return writer.bytes
    }

    init(decoding bytes: [UInt8]) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        try reader.readVersion()
        switch Tag(rawValue: try reader.read()) {
        case nil: throw MalformedBytes(offset: reader.offset, detail: "an unknown request")
        case .find: self = .find(try GraphKey(&reader))
        case .list: self = .list
        case .create: self = .create(try GraphManifest(&reader))
        case .add: self = .add(try PartForm(&reader), to: try reader.read(), at: try reader.read())
        case .remove:
            let parts = try reader.readEach { reader throws(MalformedBytes) in try reader.read(UInt64.self) }
            self = .remove(parts, from: try reader.read(), at: try reader.read())
        case .drop: self = .drop(try reader.read())
        case .read: self = .read(part: try reader.read(), of: try reader.read(), offset: try reader.readSize())
        case .upload:
            self = .upload(try PartForm(&reader), offset: try reader.readSize(), bytes: try reader.readData())
        }
    }
}

extension CatalogReply {
    private enum Tag: UInt8 {
        case manifests = 1
        case bytes, failure
    }

    func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.write(formatVersion)
        switch self {
        case .manifests(let manifests):
            writer.write(Tag.manifests.rawValue)
            writer.write(each: manifests) { $0.encode(into: &$1) }
        case .bytes(let bytes):
            writer.write(Tag.bytes.rawValue)
            writer.write(data: bytes)
        case .failure(let error):
            writer.write(Tag.failure.rawValue)
            writer.write(string: error.code.name)
            writer.write(string: error.message)
        }
        return writer.bytes
    }

    init(decoding bytes: [UInt8]) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        try reader.readVersion()
        switch Tag(rawValue: try reader.read()) {
        case nil: throw MalformedBytes(offset: reader.offset, detail: "an unknown reply")
        case .manifests: self = .manifests(try reader.readEach(GraphManifest.init))
        case .bytes: self = .bytes(try reader.readData())
        case .failure:
            let name = try reader.readString()
            let code = ErrorCode.meanings.first { $0.code.name == name }?.code ?? .general
            self = .failure(GraphError(code, try reader.readString()))
        }
    }
}

extension GraphKey {
    fileprivate func encode(into writer: inout ByteWriter) {
        writer.write(string: user)
        writer.write(string: name)
    }

    fileprivate init(_ reader: inout ByteReader) throws(MalformedBytes) {
        self.init(user: try reader.readString(), name: try reader.readString())
    }
}

extension GraphManifest {
    /// About what it takes in a message, and in memory.
    var ownByteCount: Int {
        var writer = ByteWriter()
        encode(into: &writer)
        return writer.byteCount
    }

    fileprivate func encode(into writer: inout ByteWriter) {
        writer.write(id)
        key.encode(into: &writer)
        writer.write(createdAt)
        writer.write(modifiedAt)
        writer.write(transaction.rawValue)
        writer.write(hasStoredNodes)
        writer.write(data: filter)
        NestedValueCodec.encode(configuration, into: &writer)
        writer.write(each: parts) { $0.encode(into: &$1) }
    }

    fileprivate init(_ reader: inout ByteReader) throws(MalformedBytes) {
        id = try reader.read()
        key = try GraphKey(&reader)
        createdAt = try reader.read()
        modifiedAt = try reader.read()
        transaction = TransactionID(try reader.readCounter())
        hasStoredNodes = try reader.readBool()
        filter = try reader.readData()
        configuration = try NestedValueCodec.decode(&reader)
        parts = try reader.readEach(PartForm.init)
    }
}

extension PartForm {
    private enum Tag: UInt8 {
        case nodes = 1
        case label, nodeProperty, relationships
    }

    fileprivate func encode(into writer: inout ByteWriter) {
        writer.write(id)
        writer.write(string: name)
        writer.write(UInt32(nodeCount))
        writer.write(each: relatedNames) { $1.write(string: $0) }
        switch shape {
        case .nodes: writer.write(Tag.nodes.rawValue)
        case .label(let memberCount):
            writer.write(Tag.label.rawValue)
            writer.write(UInt64(memberCount))
        case .nodeProperty(let type, let elementCount, _):
            writer.write(Tag.nodeProperty.rawValue)
            writer.write(type.rawValue)
            writer.write(UInt64(elementCount))
        case .relationships(let count, let isUndirected, _):
            writer.write(Tag.relationships.rawValue)
            writer.write(UInt64(count))
            writer.write(isUndirected)
        }
    }

    fileprivate init(_ reader: inout ByteReader) throws(MalformedBytes) {
        id = try reader.read()
        name = try reader.readString()
        nodeCount = Int(try reader.read(UInt32.self))
        let names = try reader.readEach { reader throws(MalformedBytes) in try reader.readString() }
        let unknown = MalformedBytes(offset: reader.offset, detail: "an unknown kind of part")
        guard names.count <= GraphManifest.nameCountMaximum else { throw unknown }
        switch Tag(rawValue: try reader.read()) {
        case nil: throw unknown
        case .nodes: shape = .nodes
        case .label: shape = .label(memberCount: try reader.readCountOfElements())
        case .nodeProperty:
            guard let type = ColumnType(rawValue: try reader.read()) else { throw unknown }
            shape = .nodeProperty(type, elementCount: try reader.readCountOfElements(), labels: names)
        case .relationships:
            let count = try reader.readCountOfElements()
            shape = .relationships(count: count, isUndirected: try reader.readBool(), properties: names)
        }
    }
}

extension ByteWriter {
    fileprivate mutating func write<Element>(each elements: [Element], _ write: (Element, inout ByteWriter) -> Void) {
        self.write(UInt32(elements.count))
        for element in elements { write(element, &self) }
    }
}

extension ByteReader {
    fileprivate mutating func readEach<Element>(_ read: (inout ByteReader) throws(MalformedBytes) -> Element)
        throws(MalformedBytes) -> [Element]
    {
        var elements: [Element] = []
        for _ in 0..<(try readCount(minimumByteCountOfElement: 4)) { elements.append(try read(&self)) }
        return elements
    }

    fileprivate mutating func readVersion() throws(MalformedBytes) {
        let version: UInt8 = try read()
        guard version == formatVersion else {
            throw MalformedBytes(offset: 0, detail: "the unknown version \(version)")
        }
    }

    /// So small that the bytes of all parts of a graph can be added.
    fileprivate mutating func readCountOfElements() throws(MalformedBytes) -> Int { try readNumber(below: 1 << 35) }

    fileprivate mutating func readSize() throws(MalformedBytes) -> Int { try readNumber(below: 1 << 52) }

    private mutating func readNumber(below end: UInt64) throws(MalformedBytes) -> Int {
        let number: UInt64 = try read()
        guard number < end else { throw MalformedBytes(offset: offset, detail: "\(number) is too large") }
        return Int(number)
    }
}
