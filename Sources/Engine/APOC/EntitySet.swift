internal import GraphModel

/// The nodes and relationships within some values, each once.
struct EntitySet {
    private(set) var nodes: Set<NodeID> = []
    private(set) var relationships: Set<RelationshipID> = []
    private let searchesMaps: Bool

    /// Roughly, with the free places of the tables.
    private static let entityByteCount = 32

    init(searchesMaps: Bool) { self.searchesMaps = searchesMaps }

    var byteCount: Int { (nodes.count + relationships.count) * Self.entityByteCount }

    mutating func add(_ value: Value) {
        switch value {
        case .node(let id): nodes.insert(id)
        case .relationship(let id): relationships.insert(id)
        case .path(let path):
            nodes.formUnion(path.nodes)
            relationships.formUnion(path.relationships)
        case .list(let list): for element in list.elements { add(element) }
        case .map(let map) where searchesMaps: for entry in map.entries { add(entry.value) }
        default: break
        }
    }
}
