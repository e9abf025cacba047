internal import GraphAlgorithms
internal import GraphModel
internal import Synchronization

/// The ids of a graph's nodes.
struct NodeSet: Sendable {
    let ids: Buffer<Int64>
    /// The nodes by rising id.
    let order: Buffer<NodeIndex>

    var count: Int { ids.count }

    func index(of id: Int64) -> NodeIndex? {
        let place = order.partitionPoint { ids[$0] >= id }
        return place < count && ids[order[place]] == id ? order[place] : nil
    }
}

/// What is known of a ``Part`` without its data.
struct PartForm: Sendable, Equatable {
    enum Shape: Sendable, Equatable {
        case nodes
        case label(memberCount: Int)
        /// - Parameter labels: those whose nodes are said to have it.
        case nodeProperty(ColumnType, elementCount: Int, labels: [String])
        case relationships(count: Int, isUndirected: Bool, properties: [String])
    }

    enum Kind: String, Sendable {
        case nodes
        case label = "node label"
        case nodeProperty = "node property"
        case relationships = "relationship type"
    }

    /// Random, so no other part has had it.
    let id: UInt64
    let name: String
    let nodeCount: Int
    let shape: Shape

    var kind: Kind {
        switch shape {
        case .nodes: .nodes
        case .label: .label
        case .nodeProperty: .nodeProperty
        case .relationships: .relationships
        }
    }

    func isNamed(_ other: String, as wanted: Kind) -> Bool { kind == wanted && codeUnitsEqual(name, other) }

    /// An undirected one counts twice.
    var relationshipCount: Int {
        guard case .relationships(let count, let isUndirected, _) = shape else { return 0 }
        return isUndirected ? 2 * count : count
    }

    /// The labels of a node property, or the properties of relationships.
    var relatedNames: [String] {
        switch shape {
        case .nodes, .label: []
        case .nodeProperty(_, _, let names), .relationships(_, _, let names): names
        }
    }

    var byteCount: Int {
        let index = MemoryLayout<NodeIndex>.stride
        let number = MemoryLayout<Double>.stride
        return switch shape {
        case .nodes: nodeCount * (number + index)
        case .label(let memberCount): memberCount * index
        case .nodeProperty(let type, let elementCount, _): (elementCount + (type.isList ? nodeCount + 1 : 0)) * number
        case .relationships(let count, _, let properties): count * (2 * index + properties.count * number)
        }
    }
}

/// The nodes of a graph, or one of its labels, node properties or relationship types. It never changes, so members copy it once.
final class Part: Sendable {
    enum Content: Sendable {
        case nodes(NodeSet)
        /// The nodes that have it, in rising order.
        case label(Buffer<NodeIndex>)
        case nodeProperty(NodeColumn)
        case relationships(RelationshipSet)
    }

    let form: PartForm
    let content: Content
    /// False for one from another member, until its indexes have been looked at.
    private let isChecked: Atomic<Bool>

    /// - Parameter labels: for a node property.
    init(_ content: Content, named name: String, nodeCount: Int, labels: [String] = []) {
        let shape: PartForm.Shape =
            switch content {
            case .nodes: .nodes
            case .label(let members): .label(memberCount: members.count)
            case .nodeProperty(let column):
                .nodeProperty(column.type, elementCount: column.elementCount, labels: labels)
            case .relationships(let set):
                .relationships(count: set.count, isUndirected: set.isUndirected, properties: set.properties.map(\.name))
            }
        form = PartForm(id: .random(in: 0 ... .max), name: name, nodeCount: nodeCount, shape: shape)
        self.content = content
        isChecked = Atomic(true)
        invariant(arrays.reduce(0) { $0 + $1.count } == form.byteCount, "a part has another size than its form")
    }

    /// One to be filled by ``write(_:at:)``.
    init(toReceive form: PartForm, _ job: Job) throws(GraphError) {
        func buffer<Element>(_ count: Int) throws(GraphError) -> Buffer<Element> {
            try job.buffer(uninitializedCount: count)
        }
        func lists<Element>(_ count: Int) throws(GraphError) -> Lists<Element> {
            Lists(starts: try buffer(form.nodeCount + 1), elements: try buffer(count))
        }
        switch form.shape {
        case .nodes: content = .nodes(NodeSet(ids: try buffer(form.nodeCount), order: try buffer(form.nodeCount)))
        case .label(let count): content = .label(try buffer(count))
        case .nodeProperty(.integer, let count, _): content = .nodeProperty(.integers(try buffer(count)))
        case .nodeProperty(.float, let count, _): content = .nodeProperty(.floats(try buffer(count)))
        case .nodeProperty(.integerList, let count, _): content = .nodeProperty(.integerLists(try lists(count)))
        case .nodeProperty(.floatList, let count, _): content = .nodeProperty(.floatLists(try lists(count)))
        case .relationships(let count, let isUndirected, let names):
            let properties = try names.map { name throws(GraphError) in
                RelationshipSet.Property(name: name, values: try buffer(count))
            }
            content = .relationships(
                RelationshipSet(
                    ends: .lists(sources: try buffer(count), targets: try buffer(count)), properties: properties,
                    isUndirected: isUndirected))
        }
        self.form = form
        isChecked = Atomic(false)
    }

    // MARK: Bytes

    private var arrays: [PartArray] {
        let buffers: [BufferBytes] =
            switch content {
            case .nodes(let nodes): [nodes.ids.bytes, nodes.order.bytes]
            case .label(let members): [members.bytes]
            case .nodeProperty(.integers(let numbers)): [numbers.bytes]
            case .nodeProperty(.floats(let numbers)): [numbers.bytes]
            case .nodeProperty(.integerLists(let lists)): [lists.starts.bytes, lists.elements.bytes]
            case .nodeProperty(.floatLists(let lists)): [lists.starts.bytes, lists.elements.bytes]
            case .relationships(let set): set.properties.map(\.values.bytes)
            }
        guard case .relationships(let set) = content else { return buffers.map(PartArray.buffer) }
        return PartArray.both(set.ends) + buffers.map(PartArray.buffer)
    }

    /// The arrays count as one, end to end. What lies behind that is left out.
    private func forEachArray(in range: Range<Int>, _ body: (PartArray, _ within: Range<Int>, _ start: Int) -> Void) {
        var start = 0
        for array in arrays {
            let overlap = range.clamped(to: start..<start + array.count)
            if !overlap.isEmpty { body(array, overlap.lowerBound - start..<overlap.upperBound - start, start) }
            start += array.count
        }
    }

    func read(_ range: Range<Int>) -> [UInt8] {
        var bytes: [UInt8] = []
        forEachArray(in: range) { array, within, _ in array.append(within, to: &bytes) }
        return bytes
    }

    func write(_ bytes: [UInt8], at offset: Int) {
        forEachArray(in: offset..<offset + bytes.count) { array, within, start in
            array.write(bytes[(start + within.lowerBound - offset)...].prefix(within.count), at: within.lowerBound)
        }
    }

    /// Throws `.corrupt` if an index leads out of its array.
    func check() throws(GraphError) {
        if isChecked.load(ordering: .relaxed) { return }
        func areNodes(_ nodes: Buffer<NodeIndex>) -> Bool { nodes.allSatisfy { $0 < form.nodeCount } }
        func areStarts(_ starts: Buffer<Int>, of count: Int) -> Bool {
            starts.first == 0 && starts.last == count && zip(starts, starts.dropFirst()).allSatisfy(<=)
        }
        let isSound =
            switch content {
            case .nodes(let nodes): areNodes(nodes.order)
            case .label(let members): areNodes(members)
            case .nodeProperty(.integerLists(let lists)): areStarts(lists.starts, of: lists.elements.count)
            case .nodeProperty(.floatLists(let lists)): areStarts(lists.starts, of: lists.elements.count)
            case .nodeProperty(let column): column.elementCount == form.nodeCount
            case .relationships(let set):
                if case .lists(let sources, let targets) = set.ends {
                    areNodes(sources) && areNodes(targets)
                } else {
                    false
                }
            }
        guard isSound else {
            throw GraphError(
                .corrupt,
                "the \(form.kind.rawValue) `\(form.name)` of a graph has arrived damaged: project the graph again")
        }
        isChecked.store(true, ordering: .relaxed)
    }
}
