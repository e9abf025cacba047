internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.neighbors.*`: the nodes around one node, by their distance. The node itself is never among them.
enum NeighborProcedures {
    /// `byhop` gives a row for each distance, also for those that no node has.
    private static let distanceMaximumOfRows = 1_000_000
    /// Roughly what a node takes in the set and in its level.
    private static let nodeByteCount = 48

    static let all: [UserProcedure] = [
        procedure("tohop", ["node": .node], "The nodes up to a distance.") { levels, _ in
            levels.joined().sorted().map { [.node($0)] }
        },
        procedure("tohop.count", ["value": .integer], "The number of nodes up to a distance.") { levels, _ in
            [[.count(levels.joined().count)]]
        },
        procedure("athop", ["node": .node], "The nodes at a distance.") { levels, distance in
            levels.dropFirst(distance - 1).joined().map { [.node($0)] }
        },
        procedure("athop.count", ["value": .integer], "The number of nodes at a distance.") { levels, distance in
            [[.count(levels.dropFirst(distance - 1).joined().count)]]
        },
        procedure("byhop", ["nodes": .nodes], "For each distance up to one, the nodes there.") {
            levels, distance throws(GraphError) in
            try padded(levels, to: distance).map { [.list($0.map(Value.node))] }
        },
        procedure("byhop.count", ["value": .list], "For each distance up to one, the number of nodes there.") {
            levels, distance throws(GraphError) in [[.list(try padded(levels, to: distance).map { .count($0.count) })]]
        },
    ]

    private static func procedure(
        _ name: String, _ fields: KeyValuePairs<String, SignatureType>, _ summary: String,
        _ rows: @escaping @Sendable (_ levels: [[NodeID]], _ distance: Int) throws(GraphError) -> [[Value]]
    ) -> UserProcedure {
        UserProcedure(
            "apoc.neighbors.\(name)", [.node("node"), .string("relTypes", ""), .integer("distance", 1)], gives: fields,
            summary
        ) {
            context, arguments throws(GraphError) in
            let types = arguments[1].scalarText
            let distance = Int(try arguments.integer(2))
            // As in APOC, no types mean no relationships. `>` or `<` alone takes all of one direction.
            if arguments[0].isNull || types.isEmpty || distance < 1 { return [] }
            return try rows(
                levels(around: arguments.node(0), RelationshipFilter(types, context), distance, context), distance)
        }
    }

    /// Breadth first. Each level is sorted, and none is empty.
    private static func levels(
        around start: NodeID, _ filter: RelationshipFilter, _ distance: Int, _ context: any ProcedureContext
    )
        throws(GraphError) -> [[NodeID]]
    {
        var seen: Set = [start]
        var levels: [[NodeID]] = []
        defer { context.release((seen.count - 1) * nodeByteCount) }
        while levels.count < distance {
            var next: [NodeID] = []
            for node in levels.last ?? [start] {
                for relationship in try filter.relationships(of: node) {
                    let other = relationship.start == node ? relationship.end : relationship.start
                    guard seen.insert(other).inserted else { continue }
                    try context.hold(nodeByteCount)
                    next.append(other)
                }
            }
            if next.isEmpty { break }
            levels.append(next.sorted())
        }
        return levels
    }

    private static func padded(_ levels: [[NodeID]], to distance: Int) throws(GraphError) -> [[NodeID]] {
        guard distance <= distanceMaximumOfRows else {
            throw GraphError(
                .argumentError,
                "apoc.neighbors.byhop: `distance` is \(distance), and may be \(distanceMaximumOfRows) at most")
        }
        return levels + repeatElement([], count: distance - levels.count)
    }
}
