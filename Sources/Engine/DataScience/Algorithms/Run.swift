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
    /// Whether it has taken what no estimate knows, such as lists of any length.
    var exceedsEstimates: Bool = false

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
        try view.node(value, of: graph, in: option)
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
        if column.type.isList { exceedsEstimates = true }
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

    /// For each node the numbers of some properties, one after the other.
    func vectors(of properties: [String]) throws(GraphError) -> Lists<Double> {
        let columns = try properties.map { name throws(GraphError) in try column(name) }
        let starts = try job.buffer(repeating: 0, count: nodeCount + 1)
        let elements: Buffer<Double> = try job.buffer(uninitializedCount: columns.reduce(0) { $0 + $1.elementCount })
        var count = 0
        for node in 0..<nodeCount {
            for column in columns {
                for place in 0..<column.width(of: node) {
                    elements[count] = column.number(of: node, at: place)
                    count += 1
                }
            }
            starts[node + 1] = count
            try job.step()
        }
        return Lists(starts: starts, elements: elements)
    }

    /// Which nodes an option chooses, by a label, by nodes or by their ids.
    func marks(_ chosen: Value, in option: String) throws(GraphError) -> Buffer<Bool> {
        if case .string(let name) = chosen {
            let label = try graph.manifest.part(.label, named: name.text)
            return try job.buffer(count: nodeCount) { graph.has(label, graphIndex(NodeIndex($0))) }
        }
        let isChosen = try job.buffer(repeating: false, count: nodeCount)
        for node in try nodes(chosen.asElements, in: option) { isChosen[node] = true }
        return isChosen
    }

    /// The same nodes with the relationships of one type.
    func topology(ofType name: String) throws(GraphError) -> Topology {
        let selection = try Selection(of: graph.manifest, labels: request.labels, types: [name], weight: nil)
        exceedsEstimates = true
        return try GraphView(selection, of: graph, job).topology
    }

    // MARK: Statistics

    func isWanted(_ field: String) -> Bool { wanted.contains(field) }

    var wantsPaths: Bool { isWanted("path") || isWanted("route") }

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

    typealias NamedColumn = (name: String, column: NodeColumn)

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
        case .mutate, .write: try keep([(request.property ?? "", column)], isNew: isNew)
        }
    }

    /// Makes node properties in the modes `mutate` and `write`.
    func keep(_ columns: [NamedColumn], isNew: (Int) -> Bool = { _ in true }) throws(GraphError) {
        guard mode == .mutate || mode == .write else { return }
        try timing("\(mode.rawValue)Millis") { () throws(GraphError) in
            let count = mode == .write ? try write(columns, isNew) : try mutate(columns)
            report("nodePropertiesWritten", .count(count))
        }
    }

    private func mutate(_ columns: [NamedColumn]) throws(GraphError) -> Int {
        for (name, _) in columns { try graph.manifest.requireNone(.nodeProperty, named: name) }
        let labels = (view.selection.labels ?? graph.manifest.parts(.label)).map(\.name)
        var count = 0
        for (name, column) in columns {
            let whole =
                try view.subset.map { subset throws(GraphError) in try column.gathered(subset.places, job) } ?? column
            let part = Part(.nodeProperty(whole), named: name, nodeCount: graph.nodes.count, labels: labels)
            try call.add(part, to: graph.manifest, job)
            count += (0..<nodeCount).count { !column.isMissing($0) }
        }
        return count
    }

    private func write(_ columns: [NamedColumn], _ isNew: (Int) -> Bool) throws(GraphError) -> Int {
        let writer = try StoreWriter(for: graph.manifest, call)
        try job.begin("Writing", stepCount: graph.nodes.count)
        // By id, so that a batch changes few ranges.
        for index in graph.nodes.order {
            try job.step()
            let node = view.subset?.places[index] ?? index
            guard node != .none, isNew(Int(node)) else { continue }
            let properties: [MapEntry] = columns.compactMap { name, column in
                column.isMissing(Int(node)) ? nil : (name, column[Int(node)])
            }
            if !properties.isEmpty { try writer.add(properties, of: graph.nodes.ids[index]) }
        }
        try writer.flush()
        return writer.propertyCount
    }

    /// Hands over several values for each node. A stream has them in a map.
    func give(_ columns: [NamedColumn]) throws(GraphError) {
        try keep(columns)
        for node in 0..<nodeCount where mode == .stream {
            try job.step()
            guard try emit([id(NodeIndex(node)), .map(MapValue(columns.map { ($0.name, $0.column[node]) }))]) else {
                return
            }
        }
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
        let writer = try StoreWriter(.relationships(type: type), for: graph.manifest, call)
        try body { source, target, score, more throws(GraphError) in
            try job.step()
            let own: [MapEntry] = request.property.map { [($0, .float(score))] } ?? []
            try writer.add(own + more, of: number(of: source), to: number(of: target))
        }
        try writer.flush()
        return writer.entityCount
    }

    /// A path through nodes of the database, over relationships that exist only in the result. Null unless the statement reads
    /// the field `path` or `route`, and the nodes are there.
    ///
    /// - Parameter costs: up to each node. A relationship gets the cost of its own hop.
    func path(through nodes: some Collection<NodeIndex>, type: String, costs: [Double]? = nil) throws(GraphError)
        -> Value
    {
        guard wantsPaths, graph.manifest.hasStoredNodes, !nodes.isEmpty else { return .null }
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
