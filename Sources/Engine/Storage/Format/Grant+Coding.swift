package import FileSystem
internal import GraphModel
internal import Security

/// The encoding of privileges, in the log and in manifests: see `docs/internals/formats/manifest.md`.
extension Grant {
    private struct Flags: OptionSet {
        let rawValue: UInt8

        static let isDenial: Flags = Flags(rawValue: 1)
        static let isForHome: Flags = Flags(rawValue: 2)
        static let hasDatabase: Flags = Flags(rawValue: 4)
        static let hasName: Flags = Flags(rawValue: 8)
        static let hasKey: Flags = Flags(rawValue: 16)
        static let hasRule: Flags = Flags(rawValue: 32)
    }

    fileprivate static let encodedByteCountMinimum: Int = 3

    private var flags: Flags {
        var flags: Flags = isDenial ? .isDenial : []
        if scope == .home { flags.insert(.isForHome) }
        if case .database = scope { flags.insert(.hasDatabase) }
        if name != nil { flags.insert(.hasName) }
        if key != nil { flags.insert(.hasKey) }
        if rule != nil { flags.insert(.hasRule) }
        return flags
    }

    fileprivate func encode(into writer: inout ByteWriter) {
        writer.write(action.rawValue)
        writer.write(element?.rawValue ?? 0)
        writer.write(flags.rawValue)
        if case .database(let id) = scope { writer.write(id.rawValue) }
        if let name { writer.write(string: name) }
        if let key { writer.write(string: key) }
        rule?.encode(into: &writer)
    }

    fileprivate init(_ reader: inout ByteReader) throws(MalformedBytes) {
        let unknown = MalformedBytes(offset: reader.offset, detail: "a privilege that is not known here")
        guard let action = Action(rawValue: try reader.read()) else { throw unknown }
        let elementNumber: UInt8 = try reader.read()
        let stored = Flags(rawValue: try reader.read())
        self.init(action, on: Element(rawValue: elementNumber))
        isDenial = stored.contains(.isDenial)
        if stored.contains(.isForHome) { scope = .home }
        if stored.contains(.hasDatabase) { scope = .database(DatabaseID(try reader.read())) }
        if stored.contains(.hasName) { name = try reader.readString() }
        if stored.contains(.hasKey) { key = try reader.readString() }
        if stored.contains(.hasRule) { rule = try PropertyRule(&reader) }
        guard isWellFormed, flags == stored, element?.rawValue ?? 0 == elementNumber else { throw unknown }
    }
}

extension PropertyRule {
    fileprivate func encode(into writer: inout ByteWriter) {
        writer.write(string: key)
        writer.write(test.rawValue)
        writer.write(UInt8(isNegated ? 1 : 0))
        writer.write(UInt32(values.count))
        for value in values { ValueCodec.encode(value, into: &writer) }
    }

    fileprivate init(_ reader: inout ByteReader) throws(MalformedBytes) {
        let unknown = MalformedBytes(offset: reader.offset, detail: "a property rule that is not known here")
        let key = try reader.readString()
        guard let test = Test(rawValue: try reader.read()) else { throw unknown }
        let negation: UInt8 = try reader.read()
        var values: [Value] = []
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 1)) {
            values.append(try ValueCodec.decode(&reader))
        }
        guard negation <= 1, let rule = try? PropertyRule(key: key, test, values, isNegated: negation == 1) else {
            throw unknown
        }
        self = rule
    }
}

extension [Grant] {
    package func encode(into writer: inout ByteWriter) {
        writer.write(UInt32(count))
        for grant in self { grant.encode(into: &writer) }
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        self = []
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: Grant.encodedByteCountMinimum)) {
            append(try Grant(&reader))
        }
    }
}

extension CustomRoles {
    func encode(into writer: inout ByteWriter) {
        writer.write(UInt32(stored.count))
        for (name, grants) in stored.sorted(by: { $0.key < $1.key }) {
            writer.write(string: name)
            grants.encode(into: &writer)
        }
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        self.init()
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 8)) {
            set(try reader.readString(), try [Grant](&reader))
        }
    }
}
