internal import BoltClient
internal import GraphModel

/// A node or relationship as a result has shown it.
struct Entity {
    let isNode: Bool
    let id: Int64
    /// A node's labels, or a relationship's type.
    var names: [String] = []
    var properties: [(key: String, value: Value)] = []
    /// The nodes of a relationship.
    var ends: (start: Int64, end: Int64) = (0, 0)

    /// A clause that finds it as `e`.
    var match: String { "MATCH \(isNode ? "(e)" : "()-[e]->()") WHERE id(e) = $id " }
    var word: String { isNode ? "node" : "relationship" }
}

/// The values of one record. Those that are entities hold only ids, so the row keeps the rest.
final class Row {
    var values: [Value] = []
    private var nodes: [Int64: Entity] = [:]
    private var relationships: [Int64: Entity] = [:]

    subscript(column: Int) -> Value { values.indices.contains(column) ? values[column] : .null }

    func entity(_ value: Value) -> Entity? {
        switch value {
        case .node(let id): nodes[Int64(bitPattern: id.rawValue)]
        case .relationship(let id): relationships[Int64(bitPattern: id.rawValue)]
        default: nil
        }
    }

    /// The nodes and relationships of a path, in turns.
    func entities(of path: Path) -> [Entity] {
        let steps = zip(path.relationships, path.nodes.dropFirst()).flatMap { [Value.relationship($0), .node($1)] }
        return (path.nodes.prefix(1).map(Value.node) + steps).compactMap(entity)
    }

    /// Takes a structure of Bolt 5.
    func readEntity(_ tag: UInt8, _ fields: [Value]) throws(GraphError) -> Value {
        let id = fields.first?.integer ?? 0
        switch (Unicode.Scalar(tag), fields.count) {
        case ("N", 4):
            nodes[id] = Entity(isNode: true, id: id, names: fields[1].strings, properties: fields[2].entries)
            return .node(NodeID(UInt64(bitPattern: id)))
        case ("R", 8):
            relationships[id] = Entity(
                isNode: false, id: id, names: [fields[3].string], properties: fields[4].entries,
                ends: (fields[1].integer, fields[2].integer))
        case ("r", 4):
            relationships[id] = Entity(isNode: false, id: id, names: [fields[1].string], properties: fields[2].entries)
        case ("P", 3): return try path(fields[0].elements, fields[1].elements, fields[2].elements.map(\.integer))
        default: throw Self.malformed
        }
        return .relationship(RelationshipID(UInt64(bitPattern: id)))
    }

    private static let malformed = GraphError(.network, "the server has sent a value that Bolt 5 does not have")

    /// - Parameter steps: in turns the place of a relationship from 1, negative against its direction, and that of a node.
    private func path(_ nodes: [Value], _ links: [Value], _ steps: [Int64]) throws(GraphError) -> Value {
        guard case .node(var here)? = nodes.first else { throw Self.malformed }
        var (visited, walked) = ([here], [RelationshipID]())
        for index in stride(from: 1, to: steps.count, by: 2) {
            let (link, node) = (Int(clamping: steps[index - 1].magnitude) - 1, Int(steps[index]))
            guard links.indices.contains(link), nodes.indices.contains(node), case .relationship(let id) = links[link],
                case .node(let next) = nodes[node]
            else { throw Self.malformed }
            let (from, to) = (Int64(bitPattern: here.rawValue), Int64(bitPattern: next.rawValue))
            relationships[Int64(bitPattern: id.rawValue)]?.ends = steps[index - 1] > 0 ? (from, to) : (to, from)
            visited.append(next)
            walked.append(id)
            here = next
        }
        return .path(Path(nodes: visited, relationships: walked))
    }
}
