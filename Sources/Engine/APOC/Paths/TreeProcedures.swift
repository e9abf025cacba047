internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// Paths as nested maps.
enum TreeProcedures {
    static let all = [
        procedure(
            "apoc.convert.toTree", followsPaths: true,
            "For each start node of some paths, a map of it with the nodes that follow, by the types that lead there."),
        procedure(
            "apoc.paths.toJsonTree", followsPaths: false,
            "The relationships of some paths as nested maps. A child is always the end node of its relationship."),
    ]

    private static func procedure(_ name: String, followsPaths: Bool, _ summary: String) -> UserProcedure {
        UserProcedure(
            name, [.list("paths"), .boolean("lowerCaseRels", true), .config], gives: ["value": .map], summary
        ) { context, arguments throws(GraphError) in
            var paths = try arguments.list(0).filter { !$0.isNull }.map { element throws(GraphError) in
                guard case .path(let path) = element else { throw arguments.wrong(0, "a list of paths", element) }
                return path
            }
            let starts = paths.map { $0.nodes[0] }.distinct
            var forest = try arguments.options(2, context) { options throws(GraphError) in
                if try options.boolean("sortPaths") ?? true { paths.sort { $0.nodes.count > $1.nodes.count } }
                return try PathForest(context, &options, lowercasesTypes: arguments.boolean(1))
            }
            if paths.isEmpty { return [[.noOptions]] }
            for path in paths {
                if followsPaths { try forest.add(path) } else { try forest.addRelationships(of: path) }
            }
            return try forest.trees(at: followsPaths ? starts : forest.rootNodes).map { [$0] }
        }
    }
}

/// The trees that paths form. A node has a branch for each relationship by which a path reaches it. A path that begins
/// at a node continues the latest branch of that node.
private struct PathForest {
    private struct Branch {
        let node: NodeID
        /// Nil at a root.
        let relationship: RelationshipID?
        /// Indexes of branches. Each is higher than that of this one.
        var children: [Int] = []
    }

    private struct Step: Hashable {
        let branch: Int
        let relationship: RelationshipID
    }

    /// Each level is a list in a map, and values may be 1,000 deep.
    private static let depthMaximum = 1000

    private let context: any ProcedureContext
    private let lowercasesTypes: Bool
    /// The properties to show, by the joined labels of a node and by the type of a relationship.
    private let nodeFilters: [CodeUnitKey: PropertyFilter]
    private let relationshipFilters: [CodeUnitKey: PropertyFilter]
    private var branches: [Branch] = []
    private var steps: [Step: Int] = [:]
    private var latest: [NodeID: Int] = [:]
    private var roots: [NodeID: Int] = [:]

    init(_ context: any ProcedureContext, _ options: inout ProcedureOptions, lowercasesTypes: Bool) throws(GraphError) {
        self.context = context
        self.lowercasesTypes = lowercasesTypes
        nodeFilters = try PropertyFilter.all(in: "nodes", of: &options)
        relationshipFilters = try PropertyFilter.all(in: "rels", of: &options)
    }

    mutating func add(_ path: Path) throws(GraphError) {
        try context.step(path.nodes.count)
        let start = path.nodes[0]
        var current = latest[start] ?? addBranch(Branch(node: start, relationship: nil))
        if roots[start] == nil { roots[start] = current }
        for (relationship, node) in zip(path.relationships, path.nodes.dropFirst()) {
            current = child(of: current, by: relationship, to: node)
        }
    }

    /// Hangs each relationship below its own start node, which becomes a root if no tree has it yet.
    mutating func addRelationships(of path: Path) throws(GraphError) {
        try context.step(path.nodes.count)
        if path.relationships.isEmpty { _ = branchOrNewRoot(of: path.nodes[0]) }
        for id in path.relationships {
            let record = try context.record(id)
            _ = child(of: branchOrNewRoot(of: record.start), by: id, to: record.end)
        }
    }

    /// In the order in which they were found.
    var rootNodes: [NodeID] { branches.filter { $0.relationship == nil }.map(\.node) }

    private mutating func branchOrNewRoot(of node: NodeID) -> Int {
        if let known = latest[node] { return known }
        let root = addBranch(Branch(node: node, relationship: nil))
        roots[node] = root
        return root
    }

    /// Adds it if it is missing.
    private mutating func child(of parent: Int, by relationship: RelationshipID, to node: NodeID) -> Int {
        let step = Step(branch: parent, relationship: relationship)
        if let known = steps[step] { return known }
        let child = addBranch(Branch(node: node, relationship: relationship))
        branches[parent].children.append(child)
        steps[step] = child
        return child
    }

    private mutating func addBranch(_ branch: Branch) -> Int {
        // A path that comes back to a root must not take its place.
        if roots[branch.node] == nil { latest[branch.node] = branches.count }
        branches.append(branch)
        return branches.count - 1
    }

    /// Builds the maps from the last branch to the first, so that each finds those of its children ready.
    func trees(at starts: [NodeID]) throws(GraphError) -> [Value] {
        var maps = [Value](repeating: .null, count: branches.count)
        for (index, branch) in branches.enumerated().reversed() {
            try context.step(1)
            var entries = try description(of: branch)
            var children: [CodeUnitKey: [Value]] = [:]
            var types: [CodeUnitKey] = []
            for child in branch.children {
                guard let relationship = branches[child].relationship else { continue }
                let type = CodeUnitKey(try typeName(of: relationship))
                if children[type] == nil { types.append(type) }
                children[type, default: []].append(maps[child])
            }
            entries += types.map { ($0.text, .list(children[$0] ?? [])) }
            maps[index] = .merged(entries)
            try context.requireRoom(forValueOf: maps[index].byteCount)
            guard maps[index].depth <= Self.depthMaximum else {
                throw GraphError(
                    .argumentError, "apoc.convert.toTree: the tree has more than 500 levels: cut the paths")
            }
        }
        return starts.compactMap { roots[$0] }.map { maps[$0] }
    }

    private func typeName(of relationship: RelationshipID) throws(GraphError) -> String {
        let type = context.type(of: try context.record(relationship))
        return lowercasesTypes ? type.lowercased() : type
    }

    /// The node, and the relationship to it under keys such as `knows.since`.
    private func description(of branch: Branch) throws(GraphError) -> [MapEntry] {
        func identity(_ id: UInt64) -> [MapEntry] {
            [("_id", .integer(Int64(truncatingIfNeeded: id))), ("_elementId", .string(String(id)))]
        }
        let labels = context.labels(of: branch.node).sorted { codeUnitOrder($0, $1) < 0 }.joined(separator: ":")
        let properties = try context.properties(of: .node(branch.node))
        let entries =
            identity(branch.node.rawValue) + [("_type", .string(labels))]
            + (nodeFilters[CodeUnitKey(labels)]?.apply(to: properties) ?? properties)
        guard let relationship = branch.relationship else { return entries }
        let type = try typeName(of: relationship)
        let all = try context.properties(of: .relationship(relationship))
        let shown = identity(relationship.rawValue) + (relationshipFilters[CodeUnitKey(type)]?.apply(to: all) ?? all)
        return entries + shown.map { (type + "." + $0.key, $0.value) }
    }
}

/// The keys to keep, as in `['name']`, or to leave out, as in `['-name']`.
private struct PropertyFilter {
    let keys: Set<CodeUnitKey>
    let excludes: Bool

    /// From an option that is a map of such lists.
    static func all(in option: String, of options: inout ProcedureOptions) throws(GraphError) -> [CodeUnitKey: Self] {
        let given = options.value(option) ?? .noOptions
        guard case .map(let map) = given else { throw options.wrong(option, "a map", given) }
        var filters: [CodeUnitKey: Self] = [:]
        for (name, list) in map.entries {
            let keys = list.asList.map(\.scalarText.unicodeScalars)
            let excludedCount = keys.count { $0.first == "-" }
            guard excludedCount == 0 || excludedCount == keys.count else {
                throw options.invalid(option, "has keys with and without - for \(name): use one of the two forms")
            }
            let bare = keys.map { CodeUnitKey(String(scalars: $0.dropFirst(excludedCount > 0 ? 1 : 0))) }
            filters[CodeUnitKey(name)] = Self(keys: Set(bare), excludes: excludedCount > 0)
        }
        return filters
    }

    func apply(to properties: [MapEntry]) -> [MapEntry] {
        properties.filter { keys.contains(CodeUnitKey($0.key)) != excludes }
    }
}
