internal import FileSystem
package import GraphModel

extension Neo4jStore {
    /// All indexes and constraints. The index that a constraint owns is not listed. Call it once.
    package func readSchema() throws(GraphError) -> [SchemaEntry] {
        guard let file = records[.schema], file.count > 0 else { return [] }
        var entries: [SchemaEntry?] = []
        for id in 1..<file.count {
            let record = try file.record(id)
            if records.format.release >= .v4 {
                let word = record.u64(0)
                if word[56, 57] == 3 { entries.append(try rule(id, propertiesFrom: word[0, 55], file)) }
            } else if try records.dynamic(id, record, in: file)?.isFirst == true {
                entries.append(try records.chain(.schema, from: id, rule(decoding:)))
            }
        }
        return entries.compactMap(\.self)
    }

    // MARK: Neo4j 4 and later

    private func rule(_ id: UInt64, propertiesFrom first: UInt64, _ file: RecordFile) throws(GraphError) -> SchemaEntry?
    {
        var fields: [String: Value] = [:]
        try values.properties(from: first) { key, value in
            guard let name = propertyKeys[key] else { return false }
            fields[name] = value
            return true
        }
        do throws(MalformedBytes) { return try names.rule(withFields: fields) } catch {
            throw file.damage(id, error.detail)
        }
    }

    // MARK: Neo4j 2 and 3

    private func rule(decoding bytes: [UInt8]) throws(MalformedBytes) -> SchemaEntry? {
        var reader = BigEndianReader(bytes)
        let (token, number) = try (Int(reader.read(Int32.self)), reader.byte())
        if [1, 11].contains(number) { for _ in 0..<2 { try reader.skip(reader.count()) } }
        switch number {
        case 1: return try names.entry(.index, tokens: [token], keys: reader.list(UInt16.self, of: Int64.self))
        case 2: return nil
        case 3: return try names.entry(.uniqueness, tokens: [token], keys: reader.list(UInt8.self, of: Int64.self))
        case 4, 5:
            return try names.entry(
                .existence, isOfNodes: number == 4, tokens: [token], keys: [Int(reader.read(Int32.self))])
        case 11: return try reader.byte() == 31 ? rule(.index, &reader) : nil
        case 12:
            let type = try reader.byte()
            guard let kind: SchemaEntry.Kind = [61: .existence, 62: .uniqueness, 63: .key][type] else { break }
            if kind != .existence { try reader.skip(8) }
            return try rule(kind, &reader)
        default: break
        }
        return SchemaEntry(.other("schema rule of kind \(number)"), name: nil, isOfNodes: true, tokens: [], keys: [])
    }

    /// Reads what a rule of Neo4j 3.2 or later is about, and its name.
    private func rule(_ kind: SchemaEntry.Kind, _ reader: inout BigEndianReader) throws(MalformedBytes) -> SchemaEntry {
        let form = try reader.byte()
        let isFullText = form == 93
        let isOfNodes = try (isFullText ? reader.byte() : form) == 91
        let tokens = try isFullText ? reader.list(UInt16.self, of: Int32.self) : [Int(reader.read(Int32.self))]
        let keys = try reader.list(UInt16.self, of: Int32.self)
        let name = reader.isAtEnd ? "" : try reader.utf8(reader.count())
        return try names.entry(
            isFullText ? .other("FULLTEXT index") : kind, name: name.isEmpty ? nil : name, isOfNodes: isOfNodes,
            tokens: tokens, keys: keys)
    }
}

extension BigEndianReader {
    fileprivate mutating func list(
        _ count: (some FixedWidthInteger).Type, of element: (some FixedWidthInteger).Type
    ) throws(MalformedBytes) -> [Int] {
        try (0..<Int(read(count))).map { _ throws(MalformedBytes) in Int(try read(element)) }
    }
}
