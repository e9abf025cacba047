internal import GraphAlgorithms
internal import GraphModel

/// A graph of the catalog as it was at one moment, with its data.
struct NamedGraph: Sendable {
    let manifest: GraphManifest
    let nodes: NodeSet
    private let parts: [UInt64: Part]

    /// - Parameter parts: those of the manifest.
    init(_ manifest: GraphManifest, _ parts: [Part]) throws(GraphError) {
        guard case .nodes(let nodes)? = parts.first?.content, parts.map(\.form) == manifest.parts,
            manifest.parts.allSatisfy({ $0.nodeCount == nodes.count })
        else {
            throw GraphError(.corrupt, "the parts of the graph `\(manifest.key.name)` do not fit: project it again")
        }
        for part in parts { try part.check() }
        self.manifest = manifest
        self.nodes = nodes
        self.parts = Dictionary(parts.map { ($0.form.id, $0) }) { first, _ in first }
    }

    var name: String { manifest.key.name }

    // The forms are those of the manifest.

    func members(of label: PartForm) -> Buffer<NodeIndex> {
        guard case .label(let members)? = parts[label.id]?.content else {
            preconditionFailure("no label of this graph")
        }
        return members
    }

    func column(of property: PartForm) -> NodeColumn {
        guard case .nodeProperty(let column)? = parts[property.id]?.content else {
            preconditionFailure("no property of this graph")
        }
        return column
    }

    func relationships(of type: PartForm) -> RelationshipSet {
        guard case .relationships(let set)? = parts[type.id]?.content else {
            preconditionFailure("no type of this graph")
        }
        return set
    }

    func has(_ label: PartForm, _ node: NodeIndex) -> Bool {
        let members = members(of: label)
        let place = members.partitionPoint { $0 >= node }
        return place < members.count && members[place] == node
    }

    /// The nodes that have one of some labels, in rising order.
    func nodes(withAnyOf labels: [PartForm], _ job: Job) throws(GraphError) -> Buffer<NodeIndex> {
        if labels.count == 1 { return members(of: labels[0]) }
        let isMember = try job.buffer(repeating: false, count: nodes.count)
        for label in labels {
            for node in members(of: label) { isMember[node] = true }
        }
        let found: Buffer<NodeIndex> = try job.buffer(uninitializedCount: isMember.count { $0 })
        for (place, node) in isMember.indices.lazy.filter({ isMember[$0] }).enumerated() {
            found[place] = NodeIndex(node)
        }
        return found
    }

    /// How many relationships of some types leave each node.
    func degrees(of types: [PartForm], _ job: Job) throws(GraphError) -> Buffer<Double> {
        let degrees = try job.buffer(repeating: 0.0, count: nodes.count)
        for type in types {
            _ = try relationships(of: type).forEachDirection(job) { source, _, _ in
                degrees[source] += 1
                return true
            }
        }
        return degrees
    }

    /// - Parameter value: a node or its id.
    /// - Parameter option: what has given it, for messages.
    func index(of value: Value, in option: String) throws(GraphError) -> NodeIndex {
        guard let id = value.nodeNumber else {
            throw GraphError(
                .argumentError, "`\(option)` takes a node or its id, not a value of type \(value.kindName)")
        }
        guard let index = nodes.index(of: id) else {
            throw GraphError(.argumentError, "the node \(id) of `\(option)` does not exist in the graph `\(name)`")
        }
        return index
    }
}

extension Value {
    /// The id of a node, or an integer.
    var nodeNumber: Int64? {
        switch self {
        case .node(let id): Int64(bitPattern: id.rawValue)
        case .integer(let id): id
        default: nil
        }
    }

    static func node(numbered id: Int64) -> Value { .node(NodeID(UInt64(bitPattern: id))) }
}
