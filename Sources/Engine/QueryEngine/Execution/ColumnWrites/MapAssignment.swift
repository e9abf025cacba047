internal import GraphModel
internal import Storage

/// Stores the entries of `SET n += map` and `SET n = map` in their order. In a large batch, runs of plain values go straight
/// into the bytes of their commands.
enum MapAssignment {
    static func set(_ entries: [(key: String, value: Value)], of entity: Value, _ frame: Frame) throws(GraphError) {
        let isLarge = ColumnWriter.suits(frame)
        var rest = entries[...]
        while let (key, value) = rest.first {
            guard isLarge, ColumnWriter.takes(value), let (id, isNode) = identity(of: entity),
                var writer = ColumnWriter(frame.transaction, [])
            else {
                try frame.set(key, value, of: entity)
                rest.removeFirst()
                continue
            }
            try writer.assign(rest, to: id, isNode: isNode)
            frame.statistics.propertiesSet += writer.valueCount
            rest.removeFirst(writer.valueCount)
        }
    }

    private static func identity(of entity: Value) -> (id: UInt64, isNode: Bool)? {
        switch entity {
        case .node(let id): (id.rawValue, true)
        case .relationship(let id): (id.rawValue, false)
        default: nil
        }
    }
}
