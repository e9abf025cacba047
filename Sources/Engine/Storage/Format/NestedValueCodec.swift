package import FileSystem
package import GraphModel

/// Any value as bytes, also one that no property can hold. No store has these: they are for spilled rows, and for messages about
/// named graphs.
package enum NestedValueCodec {
    private enum Tag: UInt8 { case null, stored, list, map, node, relationship, path }

    /// More than a query can make.
    private static let depthMaximum: Int = 2048

    package static func encode(_ value: Value, into writer: inout ByteWriter) {
        func begin(_ tag: Tag, _ number: some BinaryInteger) {
            writer.write(tag.rawValue)
            writer.write(UInt64(number))
        }
        switch value {
        case .null: writer.write(Tag.null.rawValue)
        case .boolean, .integer, .float, .string, .bytes, .temporal, .point,
            .list where value.coordinateType != nil:
            writer.write(Tag.stored.rawValue)
            ValueCodec.encode(value, into: &writer)
        case .node(let id): begin(.node, id.rawValue)
        case .relationship(let id): begin(.relationship, id.rawValue)
        case .list(let list):
            begin(.list, list.elements.count)
            for element in list.elements { encode(element, into: &writer) }
        case .map(let map):
            begin(.map, map.entries.count)
            for (key, value) in map.entries {
                writer.write(string: key)
                encode(value, into: &writer)
            }
        case .path(let path):
            begin(.path, path.relationships.count)
            for id in path.nodes { writer.write(id.rawValue) }
            for id in path.relationships { writer.write(id.rawValue) }
        }
    }

    /// - Parameter depth: how many lists and maps stand around the value.
    package static func decode(_ reader: inout ByteReader, depth: Int = 0) throws(MalformedBytes) -> Value {
        guard depth <= depthMaximum else { throw MalformedBytes(offset: reader.offset, detail: "values nest too deep") }
        switch Tag(rawValue: try reader.read()) {
        case nil: throw MalformedBytes(offset: reader.offset, detail: "an unknown tag")
        case .null: return .null
        case .stored: return try ValueCodec.decode(&reader)
        case .node: return .node(NodeID(try reader.read()))
        case .relationship: return .relationship(RelationshipID(try reader.read()))
        case .list:
            var elements: [Value] = []
            for _ in 0..<(try reader.readCounter()) { elements.append(try decode(&reader, depth: depth + 1)) }
            return .list(elements)
        case .map:
            var entries: [(key: String, value: Value)] = []
            for _ in 0..<(try reader.readCounter()) {
                entries.append((try reader.readString(), try decode(&reader, depth: depth + 1)))
            }
            return .map(MapValue(entries))
        case .path:
            var (nodes, relationships) = ([NodeID](), [RelationshipID]())
            let count = try reader.readCounter()
            for _ in 0...count { nodes.append(NodeID(try reader.read())) }
            for _ in 0..<count { relationships.append(RelationshipID(try reader.read())) }
            return .path(Path(nodes: nodes, relationships: relationships))
        }
    }
}
