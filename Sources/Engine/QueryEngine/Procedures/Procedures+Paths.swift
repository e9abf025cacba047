internal import ProcedureAPI
internal import GraphModel
internal import Traversal

extension Procedure {
    static let pathProcedures = [
        Procedure(
            "martlet.cheapestPath",
            [
                Parameter("from", .node), Parameter("to", .node), Parameter("costProperty", .string),
                Parameter("types", .strings, byDefault: .list([])),
                Parameter("direction", .string, byDefault: .string("OUTGOING")),
            ], gives: ["path": .path, "cost": .float],
            "The path with the least sum of a property of its relationships; no row when there is no path."
        ) { frame, arguments throws(GraphError) in
            if arguments[0].isNull || arguments[1].isNull { return [] }
            let word = try arguments.string(4)
            let directions: [String: Direction] = ["OUTGOING": .outgoing, "INCOMING": .incoming, "BOTH": .both]
            guard let direction = directions[word.uppercased()] else {
                throw GraphError(.argumentError, "the direction is OUTGOING, INCOMING or BOTH, not \(word)")
            }
            let types = try arguments.strings(3)
            let first: PathExpander = types.first.map { .type($0, direction) } ?? .allTypes(direction)
            let search = GraphAlgorithms.dijkstra(
                types.dropFirst().reduce(first) { $0.adding($1, direction) }, cost: .property(try arguments.string(2)))
            let found = try search.findSinglePath(
                from: try arguments.node(0), to: try arguments.node(1), in: frame.transaction,
                control: frame.traversalControl)
            return found.map { [[.path($0.path), .float($0.weight)]] } ?? []
        }
    ]
}
