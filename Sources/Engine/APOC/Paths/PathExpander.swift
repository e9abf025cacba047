internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// One breadth-first or depth-first traversal. Its paths form a tree, in which each branch refers to its parent.
final class PathExpander {
    private enum Uniqueness: String, CaseIterable {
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
    private let uniqueness: Uniqueness
    private let depthMinimum: Int
    private let depthMaximum: Int
    private let pathCountMaximum: Int
    private let isBreadthFirst: Bool
    private let filtersStartNode: Bool
    /// Both sequences repeat along a path.
    private let relationshipFilters: [RelationshipFilter]
    private let labelFilters: [NodeFilter]
    private let nodeFilter: NodeFilter
    /// 1 if the sequences begin behind the first relationship, else 0.
    private let sequenceStart: Int
    private var branches: [Branch] = []
    private var visited: Set<UInt64> = []

    private static let branchByteCount = 2 * MemoryLayout<Branch>.stride

    init(_ options: inout ProcedureOptions, _ context: any ProcedureContext, visitsNodesOnce: Bool) throws(GraphError) {
        self.context = context
        if visitsNodesOnce {
            options.accept("uniqueness", ifEqualTo: .string(Uniqueness.nodeGlobal.rawValue))
            uniqueness = .nodeGlobal
        } else {
            uniqueness = try options.choice("uniqueness") ?? .relationshipPath
        }
        depthMinimum = try options.integer("minLevel") ?? 0
        depthMaximum = Self.limit(try options.integer("maxLevel"))
        pathCountMaximum = Self.limit(try options.integer("limit"))
        isBreadthFirst = try options.boolean("bfs") ?? true
        filtersStartNode = try options.boolean("filterStartNode") ?? false
        sequenceStart = try options.boolean("beginSequenceAtStart") == false ? 1 : 0

        // A sequence has filters of labels and of relationships in turn, and replaces the two single options.
        let sequence = Self.steps(try options.string("sequence"))
        func steps(_ key: String, inSequenceFrom first: Int) throws(GraphError) -> [String] {
            if sequence.count < 2 { return Self.steps(try options.string(key)) }
            return stride(from: first, to: sequence.count, by: 2).map { sequence[$0] }
        }
        relationshipFilters = try steps("relationshipFilter", inSequenceFrom: 1 - sequenceStart).map {
            RelationshipFilter($0, context)
        }
        labelFilters = try steps("labelFilter", inSequenceFrom: sequenceStart).map {
            NodeFilter(labels: $0, context.transaction)
        }
        nodeFilter = try NodeFilter(nodes: &options, context)
    }

    /// There is at least one.
    private static func steps(_ text: String?) -> [String] {
        (text ?? "").parts(separatedBy: ",", omittingEmpty: false)
    }

    /// A negative number means none.
    private static func limit(_ number: Int?) -> Int { number.flatMap { $0 < 0 ? nil : $0 } ?? .max }

    /// - Parameter emit: gets the end of each path and a function that makes the path. Returns whether it wants more.
    func run(from starts: Value, _ emit: (NodeID, () -> Value) throws(GraphError) -> Bool) throws(GraphError) {
        var pending = ArraySlice<Int>()
        var wanted = pathCountMaximum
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
        let isFiltered = branch.depth > 0 || sequenceStart == 0 && filtersStartNode
        let byLabel =
            isFiltered
            ? labelFilters[(branch.depth - sequenceStart) % labelFilters.count].role(of: branch.node) : .allowed
        let byNode = isFiltered ? nodeFilter.role(of: branch.node) : .allowed
        if byLabel == .denied || byNode == .denied { return (false, false) }
        let mayGrow = branch.depth < depthMaximum
        if branch.depth < depthMinimum { return (false, mayGrow) }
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
            case .unrestricted: child.relationship != branch.relationship
            case .nodeGlobal, .relationshipGlobal: globalID(of: child).map(visited.contains) != true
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
