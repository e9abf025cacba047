internal import FileSystem
internal import GraphModel

/// The numbers of nodes and relationships, in all and for each label and type. They are updated with every change, so
/// counting costs nothing.
struct Counts: Sendable, Equatable {
    var nodes = 0
    var relationships = 0
    private(set) var nodesByLabel: [Int] = []
    private(set) var relationshipsByType: [Int] = []

    func nodes(label: TokenID) -> Int { Int(label) < nodesByLabel.count ? nodesByLabel[Int(label)] : 0 }
    func relationships(type: TokenID) -> Int {
        Int(type) < relationshipsByType.count ? relationshipsByType[Int(type)] : 0
    }

    mutating func add(_ change: Int, label: TokenID) { Self.add(change, at: label, in: &nodesByLabel) }
    mutating func add(_ change: Int, type: TokenID) { Self.add(change, at: type, in: &relationshipsByType) }

    mutating func add(_ other: Counts, times factor: Int = 1) {
        nodes += factor * other.nodes
        relationships += factor * other.relationships
        for (label, count) in other.nodesByLabel.enumerated() { add(factor * count, label: TokenID(label)) }
        for (type, count) in other.relationshipsByType.enumerated() { add(factor * count, type: TokenID(type)) }
    }

    private static func add(_ change: Int, at token: TokenID, in list: inout [Int]) {
        while list.count <= Int(token) { list.append(0) }
        list[Int(token)] += change
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(UInt64(nodes))
        writer.write(UInt64(relationships))
        for list in [nodesByLabel, relationshipsByType] {
            writer.write(UInt32(list.count))
            list.forEach { writer.write(UInt64($0)) }
        }
    }

    init() {}

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        nodes = Int(try reader.readCounter())
        relationships = Int(try reader.readCounter())
        func list(_ reader: inout ByteReader) throws(MalformedBytes) -> [Int] {
            var result: [Int] = []
            for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 8)) {
                result.append(Int(try reader.readCounter()))
            }
            return result
        }
        nodesByLabel = try list(&reader)
        relationshipsByType = try list(&reader)
    }

    /// Whether the numbers are equal. Labels and types without entities may be listed in one and not in the other.
    func matches(_ other: Counts) -> Bool {
        func trimmed(_ list: [Int]) -> ArraySlice<Int> { list[..<((list.lastIndex { $0 != 0 } ?? -1) + 1)] }
        return nodes == other.nodes && relationships == other.relationships
            && trimmed(nodesByLabel) == trimmed(other.nodesByLabel)
            && trimmed(relationshipsByType) == trimmed(other.relationshipsByType)
    }
}
