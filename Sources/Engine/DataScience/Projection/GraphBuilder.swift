internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

/// Makes the parts of a graph whose nodes and relationships come row by row. Nodes are numbered as they come.
final class GraphBuilder {
    /// What is being made under each name, in the order of their first use.
    private struct ByName<Item> {
        private(set) var all: [(name: String, item: Item)] = []
        private var places: [CodeUnitKey: Int] = [:]
        /// Mostly a row has the name of the one before.
        private var lastPlace: Int = 0

        mutating func item(named name: String, make: () throws(GraphError) -> Item) throws(GraphError) -> Item {
            if lastPlace < all.count, codeUnitsEqual(all[lastPlace].name, name) { return all[lastPlace].item }
            if places[CodeUnitKey(name)] == nil {
                try GraphManifest.requireRoom(forName: name, after: all.count)
                all.append((name, try make()))
                places[CodeUnitKey(name)] = all.count - 1
            }
            lastPlace = places[CodeUnitKey(name), default: 0]
            return all[lastPlace].item
        }
    }

    private final class Label {
        var members: GrowingBuffer<NodeIndex>
        var properties: Set<CodeUnitKey> = []

        init(_ job: Job) throws(GraphError) { members = try GrowingBuffer(job) }
    }

    private let job: Job
    private var numbering: NodeNumbering
    private var labels: ByName<Label> = ByName()
    private var columns: ByName<ColumnBuilder> = ByName()
    private var types: ByName<RelationshipSetBuilder> = ByName()

    init(_ job: Job) throws(GraphError) {
        self.job = job
        numbering = try NodeNumbering(job)
    }

    func index(of id: Int64) -> NodeIndex? { numbering.index(of: id) }

    /// Adds a node that is not there yet.
    func addNode(_ id: Int64, labels names: [String], properties: [MapEntry]) throws(GraphError) -> NodeIndex {
        let node = try numbering.add(id)
        for (name, value) in properties {
            let column = try columns.item(named: name) { () throws(GraphError) in try ColumnBuilder(name, job) }
            try column.set(value, of: Int(node))
        }
        for name in names.isEmpty ? [GraphManifest.noName] : names {
            let label = try labels.item(named: name) { () throws(GraphError) in try Label(job) }
            if label.members.elements.last != node { try label.members.append(node) }
            for (name, _) in properties { label.properties.insert(CodeUnitKey(name)) }
        }
        return node
    }

    func addRelationship(from source: NodeIndex, to target: NodeIndex, type: String?, properties: [MapEntry])
        throws(GraphError)
    {
        let builder = try types.item(named: type ?? GraphManifest.noName) { () throws(GraphError) in
            try RelationshipSetBuilder(job)
        }
        try builder.add(from: source, to: target)
        for (name, value) in properties { try builder.set(value, ofProperty: try builder.property(named: name)) }
    }

    /// - Parameter undirectedTypes: `*` stands for all.
    func parts(undirectedTypes: [String] = []) throws(GraphError) -> [Part] {
        let nodes = try numbering.finished()
        let count = nodes.count
        var parts = [Part(.nodes(nodes), named: "", nodeCount: count)]
        for (name, label) in labels.all {
            parts.append(Part(.label(try label.members.finished()), named: name, nodeCount: count))
        }
        for (name, column) in columns.all {
            let owners = labels.all.filter { $0.item.properties.contains(CodeUnitKey(name)) }.map(\.name)
            let content = Part.Content.nodeProperty(try column.finished(nodeCount: count))
            parts.append(Part(content, named: name, nodeCount: count, labels: owners))
        }
        for (name, builder) in types.all {
            let set = try builder.finished(isUndirected: undirectedTypes.contains("*") || undirectedTypes.has(name))
            parts.append(Part(.relationships(set), named: name, nodeCount: count))
        }
        return parts
    }
}

/// Numbers ids from 0, in a hash table with linear probing that is at most half full.
private struct NodeNumbering {
    private let job: Job
    private var ids: GrowingBuffer<Int64>
    private var slots: Buffer<NodeIndex>
    /// Random, since users choose the ids.
    private let seed: UInt64 = .random(in: 0 ... .max)

    init(_ job: Job) throws(GraphError) {
        self.job = job
        ids = try GrowingBuffer(job)
        slots = try job.buffer(repeating: .none, count: 64)
    }

    /// The one that has the id, or the free one for it.
    private func slot(of id: Int64) -> Int {
        var mixer = SplitMix(seed: seed ^ UInt64(bitPattern: id))
        var slot = mixer.number(below: slots.count)
        while slots[slot] != .none, ids[Int(slots[slot])] != id { slot = slot + 1 == slots.count ? 0 : slot + 1 }
        return slot
    }

    func index(of id: Int64) -> NodeIndex? {
        let index = slots[slot(of: id)]
        return index == .none ? nil : index
    }

    mutating func add(_ id: Int64) throws(GraphError) -> NodeIndex {
        guard ids.count + 1 < NodeIndex.none else {
            throw GraphError(.argumentError, "a graph cannot have more than \(ids.count) nodes: project fewer")
        }
        if 2 * ids.count >= slots.count {
            slots = try job.buffer(repeating: .none, count: 2 * slots.count)
            for index in 0..<ids.count { slots[slot(of: ids[index])] = NodeIndex(index) }
        }
        let index = NodeIndex(ids.count)
        let free = slot(of: id)
        invariant(slots[free] == .none, "the node \(id) is added twice")
        try ids.append(id)
        slots[free] = index
        return index
    }

    func finished() throws(GraphError) -> NodeSet {
        let ids = try ids.finished()
        let order = try job.buffer(count: ids.count) { NodeIndex($0) }
        var all = order.stretch(order.indices)
        all.sort { ids[$0] < ids[$1] }
        return NodeSet(ids: ids, order: order)
    }
}
