internal import Cypher
internal import GraphModel

/// The hints of a statement, and what has become of them.
struct HintBook {
    struct Entry {
        let hint: Hint
        /// Its place in the source, which identifies it.
        let offset: Int
    }

    private let entries: [Entry]
    private var obeyed: Set<Int> = []
    private var obstacles: [Int: String] = [:]
    /// Whether a pattern begins with a scan that no rule may replace.
    private(set) var hasScan = false

    init(_ directives: [Directive]) {
        entries = directives.compactMap { directive in
            if case .hint(let hint) = directive.kind { Entry(hint: hint, offset: directive.offset) } else { nil }
        }
    }

    func entries(for parts: [PatternPart]) -> [Entry] {
        entries.filter { entry in parts.contains { $0.offset == entry.hint.patternOffset } }
    }

    func isObeyed(_ entry: Entry) -> Bool { obeyed.contains(entry.offset) }

    mutating func noteObeyed(_ entry: Entry) {
        obeyed.insert(entry.offset)
        if case .scan = entry.hint.kind { hasScan = true }
    }

    /// The first reason counts.
    mutating func note(_ obstacle: String, of entry: Entry) {
        obstacles[entry.offset] = obstacles[entry.offset] ?? obstacle
    }

    /// Those that the plan does not follow, with the reasons.
    var disobeyed: [(entry: Entry, reason: String)] {
        entries.filter { !isObeyed($0) }.map { entry in
            (entry, obstacles[entry.offset] ?? "its pattern has a selector, or is answered without a plan of its own")
        }
    }
}

// USING INDEX and USING SCAN name where a pattern starts. USING JOIN names the node at which its two halves meet.
extension MatchPlanner {
    /// - Parameter edges: those that may be followed in any order.
    mutating func obeyHints(following edges: Set<Int>) throws(GraphError) {
        guard !hints.isEmpty else { return }
        let joins = hints.filter { $0.hint.kind == .join }
        for entry in joins.dropFirst() { refuse(entry, "a MATCH takes only one such hint") }
        guard let entry = joins.first, let (vertex, buildEdges) = halves(for: entry, of: edges) else {
            return try startAtHints()
        }
        let buildNames =
            graph.ends(of: buildEdges).subtracting([vertex]).map { graph.vertices[$0].name }
            + buildEdges.map { graph.edges[$0].name }
        let isOfBuildSide = { [self] (own: HintBook.Entry) in buildNames.contains { names(own, $0) } }
        let buildHints = hints.filter(isOfBuildSide)
        hints.removeAll(where: isOfBuildSide)
        try startAtHints()
        try follow(edges.subtracting(buildEdges))
        try addHashJoin(on: vertex, buildEdges, breakEvenRowCount: 0) { builder throws(GraphError) in
            builder.hints = buildHints
            try builder.startAtHints()
            try builder.follow(Set(buildEdges))
        }
        planner.context.hints.noteObeyed(entry)
    }

    private mutating func startAtHints() throws(GraphError) {
        while try startAtHint(among: Set(graph.vertices.indices), or: Set(graph.edges.indices)) {}
    }

    /// Starts at the first of these elements whose hint can be obeyed by now. Returns false when there is none.
    mutating func startAtHint(among vertices: Set<Int>, or edges: Set<Int>) throws(GraphError) -> Bool {
        for entry in hints where entry.hint.kind != .join && !planner.context.hints.isObeyed(entry) {
            let isObeyed: Bool
            if let vertex = graph.vertices.firstIndex(where: { names(entry, $0.name) }) {
                isObeyed = vertices.contains(vertex) ? try start(atVertex: vertex, by: entry) : false
            } else if let edge = graph.edges.firstIndex(where: { names(entry, $0.name) }) {
                isObeyed = edges.contains(edge) ? try start(atEdge: edge, by: entry) : false
            } else {
                isObeyed = refuse(entry, "its MATCH has no such node or relationship")
            }
            if isObeyed {
                planner.context.hints.noteObeyed(entry)
                return true
            }
        }
        return false
    }

    private static let noCondition =
        "no condition that the index can serve is known before the pattern gets there, or the index is not online"
    private static let secondStart =
        "the pattern starts elsewhere already: add USING JOIN ON the node where both ends meet"

    private mutating func start(atVertex vertex: Int, by entry: HintBook.Entry) throws(GraphError) -> Bool {
        let own = graph.vertices[vertex]
        guard !bound.contains(vertex) else { return refuse(entry, "the node is known already") }
        switch entry.hint.kind {
        case .index(let label, let keys):
            guard has(label, in: labels(of: vertex)) else { return refuse(entry, "the pattern lacks this label") }
            guard let seek = seek(own.name, by: label, .label, keys: keys) else {
                return refuse(entry, Self.noCondition)
            }
            try add(seek, own.slot, of: own.name)
            scannedCount = max(scannedCount, seek.rowCount)
        case .scan(let label):
            guard has(label, in: labels(of: vertex)) else { return refuse(entry, "the pattern lacks this label") }
            guard isUnreached(vertex) else { return refuse(entry, Self.secondStart) }
            planner.steps.append(.nodesByLabel(own.slot, label: label))
            settleLabel(label, of: vertex)
            scannedCount = max(scannedCount, Double(count(label)))
        case .join: return false
        }
        try bind(vertex)
        return true
    }

    private mutating func start(atEdge index: Int, by entry: HintBook.Entry) throws(GraphError) -> Bool {
        let edge = graph.edges[index]
        guard !isBound(edge: index), !done.contains(index) else {
            return refuse(entry, "the relationship is known already")
        }
        guard edge.isSingleRelationship else { return refuse(entry, "the variable is no single relationship") }
        let hasOtherTypes = "the pattern does not have just this type"
        switch entry.hint.kind {
        case .index(let type, let keys):
            guard edge.pattern.types.count == 1, has(type, in: edge.pattern.types) else {
                return refuse(entry, hasOtherTypes)
            }
            guard let seek = seek(edge.name, by: type, .relationshipType, keys: keys) else {
                return refuse(entry, Self.noCondition)
            }
            try add(seek, edge.slot, of: edge.name)
        case .scan(let type):
            guard edge.pattern.types.count == 1, has(type, in: edge.pattern.types) else {
                return refuse(entry, hasOtherTypes)
            }
            guard isUnreached(edge.from) else { return refuse(entry, Self.secondStart) }
            planner.steps.append(.relationshipsByType(edge.slot, type: type))
        case .join: return false
        }
        soughtEdges.insert(index)
        available.insert(edge.name)
        try test(isEnd: false)
        try follow(index)
        return true
    }

    /// The vertex of a join, and the edges of its build side: the last half that the rows do not reach otherwise.
    private func halves(for entry: HintBook.Entry, of edges: Set<Int>) -> (vertex: Int, buildEdges: [Int])? {
        func refusal(_ reason: String) -> (vertex: Int, buildEdges: [Int])? {
            refuse(entry, reason)
            return nil
        }
        guard entry.hint.variables.count == 1, let vertex = graph.vertices.firstIndex(where: { names(entry, $0.name) })
        else { return refusal("it must name one node of its MATCH") }
        guard planner.context.allows(.nodeHashJoin) else { return refusal("the statement has written before") }
        let halves = branches(at: vertex, of: edges)
        guard halves.count > 1 || bound.contains(vertex) && !halves.isEmpty else {
            return refusal("the node does not divide the pattern in two")
        }
        let build = halves.last { half in
            graph.ends(of: half).subtracting([vertex]).isDisjoint(with: bound)
                && half.allSatisfy { graph.edges[$0].isSingleRelationship && !isBound(edge: $0) }
        }
        return build.map { (vertex, $0) } ?? refusal("each half has a variable length, or reads an earlier variable")
    }

    /// The groups of edges that begin at a vertex and meet nowhere else.
    private func branches(at vertex: Int, of edges: Set<Int>) -> [[Int]] {
        var groups: [[Int]] = []
        for edge in edges.sorted() {
            let ends = graph.ends(of: [edge]).subtracting([vertex])
            let touching = groups.filter { !graph.ends(of: $0).isDisjoint(with: ends) }
            groups = groups.filter { !touching.contains($0) } + [(touching.joined() + [edge]).sorted()]
        }
        return groups.filter { graph.ends(of: $0).contains(vertex) }
    }

    /// Whether no part of the pattern that is connected with a vertex has been found.
    private func isUnreached(_ vertex: Int) -> Bool { graph.connected(with: [vertex]).isDisjoint(with: bound) }

    private func names(_ entry: HintBook.Entry, _ symbol: String) -> Bool {
        has(planner.context.symbols.name(of: symbol), in: entry.hint.variables)
    }

    private func has(_ name: String, in names: [String]) -> Bool { names.contains { codeUnitsEqual($0, name) } }

    /// Returns false.
    @discardableResult
    private func refuse(_ entry: HintBook.Entry, _ reason: String) -> Bool {
        planner.context.hints.note(reason, of: entry)
        return false
    }
}

extension PatternGraph.Edge {
    fileprivate var isSingleRelationship: Bool { pattern.length == nil && pattern.repeated == nil && shortest == .none }
}
