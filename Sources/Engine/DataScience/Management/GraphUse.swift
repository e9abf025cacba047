internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

/// A named graph with its data, for a procedure that has its name as an argument.
struct GraphUse {
    let graph: NamedGraph
    let job: Job
    let options: Configuration
    let stopwatch: Stopwatch = Stopwatch()
    private let listing: JobList.Listing?

    /// - Parameter options: the procedure has read its own.
    /// - Parameter namePlace: of the argument that names the graph.
    init(_ arguments: Arguments, _ options: Configuration, _ call: GraphCall, namePlace: Int = 0) throws(GraphError) {
        (job, listing) = try call.beginJob(options)
        let owner = try options.string("username")
        try options.finish()
        graph = try call.graph(try call.manifest(try arguments.string(namePlace), of: owner), job)
        self.options = options
    }

    var manifest: GraphManifest { graph.manifest }

    func id(_ node: NodeIndex) -> Value { .integer(graph.nodes.ids[node]) }
}

extension Parameter {
    /// Labels or types.
    static func allByDefault(_ name: String) -> Parameter { .any(name, .strings(["*"])) }
}

extension Arguments {
    /// A name, or a list of them. Null stands for all.
    func namesOrAll(_ index: Int, _ noun: String) throws(GraphError) -> [String] {
        self[index].isNull ? ["*"] : try self[index].asStrings(noun)
    }
}
