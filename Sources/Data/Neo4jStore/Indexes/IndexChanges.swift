internal import FileSystem
internal import GraphModel

/// What the log of a crashed Neo4j 1 adds to its Lucene files.
struct IndexChanges {
    /// One change of an entity's entries.
    enum Edit {
        case add(NamedIndex.Entry)
        /// Without a value all entries of the key, without a key all entries.
        case remove(key: String?, value: Value?)

        func apply(to entries: inout [NamedIndex.Entry]) {
            switch self {
            case .add(let entry): entries.append(entry)
            case .remove(let key, let value):
                entries.removeAll { entry in
                    key.map { codeUnitsEqual($0, entry.key) } ?? true && value.map { $0 == entry.value } ?? true
                }
            }
        }
    }

    struct Command {
        enum Kind {
            case create([String: String])
            case drop
            case edit(entity: UInt64, Edit)
        }
        let index: NamedIndex.Name
        let kind: Kind
    }

    struct Index {
        /// nil leaves what `index.db` says.
        var configuration: [String: String]?
        /// Whether it was dropped. If it was made again, the log has all its entries.
        var wasDropped = false
        var edits: [UInt64: [Edit]] = [:]
    }

    private(set) var indexes: [NamedIndex.Name: Index] = [:]

    mutating func apply(_ command: Command) {
        switch command.kind {
        case .create(let configuration): indexes[command.index, default: Index()].configuration = configuration
        case .drop: indexes[command.index] = Index(wasDropped: true)
        case .edit(let entity, let edit):
            indexes[command.index, default: Index()].edits[entity, default: []].append(edit)
        }
    }
}

extension IndexChanges.Command {
    init(_ reader: inout BigEndianReader) throws(MalformedBytes) {
        let (number, isOfNodes) = try (reader.byte(), reader.byte() == 1)
        guard (1...4).contains(number) else { throw reader.malformed("\(number) is no kind of command") }
        if number == 4 {
            index = NamedIndex.Name(try reader.utf16(reader.count()), isOfNodes: isOfNodes)
            kind = .create(try reader.settings())
            return
        }
        let (nameLength, entity) = try (reader.count(), reader.read(UInt64.self))
        let (keyLength, valueType) = try (Int(reader.read(Int32.self)), reader.byte())
        index = NamedIndex.Name(try reader.utf16(nameLength), isOfNodes: isOfNodes)
        let key = keyLength == -1 ? nil : try reader.utf16(keyLength)
        let value: Value? =
            switch valueType {
            case 0: nil
            case 5: .string(try reader.utf16(reader.count()))
            default: try reader.number(ofType: valueType)
            }
        if number == 1 {
            guard let key, let value else { throw reader.malformed("an entry lacks its key or its value") }
            if !isOfNodes { try reader.skip(16) }
            kind = .edit(entity: entity, .add((key, value)))
        } else {
            kind = number == 2 ? .edit(entity: entity, .remove(key: key, value: value)) : .drop
        }
    }
}

extension BigEndianReader {
    /// The settings of an index.
    mutating func settings() throws(MalformedBytes) -> [String: String] {
        var settings: [String: String] = [:]
        for _ in 0..<(try count()) {
            let key = try utf16(count())
            settings[key] = try utf16(count())
        }
        return settings
    }

    /// A number in an index. The log and Lucene's files have the same types.
    mutating func number(ofType type: UInt8) throws(MalformedBytes) -> Value {
        switch type {
        case 1: .integer(Int64(try read(Int32.self)))
        case 2: .integer(try read())
        case 3: .float(Double(Float(bitPattern: try read())))
        case 4: .float(Double(bitPattern: try read()))
        default: throw malformed("\(type) is no type of number")
        }
    }
}
