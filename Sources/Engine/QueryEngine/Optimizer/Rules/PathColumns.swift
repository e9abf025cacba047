internal import Cypher
internal import GraphModel

/// The nodes and relationships of a path, each in a column of its own. Expressions then need neither the path nor a list.
///
/// A variable length has columns for its greatest length. A shorter path has `noID` in some of them.
struct PathColumns: Sendable {
    var nodes: [Slot] = []
    var relationships: [Slot] = []
    /// Those that never have `noID`.
    var certain: Set<Slot> = []

    var all: [Slot] { nodes + relationships }

    /// A variable length that may be longer has no columns.
    static let hopCountMaximum = 8

    /// Makes the list of the entities in some columns.
    static func list(of columns: [Slot]) -> Evaluator {
        { frame, row in .list(frame.batch.entities(in: columns, row)) }
    }

    var relationshipList: Compiled {
        Compiled(evaluate: Self.list(of: relationships), slots: Set(relationships), text: "relationships")
    }

    /// For the hops of a variable length, the list of the nodes at which they end. With the first node of the pattern, the
    /// list of those at which they begin.
    func nodeList(from first: Slot?) -> Compiled {
        let columns = (first.map { [$0] } ?? []) + nodes
        let evaluate: Evaluator = { frame, row in
            let entities = frame.batch.entities(in: columns, row)
            return .list(first == nil ? entities : entities.dropLast())
        }
        return Compiled(evaluate: evaluate, slots: Set(columns), text: "nodes")
    }

    var path: Compiled {
        let evaluate: Evaluator = { [nodes, relationships] frame, row in
            func entities<ID>(_ columns: [Slot], _ make: (UInt64) -> ID) -> [ID] {
                var entities: [ID] = []
                entities.reserveCapacity(columns.count)
                for slot in columns {
                    let id = frame.batch.columns[slot.index].ids[row]
                    if id != noID { entities.append(make(id)) }
                }
                return entities
            }
            if frame.batch.columns[nodes[0].index].ids[row] == noID { return .null }
            return .path(
                Path(
                    nodes: entities(nodes) { NodeID($0) }, relationships: entities(relationships) { RelationshipID($0) }
                ))
        }
        return Compiled(evaluate: evaluate, slots: Set(all), text: "path")
    }
}

extension Batch {
    fileprivate func entities(in columns: [Slot], _ row: Int) -> [Value] {
        var entities: [Value] = []
        entities.reserveCapacity(columns.count)
        for slot in columns where self.columns[slot.index].ids[row] != noID { entities.append(value(slot, row)) }
        return entities
    }
}

extension Step.Expansion {
    /// The slots that get its relationships, and the nodes between them.
    var pathSlots: [Slot] { [relationship] + (hops?.all ?? []) }
}

extension MatchPlanner {
    /// Builds the named paths whose nodes and relationships have all been found.
    mutating func addPaths() throws(GraphError) {
        for path in graph.paths where !available.contains(path.name) && done.isSuperset(of: path.edges) {
            let columns = columns(of: path)
            planner.steps.append(step(building: path))
            planner.scope.describe(path.name) { $0.columns = columns }
            available.insert(path.name)
        }
    }

    func step(building path: PatternGraph.NamedPath) -> Step {
        .path(
            path.slot,
            .init(
                nodes: path.vertices.map { graph.vertices[$0].slot },
                relationships: path.edges.map { graph.edges[$0].slot }, columns: columns(of: path)))
    }

    /// Gives a variable length, or a repetition of one relationship, its ``Step/Expansion/hops``; nil where the query cannot read them, or they may be many.
    mutating func makeHopColumns(_ index: Int) -> PathColumns? {
        let (edge, context) = (graph.edges[index], planner.context)
        guard let count = edge.pattern.length?.maximum, 1...PathColumns.hopCountMaximum ~= count,
            edge.pattern.variable != nil || edge.groups.contains(where: { !$0.isHidden })
                || graph.paths.contains(where: { $0.edges.contains(index) }), context.applies(.pathColumns)
        else { return nil }
        let hops = PathColumns(
            nodes: (0..<count).map { _ in context.slot(.node) },
            relationships: (0..<count).map { _ in context.slot(.relationship) })
        hopColumns[index] = hops
        let (relationships, nodes) = (PathColumns(relationships: hops.relationships), PathColumns(nodes: hops.nodes))
        planner.scope.describe(edge.name) { if $0.slot == edge.slot { $0.columns = relationships } }
        for (group, columns) in zip(edge.groups.dropFirst(), [relationships, nodes]) {
            planner.scope.describe(group.name) { $0.columns = columns }
        }
        return hops
    }

    /// nil when a part of the path has no columns.
    private func columns(of path: PatternGraph.NamedPath) -> PathColumns? {
        guard planner.context.allows(.pathColumns) else { return nil }
        let first = graph.vertices[path.vertices[0]].slot
        var all = PathColumns(nodes: [first], certain: [first])
        for (index, vertex) in zip(path.edges, path.vertices.dropFirst()) {
            let single = PathColumns(nodes: [graph.vertices[vertex].slot], relationships: [graph.edges[index].slot])
            guard let part = graph.edges[index].slot.isID ? single : hopColumns[index] else { return nil }
            if graph.edges[index].slot.isID { all.certain.formUnion(single.all) }
            all.nodes += part.nodes
            all.relationships += part.relationships
        }
        return all
    }
}

extension ExpressionCompiler {
    /// The columns with the elements of a list such as `nodes(p)`; nil when it has none.
    func columns(of list: Expression) -> [Slot]? {
        guard unboundMessage == nil else { return nil }
        guard case .function(let name, false, let arguments) = list.kind else {
            return onlyVariable([list]).flatMap { $0.type == .path ? nil : $0.columns?.all }
        }
        guard substitution(list) == nil, let path = onlyVariable(arguments), path.type == .path else { return nil }
        return name == "nodes" ? path.columns?.nodes : name == "relationships" ? path.columns?.relationships : nil
    }

    /// What `length(p)` or `size(nodes(p))` counts: so many entities that every row has, and those in some columns. nil for
    /// other expressions.
    func entities(countedBy call: Expression) -> (certainCount: Int, columns: [Slot])? {
        guard case .function(let name, false, let arguments) = call.kind, arguments.count == 1, unboundMessage == nil,
            let owner = onlyVariable(arguments) ?? onlyVariable(arguments[0].children), let all = owner.columns
        else { return nil }
        let isLength = name == "length" && owner.type == .path && arguments[0].isVariable
        guard let counted = isLength ? all.relationships : name == "size" ? columns(of: arguments[0]) : nil else {
            return nil
        }
        return (counted.count(where: all.certain.contains), counted.filter { !all.certain.contains($0) })
    }

    /// Compiles such a count; nil for other expressions.
    mutating func evaluator(ofCount call: Expression) -> Evaluator? {
        guard !countsByList, let (certainCount, columns) = entities(countedBy: call) else { return nil }
        slots.formUnion(columns)
        return { frame, row in
            .integer(Int64(certainCount + columns.count { frame.batch.columns[$0.index].ids[row] != noID }))
        }
    }

    /// Compiles a list, from its columns if it has any.
    mutating func evaluator(ofList list: Expression) throws(GraphError) -> Evaluator {
        guard let columns = columns(of: list) else { return try evaluator(list) }
        slots.formUnion(columns)
        return PathColumns.list(of: columns)
    }
}
