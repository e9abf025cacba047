internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

/// Where a result goes.
enum Mode: String, CaseIterable, Sendable {
    /// To the client.
    case stream
    /// Nowhere: the client gets a summary.
    case stats
    /// Into the named graph.
    case mutate
    /// Into the database.
    case write
}

/// An algorithm whose options have been read.
struct Computation {
    /// Without the view and a column of results.
    let footprint: Footprint
    let compute: (Run) throws(GraphError) -> Void

    init(_ footprint: Footprint, _ compute: @escaping (Run) throws(GraphError) -> Void) {
        self.footprint = footprint
        self.compute = compute
    }
}

/// One algorithm, of which a procedure and its estimate are made for each mode.
struct Algorithm: Sendable {
    /// What `mutate` and `write` make.
    enum Product: Sendable {
        case nodeProperty
        /// Node properties that the algorithm names.
        case ownNodeProperties
        /// With a property that the options name.
        case scoredRelationships
        /// - Parameter property: their one property, if they have any.
        case relationships(property: String?)
    }

    typealias Configure = @Sendable (Configuration, Mode) throws(GraphError) -> Computation

    let name: String
    private let summary: String
    private let modes: [Mode]
    let product: Product
    let takesWeights: Bool
    private let streamFields: [Field]
    private let statistics: [Field]
    private let configure: Configure

    init(
        _ name: String, _ summary: String, modes: [Mode] = Mode.allCases, makes product: Product = .nodeProperty,
        takesWeights: Bool = true, streams: [Field], tells statistics: [Field] = [], _ configure: @escaping Configure
    ) {
        self.name = name
        self.summary = summary
        self.modes = modes
        self.product = product
        self.takesWeights = takesWeights
        streamFields = streams
        self.statistics = statistics
        self.configure = configure
    }

    var procedures: [GraphProcedure] { modes.flatMap { [procedure(in: $0), estimate(of: $0)] } }

    /// - Parameter ownName: for one that has no mode in its name.
    func procedure(in mode: Mode, named ownName: String? = nil) -> GraphProcedure {
        let fields = fields(in: mode)
        let body: GraphProcedure.Body =
            mode == .stream
            ? .stream { call, arguments, emit throws(GraphError) in
                try withoutActuallyEscaping(emit) { emit throws(GraphError) in
                    _ = try run(in: mode, fields, call, arguments, emit)
                }
            }
            : .rows { call, arguments throws(GraphError) in [try run(in: mode, fields, call, arguments) { _ in true }] }
        var procedure = GraphProcedure(
            ownName ?? "\(name).\(mode.rawValue)", [.graphName, .configuration], fields,
            mode == .write ? .write : .read,
            summary, body)
        procedure.commitsBatches = mode == .write
        return procedure
    }

    private func fields(in mode: Mode) -> [Field] {
        if mode == .stream { return streamFields }
        var fields = statistics
        if mode != .stats {
            fields += Field.list([product.isOfNodes ? "nodePropertiesWritten" : "relationshipsWritten": .integer])
            fields += Field.list(["\(mode.rawValue)Millis": .integer])
        }
        return fields
            + Field.list([
                "preProcessingMillis": .integer, "computeMillis": .integer, "postProcessingMillis": .integer,
                "configuration": .map,
            ])
    }

    /// Returns the row of a mode that has one.
    private func run(
        in mode: Mode, _ fields: [Field], _ call: GraphCall, _ arguments: Arguments, _ emit: @escaping Emit
    )
        throws(GraphError) -> [Value]
    {
        let stopwatch = Stopwatch()
        let options = try Configuration(arguments[1])
        let (job, listing) = try call.beginJob(options)
        defer { withExtendedLifetime(listing) {} }
        let request = try RunRequest(options, for: self, mode)
        let computation = try configure(options, mode)
        try options.finish()

        let manifest = try call.manifest(try arguments.string(0), of: request.owner)
        try request.requirePlace(in: manifest)
        let selection = try request.selection(in: manifest)
        let graph = try call.graph(manifest, job)
        let fetchedByteCount = job.account.byteCount
        let view = try call.catalog.view(selection, of: graph, job)
        let wanted = Set(fields.indices.filter(arguments.isYielded).map { fields[$0].name })
        let run = Run(request, graph, view, job, call, wanted: wanted, emit: emit)
        let preparation = stopwatch.milliseconds
        try computation.compute(run)

        var estimate = Estimate(of: manifest, Selection(ofAllNodesIn: selection))
        add(computation, threadCount: job.concurrency, to: &estimate)
        let usedByteCount = job.account.peakByteCount - fetchedByteCount
        invariant(
            usedByteCount <= estimate.mostByteCount || run.exceedsEstimates,
            "\(name) has taken \(usedByteCount) bytes, and its estimate is \(estimate.mostByteCount)")

        run.report("preProcessingMillis", .count(preparation))
        run.report("computeMillis", .count(stopwatch.milliseconds - preparation - run.laterMilliseconds))
        run.report("configuration", options.asValue)
        return mode == .stream ? [] : fields.map { run.reported[$0.name] ?? .null }
    }

    // MARK: Estimates

    private func add(_ computation: Computation, threadCount: Int, to estimate: inout Estimate) {
        estimate.add("rows", .view, isKept: true)
        estimate.add("algorithm", computation.footprint, threadCount: threadCount)
        estimate.add("result", .result)
    }

    private func estimate(of mode: Mode) -> GraphProcedure {
        GraphProcedure(
            "\(name).\(mode.rawValue).estimate", [.any("graphNameOrConfiguration"), .map("algoConfiguration")],
            Estimate.fields, .read, "The memory that `\(name).\(mode.rawValue)` would take.",
            .rows { call, arguments throws(GraphError) in
                let options = try Configuration(arguments[1])
                let (job, _) = try call.beginJob(options)
                let request = try RunRequest(options, for: self, mode)
                let computation = try configure(options, mode)
                try options.finish()
                var estimate = try Self.graph(arguments[0], request, call)
                add(computation, threadCount: job.concurrency, to: &estimate)
                return [estimate.row(call)]
            })
    }

    /// - Parameter graph: a name, or a map that describes a projection.
    private static func graph(_ graph: Value, _ request: RunRequest, _ call: GraphCall) throws(GraphError) -> Estimate {
        if case .string(let name) = graph {
            let manifest = try call.manifest(name.text, of: request.owner)
            try call.requireVisible(manifest)
            return Estimate(of: manifest, try request.selection(in: manifest))
        }
        let options = try Configuration(graph, named: "graphNameOrConfiguration")
        return try Estimate(
            ofNodes: options.value("nodeProjection") ?? .string("*"),
            relationships: options.value("relationshipProjection") ?? .string("*"), options, call)
    }
}

extension Algorithm.Product {
    var isOfNodes: Bool {
        switch self {
        case .nodeProperty, .ownNodeProperties: true
        case .scoredRelationships, .relationships: false
        }
    }
}

/// The options that all algorithms have.
struct RunRequest {
    let mode: Mode
    let owner: String?
    /// Of what `mutate` or `write` makes; nil where it has none.
    private(set) var property: String?
    private(set) var relationshipType: String?
    let labels: [String]
    private let types: [String]
    private let weight: String?

    init(_ options: Configuration, for algorithm: Algorithm, _ mode: Mode) throws(GraphError) {
        self.mode = mode
        owner = try options.string("username")
        labels = try options.strings("nodeLabels", ["*"])
        types = try options.strings("relationshipTypes", ["*"])
        weight = algorithm.takesWeights ? try options.string("relationshipWeightProperty") : nil
        guard mode == .mutate || mode == .write else { return }
        if mode == .write { try options.takeWriteConcurrency() }
        if !algorithm.product.isOfNodes { relationshipType = try options.newName("\(mode.rawValue)RelationshipType") }
        switch algorithm.product {
        case .nodeProperty, .scoredRelationships: property = try options.newName("\(mode.rawValue)Property")
        case .relationships(let fixed): property = fixed
        case .ownNodeProperties: break
        }
    }

    func selection(in graph: GraphManifest) throws(GraphError) -> Selection {
        try Selection(of: graph, labels: labels, types: types, weight: weight)
    }

    /// Throws now what would be refused after the work.
    func requirePlace(in graph: GraphManifest) throws(GraphError) {
        if mode == .write { try StoreWriter.requireStoredNodes(in: graph) }
        guard mode == .mutate, let name = relationshipType ?? property else { return }
        try graph.requireNone(relationshipType == nil ? .nodeProperty : .relationships, named: name)
    }
}

extension Configuration {
    /// It is an upper bound, and one thread writes.
    func takeWriteConcurrency() throws(GraphError) { _ = try integer("writeConcurrency", 1, in: 1 ... .max) }

    /// It says how threads share the nodes, and changes no result.
    func takePartitioning() throws(GraphError) { _ = try string("partitioning") }

    /// It says how many nodes a thread takes at once, and changes no result.
    func takeBatchSize() throws(GraphError) { _ = try integer("batchSize", 10_000, in: 1 ... .max) }

    /// `mutateProperty` or `writeProperty` of an algorithm that names its own properties.
    func prefix(in mode: Mode) throws(GraphError) -> String {
        guard mode == .mutate || mode == .write else { return "" }
        return try string("\(mode.rawValue)Property") ?? ""
    }
}
