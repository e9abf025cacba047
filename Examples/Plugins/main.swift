import MartletServer

// The three samples of chapter 10 of the Neo4j 1.8 manual. The argument is a properties file.
var configuration = ServerConfiguration(file: CommandLine.arguments.dropFirst().first)

configuration.extensions.addProcedure("example.allNodes", yields: ["node"], needs: .read) { call in
    var rows: [[Value]] = []
    call.transaction.forEachNode { rows.append([.node($0.id)]) }
    return rows
}

configuration.extensions.addProcedure(
    "example.shortestPaths", parameters: ["source", "target", "depth"], yields: ["path"], needs: .read
) { (call, source: NodeID, target: NodeID, depth: Int?) in
    let finder = GraphAlgorithms.shortestPath(maxDepth: depth ?? 4)
    return try finder.findAllPaths(from: source, to: target, in: call.transaction).map { [.path($0)] }
}

try configuration.addRoute("GET", "/examples/unmanaged/helloworld/{nodeId}", needs: .anyUser) { request, _ in
    .text("Hello World, nodeId=\(request.parameters["nodeId"] ?? "")")
}

try await GraphDatabase.open(configuration).serve()
