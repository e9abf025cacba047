internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// One breadth-first or depth-first traversal. Its paths form a tree, in which each branch refers to its parent.
final class PathExpander {
    private enum Uniqueness: String {
        case nodeGlobal = "NODE_GLOBAL", nodePath = "NODE_PATH", relationshipGlobal = "RELATIONSHIP_GLOBAL",
            relationshipPath = "RELATIONSHIP_PATH", unrestricted = "NONE"
    }

    private struct Branch {
        let node: NodeID
        var relationship: RelationshipID?
        var parent: Int?
        var depth = 0
    }

    private let context: any ProcedureContext
    private let config: MapValue
    private let uniqueness: Uniqueness
    private let depths: (least: Double, most: Double)
    /// Both sequences repeat along a path.
    private let relationshipFilters: [RelationshipFilter]
    private let labelFilters: [NodeFilter]
    private let nodeFilter: NodeFilter
    /// 1 if the sequences begin behind the first relationship, else 0.
    private let sequenceStart: Int
    private var branches: [Branch] = []
    private var visited: Set<UInt64> = []

    private static let branchByteCount = 2 * MemoryLayout<Branch>.stride

    init(_ config: MapValue, _ context: any ProcedureContext, visitsNodesOnce: Bool) throws(GraphError) {
        func steps(_ key: String) -> [Substring] {
            (config.string(key) ?? "").split(separator: ",", omittingEmptySubsequences: false)
        }
        let name = config.string("uniqueness") ?? Uniqueness.relationshipPath.rawValue
        guard let uniqueness = visitsNodesOnce ? .nodeGlobal : Uniqueness(rawValue: name.uppercased()) else {
            throw GraphError(
                .argumentError,
                "uniqueness is NODE_GLOBAL, NODE_PATH, RELATIONSHIP_GLOBAL, RELATIONSHIP_PATH or NONE, not \(name)")
        }
        let (start, both) = (config.boolean("beginSequenceAtStart") == false ? 1 : 0, steps("sequence"))
        func part(_ key: String, _ first: Int) -> [Substring] {
            both.count < 2 ? steps(key) : stride(from: first, to: both.count, by: 2).map { both[$0] }
        }
        (self.context, self.config, self.uniqueness, sequenceStart) = (context, config, uniqueness, start)
        depths = (config["minLevel"]?.asDouble ?? 0, Self.limit(config["maxLevel"]))
        relationshipFilters = part("relationshipFilter", 1 - start).map { RelationshipFilter(String($0), context) }
        labelFilters = part("labelFilter", start).map { NodeFilter(labels: $0, context.transaction) }
        nodeFilter = try NodeFilter(nodes: config, context)
    }

    /// -1 means none.
    private static func limit(_ value: Value?) -> Double { value?.asDouble.flatMap { $0 < 0 ? nil : $0 } ?? .infinity }

    /// - Parameter emit: gets the end of each path and a function that makes the path. Returns whether it wants more.
    func run(from starts: Value, _ emit: (NodeID, () -> Value) throws(GraphError) -> Bool) throws(GraphError) {
        let isBreadthFirst = config.boolean("bfs") ?? true
        var (pending, wanted) = (ArraySlice<Int>(), Self.limit(config["limit"]))
        defer { context.release(branches.count * Self.branchByteCount) }
        func add(_ new: [Branch]) throws(GraphError) {
            pending += branches.count..<branches.count + new.count
            branches += isBreadthFirst ? new : new.reversed()
            try context.hold(new.count * Self.branchByteCount)
        }
        try add(context.nodes(starts).map { Branch(node: $0) })
        while wanted >= 1, let index = isBreadthFirst ? pending.popFirst() : pending.popLast() {
            let branch = branches[index]
            try context.step(1 + branch.depth)
            if let id = globalID(of: branch), !visited.insert(id).inserted { continue }
            let (isIncluded, continues) = evaluate(branch)
            if isIncluded {
                wanted -= 1
                guard try emit(branch.node, { path(to: branch) }) else { return }
            }
            if continues { try add(children(of: index)) }
        }
    }

    private func evaluate(_ branch: Branch) -> (isIncluded: Bool, continues: Bool) {
        let isFiltered = branch.depth > 0 || sequenceStart == 0 && config.boolean("filterStartNode") == true
        let byLabel =
            isFiltered
            ? labelFilters[(branch.depth - sequenceStart) % labelFilters.count].role(of: branch.node) : .allowed
        let byNode = isFiltered ? nodeFilter.role(of: branch.node) : .allowed
        if byLabel == .denied || byNode == .denied { return (false, false) }
        let mayGrow = Double(branch.depth) < depths.most
        if Double(branch.depth) < depths.least { return (false, mayGrow) }
        let isEnd =
            (byLabel != .allowed || !labelFilters.contains(where: \.hasEnds))
            && (byNode != .allowed || !nodeFilter.hasEnds)
        return (isEnd, mayGrow && byLabel != .terminator && byNode != .terminator)
    }

    private func children(of index: Int) throws(GraphError) -> [Branch] {
        let (branch, first) = (branches[index], min(sequenceStart, relationshipFilters.count - 1))
        let filter = relationshipFilters[
            branch.depth < first ? 0 : first + (branch.depth - first) % (relationshipFilters.count - first)]
        return try filter.relationships(of: branch.node).map {
            Branch(
                node: $0.start == branch.node ? $0.end : $0.start, relationship: $0.id, parent: index,
                depth: branch.depth + 1)
        }.filter { child in
            switch uniqueness {
            case .nodePath: !ancestors(branch).contains { $0.node == child.node }
            case .relationshipPath: !ancestors(branch).contains { $0.relationship == child.relationship }
            default: globalID(of: child).map(visited.contains) != true
            }
        }
    }

    /// The entity that the whole traversal visits only once.
    private func globalID(of branch: Branch) -> UInt64? {
        uniqueness == .nodeGlobal
            ? branch.node.rawValue : uniqueness == .relationshipGlobal ? branch.relationship?.rawValue : nil
    }

    /// From the branch itself back to its start.
    private func ancestors(_ branch: Branch) -> some Sequence<Branch> {
        sequence(first: branch) { $0.parent.map { self.branches[$0] } }
    }

    private func path(to branch: Branch) -> Value {
        let steps = ancestors(branch).reversed()
        return .path(Path(nodes: steps.map(\.node), relationships: steps.compactMap(\.relationship)))
    }
}
