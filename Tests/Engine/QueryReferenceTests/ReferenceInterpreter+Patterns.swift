import Cypher
import GraphModel

// MATCH by trying everything: the elements of a pattern one after the other as they are written, each with every node or
// relationship that could stand there; labels and properties are looked at when all of it is found.
extension ReferenceInterpreter {
    /// An attempt to match: what is bound so far.
    struct Attempt {
        var row: [String: Value]
        /// Relationships, each with the place in the text of the pattern's relationship that found it.
        var used: [(edge: UInt64, pattern: Int)] = []
        /// Places of relationships that must differ, in pairs; nil for all.
        var apart: Set<[Int]>?
        /// Whether what has no name is remembered by its place in the text.
        var namesAll = false
        var nodes: [(pattern: PatternNode, id: UInt64)] = []
        var relationships: [(pattern: PatternRelationship, id: UInt64)] = []
        /// What `shortestPath` stands for: of all its ways, the shortest is chosen when WHERE has been tested.
        var choices: [(part: PatternPart, length: Int)] = []

        func isTaken(_ edge: UInt64, for pattern: PatternRelationship) -> Bool {
            used.contains { other in
                other.edge == edge
                    && apart?.contains([min(other.pattern, pattern.offset), max(other.pattern, pattern.offset)]) ?? true
            }
        }
    }

    static func name(of node: PatternNode) -> String { node.variable ?? "  \(node.offset)" }
    static func name(of relationship: PatternRelationship) -> String {
        relationship.variable ?? "  \(relationship.offset)"
    }

    /// Every way in which the parts match, as rows with their names bound too.
    func match(_ parts: [PatternPart], _ row: [String: Value]) throws -> [[String: Value]] {
        chosen(try attempts(parts, Attempt(row: row))).map(\.row)
    }

    func attempts(_ parts: [PatternPart], _ start: Attempt) throws -> [Attempt] {
        var attempts = [start]
        for part in parts {
            attempts = try attempts.flatMap { try part.shortest == .none ? walks(part, $0) : shortest(part, $0) }
        }
        attempts = try attempts.filter { attempt in
            try fits(attempt) && parts.flatMap(\.conditions).allSatisfy { try !keep([attempt.row], $0).isEmpty }
        }
        return try parts.first?.selector.map { try select($0, attempts) } ?? attempts
    }

    /// The shortest paths, or groups of them, for each pair of ends.
    private func select(_ selector: PathSelector, _ attempts: [Attempt]) throws -> [Attempt] {
        guard case .literal(.integer(let count)) = selector.count.kind else { throw ReferenceFailure("no number") }
        let groups = Dictionary(grouping: attempts) { [$0.nodes[0].id, $0.nodes[$0.nodes.count - 1].id] }
        return groups.sorted { $0.key.lexicographicallyPrecedes($1.key) }.flatMap { _, paths in
            let lengths = paths.map(\.used.count)
            let longest =
                (selector.countsGroups ? Set(lengths).sorted() : lengths.sorted()).prefix(Int(count)).last ?? 0
            let chosen = paths.filter { $0.used.count <= longest }
            if !selector.countsGroups, chosen.count > count { isOpen = true }
            return chosen
        }
    }

    /// The ways through a quantified path pattern, each with the lists of its variables.
    private func repetitions(
        _ pattern: PatternRelationship, of part: PatternPart, from start: UInt64, _ attempt: Attempt
    ) throws -> [(trail: Trail, lists: Row)] {
        var level: [(trail: Trail, rows: [Row])] = [(([], []), [])]
        var results: [(trail: Trail, lists: Row)] = []
        for count in 0...(pattern.length?.maximum ?? 99) {
            for (trail, rows) in level where count >= pattern.length?.minimum ?? 0 {
                results.append(
                    (
                        trail,
                        Row(
                            uniqueKeysWithValues: part.names.map { name in (name, .list(rows.compactMap { $0[name] })) }
                        )
                    ))
            }
            level = try level.flatMap { trail, rows in
                let used = attempt.used + trail.edges.map { ($0, pattern.offset) }
                return try attempts([part], Attempt(row: attempt.row, used: used))
                    .filter { $0.nodes[0].id == trail.nodes.last ?? start }
                    .map { one -> (trail: Trail, rows: [Row]) in
                        let (nodes, edges) = (one.nodes.dropFirst().map(\.id), one.relationships.map(\.id))
                        return ((trail.nodes + nodes, trail.edges + edges), rows + [one.row])
                    }
            }
        }
        return results
    }

    /// The paths of a pattern in an expression.
    func paths(of part: PatternPart, _ environment: Environment) throws -> [Value] {
        let named = PatternPart(
            pathVariable: "the path", shortest: part.shortest, nodes: part.nodes, relationships: part.relationships,
            offset: part.offset)
        return try shuffled(match([named], environment.row)).compactMap { $0["the path"] }
    }

    /// Whether labels and properties are as the pattern wants them.
    private func fits(_ attempt: Attempt) throws -> Bool {
        let environment = Environment(row: attempt.row, group: nil)
        for (pattern, id) in attempt.nodes {
            guard let node = graph.nodes[id], node.labels.isSuperset(of: pattern.labels) else { return false }
            guard try has(node.properties, pattern.properties, environment) else { return false }
        }
        for (pattern, id) in attempt.relationships {
            guard let relationship = graph.relationships[id] else { return false }
            guard try has(relationship.properties, pattern.properties, environment) else { return false }
        }
        return true
    }

    private func has(_ properties: [String: Value], _ wanted: Expression?, _ environment: Environment) throws -> Bool {
        guard let wanted else { return true }
        guard case .map(let map) = try evaluate(wanted, environment) else { throw ReferenceFailure("no map") }
        return map.entries.allSatisfy { ReferenceValues.equal(properties[$0.key] ?? .null, $0.value) == true }
    }

    // MARK: Elements

    private func walks(_ part: PatternPart, _ start: Attempt) throws -> [Attempt] {
        var results: [Attempt] = []
        for (attempt, node) in try places(part.nodes[0], start) {
            results += try walks(part, at: 0, from: node, [node], [], attempt)
        }
        return results
    }

    /// What can stand for a node: what its name is bound to, or else every node.
    private func places(_ pattern: PatternNode, _ attempt: Attempt) throws -> [(Attempt, UInt64)] {
        var candidates = graph.nodeIDs
        let name = pattern.variable ?? (attempt.namesAll ? Self.name(of: pattern) : nil)
        if let name, let bound = attempt.row[name] {
            switch bound {
            case .null: return []
            case .node(let id): candidates = [id.rawValue]
            default: throw ReferenceFailure("\(bound.kindName) as a node")
            }
        }
        return candidates.map { id in
            var next = attempt
            if let name { next.row[name] = .node(NodeID(id)) }
            next.nodes.append((pattern, id))
            return (next, id)
        }
    }

    private func walks(
        _ part: PatternPart, at index: Int, from node: UInt64, _ nodes: [UInt64], _ edges: [UInt64], _ attempt: Attempt
    ) throws -> [Attempt] {
        try work()
        guard index < part.relationships.count else {
            var done = attempt
            if let name = part.pathVariable { done.row[name] = Self.path(nodes, edges) }
            return [done]
        }
        let pattern = part.relationships[index]
        var results: [Attempt] = []
        let repeated = try pattern.repeated.map { try repetitions(pattern, of: $0, from: node, attempt) }
        for (trail, lists) in try repeated ?? trails(pattern, from: node, attempt).map({ ($0, [:]) }) {
            var next = attempt
            next.row.merge(lists) { $1 }
            next.used += trail.edges.map { ($0, pattern.offset) }
            next.relationships += trail.edges.map { (pattern, $0) }
            if let name = pattern.variable ?? (attempt.namesAll ? Self.name(of: pattern) : nil) {
                let edges = trail.edges.map { Value.relationship(RelationshipID($0)) }
                let value = pattern.length == nil ? edges[0] : .list(edges)
                if let bound = attempt.row[name] {
                    guard ReferenceValues.equal(bound, value) == true else { continue }
                }
                next.row[name] = value
            }
            let end = trail.nodes.last ?? node
            for (there, id) in try places(part.nodes[index + 1], next) where id == end {
                results += try walks(
                    part, at: index + 1, from: id, nodes + trail.nodes, edges + trail.edges, there)
            }
        }
        return results
    }

    typealias Trail = (nodes: [UInt64], edges: [UInt64])

    /// The ways along a relationship of the pattern: one step, or as many as its length says. No relationship twice.
    private func trails(_ pattern: PatternRelationship, from start: UInt64, _ attempt: Attempt) throws -> [Trail] {
        let minimum = pattern.length.map { $0.minimum ?? 1 } ?? 1
        let maximum = pattern.length.map { $0.maximum ?? Int.max } ?? 1
        var results: [Trail] = []
        var level: [Trail] = [([], [])]
        var length = 0
        while !level.isEmpty && length <= maximum {
            if length >= minimum { results += level }
            var longer: [Trail] = []
            for trail in level {
                let node = trail.nodes.last ?? start
                for (edge, end) in steps(pattern, from: node)
                where !trail.edges.contains(edge) && !attempt.isTaken(edge, for: pattern) {
                    try work()
                    longer.append((trail.nodes + [end], trail.edges + [edge]))
                }
            }
            level = longer
            length += 1
        }
        return results
    }

    /// The relationships that lead on from a node as the pattern wants it; one from a node to itself once.
    private func steps(_ pattern: PatternRelationship, from node: UInt64) -> [(edge: UInt64, end: UInt64)] {
        graph.relationships(at: node).compactMap { id in
            guard let relationship = graph.relationships[id] else { return nil }
            if !pattern.types.isEmpty, !pattern.types.contains(relationship.type) { return nil }
            switch pattern.direction {
            case .outgoing: return relationship.start == node ? (id, relationship.end) : nil
            case .incoming: return relationship.end == node ? (id, relationship.start) : nil
            case .both: return (id, relationship.other(than: node))
            }
        }
    }

    static func path(_ nodes: [UInt64], _ edges: [UInt64]) -> Value {
        .path(Path(nodes: nodes.map { NodeID($0) }, relationships: edges.map { RelationshipID($0) }))
    }

    // MARK: Shortest paths

    /// All paths between two ends. In the manual's language the shortest of those between the same ends, or one of them;
    /// in openCypher the choice waits for WHERE.
    private func shortest(_ part: PatternPart, _ start: Attempt) throws -> [Attempt] {
        var results: [Attempt] = []
        let pattern = part.relationships[0]
        for (attempt, node) in try places(part.nodes[0], start) {
            var alone = attempt
            alone.used = []
            var all = try walks(part, at: 0, from: node, [node], [], alone)
            if dialect == .cypher18 {
                // The shortest way from a node to itself is to stay.
                for (there, id) in try places(part.nodes[1], alone) where id == node {
                    all.removeAll { $0.nodes.last?.id == node }
                    var stay = there
                    if let name = part.pathVariable { stay.row[name] = Self.path([node], []) }
                    if let name = pattern.variable ?? (attempt.namesAll ? Self.name(of: pattern) : nil) {
                        stay.row[name] = .list([])
                    }
                    all.append(stay)
                }
            } else if pattern.length?.minimum != 0 {
                // A path that comes back is not the shortest between a node and itself.
                all.removeAll { $0.nodes.last?.id == node }
            }
            for index in all.indices {
                all[index].choices = attempt.choices + [(part, all[index].used.count)]
                all[index].used = attempt.used
            }
            if dialect == .cypher9 {
                results += all
                continue
            }
            for end in Set(all.compactMap { $0.nodes.last?.id }).sorted() {
                let between = all.filter { $0.nodes.last?.id == end }
                let least = between.compactMap { $0.choices.last?.length }.min() ?? 0
                if pattern.length != nil, pattern.length?.maximum == nil, least > 15 { continue }
                let best = between.filter { $0.choices.last?.length == least }
                results += part.shortest == .one ? Array(best.prefix(1)) : best
            }
        }
        return results
    }

    /// Of attempts that differ only in the way of a shortest path, those with the shortest, or one of them.
    func chosen(_ attempts: [Attempt]) -> [Attempt] {
        guard let choice = attempts.first?.choices.first else { return attempts }
        let names = choice.part.names.subtracting(choice.part.nodes.compactMap(\.variable))
        var groups: [(key: [Value], attempts: [Attempt])] = []
        for attempt in attempts {
            let key =
                attempt.nodes.map { Value.node(NodeID($0.id)) }
                + attempt.row.filter { !names.contains($0.key) }.sorted { $0.key < $1.key }.map(\.value)
            if let place = groups.firstIndex(where: { ReferenceValues.areSame($0.key, key) }) {
                groups[place].attempts.append(attempt)
            } else {
                groups.append((key, [attempt]))
            }
        }
        return groups.flatMap { group -> [Attempt] in
            let least = group.attempts.compactMap { $0.choices.first?.length }.min()
            let best = group.attempts.filter { $0.choices.first?.length == least }
            return choice.part.shortest == .one ? Array(best.prefix(1)) : best
        }
    }
}
