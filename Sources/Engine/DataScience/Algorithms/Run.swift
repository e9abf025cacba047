internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// One run of an algorithm: its input, and the ways for its result. Nodes are numbered as in the view.
final class Run {
    let job: Job
    let call: GraphCall
    /// For the mode `stream`.
    let emit: Emit
    private let request: RunRequest
    private let graph: NamedGraph
    private let view: GraphView
    private let wanted: Set<String>
    private(set) var reported: [String: Value] = ["postProcessingMillis": .integer(0)]
    /// What was not spent on the algorithm itself.
    private(set) var laterMilliseconds: Int = 0
    /// No estimate knows their lengths.
    private(set) var hasReadLists: Bool = false

    /// - Parameter wanted: the fields that the statement reads.
    init(
        _ request: RunRequest, _ graph: NamedGraph, _ view: GraphView, _ job: Job, _ call: GraphCall,
        wanted: Set<String>,
        emit: @escaping Emit
    ) {
        self.request = request
        self.graph = graph
        self.view = view
        self.job = job
        self.call = call
        self.wanted = wanted
        self.emit = emit
    }

    // MARK: Input

    var mode: Mode { request.mode }
    var topology: Topology { view.topology }
    var nodeCount: Int { topology.nodeCount }
    /// The node property that `mutate` or `write` makes.
    var madeProperty: String? { request.property }

    private func graphIndex(_ node: NodeIndex) -> NodeIndex { view.subset?.members[node] ?? node }

    func number(of node: NodeIndex) -> Int64 { graph.nodes.ids[graphIndex(node)] }

    func id(_ node: NodeIndex) -> Value { .integer(number(of: node)) }

    func ids(_ nodes: some Collection<NodeIndex>) throws(GraphError) -> Value {
        try call.context.requireRoom(forValueOf: nodes.count * MemoryLayout<Value>.stride)
        return .list(nodes.map(id))
    }

    func node(_ value: Value, in option: String) throws(GraphError) -> NodeIndex {
        let index = try graph.index(of: value, in: option)
        let place = view.subset?.places[index] ?? index
        guard place != .none else {
            throw GraphError(
                .argumentError, "the node \(graph.nodes.ids[index]) of `\(option)` has none of the nodeLabels")
        }
        return place
    }

    func nodes(_ values: [Value], in option: String) throws(GraphError) -> [NodeIndex] {
        try values.map { value throws(GraphError) in try node(value, in: option) }
    }

    func type(ofProperty name: String) throws(GraphError) -> ColumnType {
        graph.column(of: try graph.manifest.part(.nodeProperty, named: name)).type
    }

    /// - Parameter mayLack: whether a node may be without it.
    func column(_ name: String, mayLack: Bool = false) throws(GraphError) -> NodeColumn {
        var column = graph.column(of: try graph.manifest.part(.nodeProperty, named: name))
        if column.type.isList { hasReadLists = true }
        if let members = view.subset?.members { column = try column.gathered(members, job) }
        if !mayLack, let lacking = (0..<nodeCount).first(where: column.isMissing) {
            throw GraphError(
                .argumentError,
                "the node \(number(of: NodeIndex(lacking))) has no `\(name)`: project a defaultValue, or leave it out by nodeLabels"
            )
        }
        return column
    }

    /// A property that each node has as a number.
    func numbers(_ name: String) throws(GraphError) -> Buffer<Double> {
        switch try column(name) {
        case .floats(let numbers): return numbers
        case .integers(let numbers): return try job.buffer(count: numbers.count) { Double(numbers[$0]) }
        case .integerLists, .floatLists:
            throw GraphError(.argumentError, "the node property `\(name)` has lists, and numbers are needed")
        }
    }

    // MARK: Statistics

    func isWanted(_ field: String) -> Bool { wanted.contains(field) }

    func report(_ field: String, _ value: Value) { reported[field] = value }

    /// - Parameter numbers: called only if the statement reads the field. They are sorted in place.
    func report(_ field: String, _ distribution: Distribution, _ numbers: () throws(GraphError) -> Buffer<Double>)
        throws(GraphError)
    {
        guard isWanted(field) else { return }
        try timing("postProcessingMillis") { () throws(GraphError) in
            report(field, distribution.describe(try numbers()))
        }
    }

    private func timing(_ field: String, _ body: () throws(GraphError) -> Void) throws(GraphError) {
        let stopwatch = Stopwatch()
        try body()
        let milliseconds = stopwatch.milliseconds
        laterMilliseconds += milliseconds
        report(field, .count(milliseconds))
    }

    // MARK: Node properties

    /// Hands over a value for each node, as the mode says. Missing values are left out.
    ///
    /// - Parameter isNew: whether the database lacks the value of a node.
    func give(_ column: NodeColumn, isNew: (Int) -> Bool = { _ in true }) throws(GraphError) {
        switch mode {
        case .stats: return
        case .stream:
            for node in 0..<nodeCount where !column.isMissing(node) {
                try job.step()
                guard try emit([id(NodeIndex(node)), column[node]]) else { return }
            }
        case .mutate: try timing("mutateMillis") { () throws(GraphError) in try mutate(column) }
        case .write: try timing("writeMillis") { () throws(GraphError) in try write(column, isNew) }
        }
    }

    private func mutate(_ column: NodeColumn) throws(GraphError) {
        let whole =
            try view.subset.map { subset throws(GraphError) in try column.gathered(subset.places, job) } ?? column
        let labels = (view.selection.labels ?? graph.manifest.parts(.label)).map(\.name)
        let part = Part(
            .nodeProperty(whole), named: request.property ?? "", nodeCount: graph.nodes.count, labels: labels)
        try call.add(part, to: graph.manifest, job)
        report("nodePropertiesWritten", .count((0..<nodeCount).count { !column.isMissing($0) }))
    }

    private func write(_ column: NodeColumn, _ isNew: (Int) -> Bool) throws(GraphError) {
        let writer = try StoreWriter(for: graph.manifest, call)
        let key = request.property ?? ""
        try job.begin("Writing", stepCount: graph.nodes.count)
        // By id, so that a batch changes few ranges.
        for index in graph.nodes.order {
            try job.step()
            let node = view.subset?.places[index] ?? index
            guard node != .none, !column.isMissing(Int(node)), isNew(Int(node)) else { continue }
            try writer.add([(key, column[Int(node)])], of: graph.nodes.ids[index])
        }
        try writer.flush()
        report("nodePropertiesWritten", .count(writer.propertyCount))
    }

    // MARK: Relationships

    /// - Parameter more: further properties, which only `write` keeps.
    typealias AddRelationship = (_ source: NodeIndex, _ target: NodeIndex, _ score: Double, _ more: [MapEntry])
        throws(GraphError) -> Void

    /// Keeps the relationships that `body` adds, in the modes `mutate` and `write`. In the others it is not called.
    func keepRelationships(_ body: (AddRelationship) throws(GraphError) -> Void) throws(GraphError) {
        guard let type = request.relationshipType else { return }
        try timing("\(mode.rawValue)Millis") { () throws(GraphError) in
            let count = mode == .write ? try write(type, body) : try mutate(type, body)
            report("relationshipsWritten", .count(count))
        }
    }

    private func mutate(_ type: String, _ body: (AddRelationship) throws(GraphError) -> Void) throws(GraphError) -> Int
    {
        let builder = try RelationshipSetBuilder(job)
        let property = try request.property.map(builder.property)
        try body { source, target, score, _ throws(GraphError) in
            try job.step()
            try builder.add(from: graphIndex(source), to: graphIndex(target))
            if let property { try builder.set(score, ofProperty: property) }
        }
        let set = try builder.finished(isUndirected: false)
        let part = Part(.relationships(set), named: type, nodeCount: graph.nodes.count)
        try call.add(part, to: graph.manifest, job)
        return set.count
    }

    private func write(_ type: String, _ body: (AddRelationship) throws(GraphError) -> Void) throws(GraphError) -> Int {
        let writer = try StoreWriter(for: graph.manifest, relationshipType: type, call)
        try body { source, target, score, more throws(GraphError) in
            try job.step()
            let own: [MapEntry] = request.property.map { [($0, .float(score))] } ?? []
            try writer.add(own + more, of: number(of: source), to: number(of: target))
        }
        try writer.flush()
        return writer.entityCount
    }

    /// A path through nodes of the database, over relationships that exist only in the result. Null unless the statement reads
    /// the field `path`, and the nodes are there.
    ///
    /// - Parameter costs: up to each node. A relationship gets the cost of its own hop.
    func path(through nodes: some Collection<NodeIndex>, type: String, costs: [Double]? = nil) throws(GraphError)
        -> Value
    {
        guard isWanted("path"), graph.manifest.hasStoredNodes, !nodes.isEmpty else { return .null }
        let transaction = call.context.transaction
        let virtualByteCount = 128
        // The transaction keeps them.
        try call.context.hold(nodes.count * virtualByteCount)
        let ids = nodes.map { NodeID(UInt64(bitPattern: number(of: $0))) }
        guard ids.allSatisfy(transaction.nodeExists) else { return .null }
        let relationships = (1..<ids.count).map { place in
            let properties: [MapEntry] = costs.map { [("cost", .float($0[place] - $0[place - 1]))] } ?? []
            return transaction.addVirtualRelationship(
                type: type, from: ids[place - 1], to: ids[place], properties: properties)
        }
        return .path(Path(nodes: ids, relationships: relationships))
    }
}
