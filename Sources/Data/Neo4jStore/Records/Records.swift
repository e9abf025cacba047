internal import FileSystem
internal import GraphModel

struct NodeRecord {
    var firstProperty: UInt64?
    /// 40 bits: the labels, or where they are.
    var labelField: UInt64 = 0
}

/// The labels of a node, or where they are.
struct LabelField: Equatable {
    let bits: UInt64

    /// In the file of label lists; nil if the field has the labels itself.
    var firstPart: UInt64? { bits[39, 39] == 1 ? bits[0, 35] : nil }

    func appendLabels(to numbers: inout [Int]) {
        let count = Int(bits[36, 38])
        for index in 0..<count { numbers.append(Int(bits[index * (36 / count), (index + 1) * (36 / count) - 1])) }
    }

    static func labels(decoding list: [UInt8]) throws(MalformedBytes) -> [Int] {
        var reader = BigEndianReader(list)
        // The node's own id comes first.
        return try reader.numbers().bits.dropFirst().map { Int(clamping: $0) }
    }
}

struct RelationshipRecord {
    var type: UInt64
    var start: UInt64
    var end: UInt64
    var firstProperty: UInt64?
}

struct PropertyRecord {
    var next: UInt64?
    /// Those behind ``wordCount`` mean nothing.
    var words = SIMD4<UInt64>()
    var wordCount = 4
}

/// A part of a long value.
struct DynamicRecord {
    var data: ArraySlice<UInt8>
    var next: UInt64?
    var isFirst: Bool
}

/// The files of one store, and their records. Each function returns nil for a record that is not in use.
struct Records {
    let format: StoreFormat
    private let files: [StoreFile: RecordFile]
    let nodes: RecordFile
    let relationships: RecordFile
    let properties: RecordFile

    init(_ format: StoreFormat, _ place: StorePlace) throws(GraphError) {
        self.format = format
        nodes = try RecordFile(.nodes, format, place)
        relationships = try RecordFile(.relationships, format, place)
        properties = try RecordFile(.properties, format, place)
        var files: [StoreFile: RecordFile] = [.nodes: nodes, .relationships: relationships, .properties: properties]
        for kind in StoreFile.allCases where kind.exists(in: format) && files[kind] == nil {
            files[kind] = try RecordFile(kind, format, place)
        }
        self.files = files
    }

    /// nil for a file that this format does not have.
    subscript(kind: StoreFile) -> RecordFile? { files[kind] }

    var haveAllTrailers: Bool { files.values.allSatisfy(\.hasTrailer) }

    func node(_ id: UInt64) throws(GraphError) -> NodeRecord? { try node(id, nodes.record(id)) }

    func node(_ id: UInt64, _ record: Record) throws(GraphError) -> NodeRecord? {
        guard record[0][0, 0] == 1 else { return nil }
        if format.layout == .highLimit { return try highLimitNode(id, record) }
        return NodeRecord(
            firstProperty: record.pointer(5, high: record[0][4, 7]),
            labelField: format.hasLabels ? record[13] << 32 | record.u32(9) : 0)
    }

    func relationship(_ id: UInt64) throws(GraphError) -> RelationshipRecord? {
        try relationship(id, relationships.record(id))
    }

    func relationship(_ id: UInt64, _ record: Record) throws(GraphError) -> RelationshipRecord? {
        guard record[0][0, 0] == 1 else { return nil }
        if format.layout == .highLimit { return try highLimitRelationship(id, record) }
        let word = record.u32(9)
        return RelationshipRecord(
            type: word[0, 15], start: record[0][1, 3] << 32 | record.u32(1), end: word[28, 30] << 32 | record.u32(5),
            firstProperty: record.pointer(29, high: record[0][4, 7]))
    }

    /// Claims the record. In the standard layout only its words show whether it is in use.
    func property(_ id: UInt64) throws(GraphError) -> PropertyRecord? {
        let record = try properties.claim(id)
        if format.layout == .highLimit { return try highLimitProperty(id, record) }
        return PropertyRecord(
            next: record.pointer(5, high: record[0][0, 3]),
            words: SIMD4(record.u64(9), record.u64(17), record.u64(25), record.u64(33)))
    }

    func dynamic(_ id: UInt64, _ record: Record, in file: RecordFile) throws(GraphError) -> DynamicRecord? {
        let (length, next, isFirst): (UInt64, UInt64?, Bool)
        if format.layout == .highLimit {
            guard record[0][0, 0] == 1 else { return nil }
            (length, isFirst) = (record[3] << 16 | record.u16(1), record[0][3, 3] == 1)
            next = record.u64(4) == .max ? nil : record.u64(4)
        } else {
            let word = record.u32(0)
            guard word[28, 28] == 1 else { return nil }
            (length, next, isFirst) = (word[0, 23], record.pointer(4, high: word[24, 27]), word[31, 31] == 0)
        }
        let data = record.bytes.dropFirst(format.dynamicHeaderByteCount)
        guard length <= data.count else { throw file.damage(id, "it has room for \(data.count) bytes, not \(length)") }
        return DynamicRecord(data: data.prefix(Int(length)), next: next, isFirst: isFirst)
    }

    /// Joins a chain of dynamic records and decodes its bytes.
    func chain<R>(
        _ kind: StoreFile, from first: UInt64, _ decode: ([UInt8]) throws(MalformedBytes) -> R
    ) throws(GraphError) -> R {
        guard let file = self[kind] else { throw GraphError(.corrupt, "a record points into \(kind.rawValue)") }
        var bytes: [UInt8] = []
        var next: UInt64? = first
        while let id = next {
            guard id > 0, let part = try dynamic(id, file.claim(id), in: file) else {
                throw file.damage(id, "something points to it, but it is not in use")
            }
            bytes += part.data
            next = part.next
        }
        do throws(MalformedBytes) { return try decode(bytes) } catch { throw file.damage(first, error.detail) }
    }
}
