internal import FileSystem
internal import GraphModel
internal import Storage

/// Rows as bytes. Only the process that wrote them reads them, so the format has no version.
enum RowCodec {
    private enum Tag: UInt8 { case null, stored, list, map, node, relationship, path }

    static func encode(_ row: Int, of batch: Batch, _ slots: [Slot], into writer: inout ByteWriter) {
        for slot in slots {
            if slot.isID {
                writer.write(batch.columns[slot.index].ids[row])
            } else {
                encode(batch.columns[slot.index].values[row], into: &writer)
            }
        }
    }

    /// Replaces the rows of a batch. There must be a slot.
    static func decode(_ bytes: [UInt8], _ slots: [Slot], into batch: Batch) throws(GraphError) {
        batch.clear(slots)
        batch.rowCount = 0
        var reader = ByteReader(bytes)
        do throws(MalformedBytes) {
            while !reader.isAtEnd {
                for slot in slots {
                    if slot.isID {
                        batch.columns[slot.index].ids.append(try reader.read())
                    } else {
                        batch.columns[slot.index].values.append(try decode(&reader))
                    }
                }
                batch.rowCount += 1
            }
        } catch {
            throw GraphError(.general, "a spilled row cannot be read: \(error)")
        }
    }

    private static func encode(_ value: Value, into writer: inout ByteWriter) {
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

    private static func decode(_ reader: inout ByteReader) throws(MalformedBytes) -> Value {
        switch Tag(rawValue: try reader.read()) {
        case nil: throw MalformedBytes(offset: reader.offset, detail: "an unknown tag")
        case .null: return .null
        case .stored: return try ValueCodec.decode(&reader)
        case .node: return .node(NodeID(try reader.read()))
        case .relationship: return .relationship(RelationshipID(try reader.read()))
        case .list:
            var elements: [Value] = []
            for _ in 0..<(try reader.readCounter()) { elements.append(try decode(&reader)) }
            return .list(elements)
        case .map:
            var entries: [(key: String, value: Value)] = []
            for _ in 0..<(try reader.readCounter()) { entries.append((try reader.readString(), try decode(&reader))) }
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
