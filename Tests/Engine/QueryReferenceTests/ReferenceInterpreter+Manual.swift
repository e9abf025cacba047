import Cypher
import GraphModel

// START, and MATCH with the optional relationships of the manual's language.
extension ReferenceInterpreter {
    func start(_ item: StartItem, _ rows: [Row]) throws -> [Row] {
        try rows.flatMap { row -> [Row] in
            let ids: [UInt64]
            switch item.source {
            case .all: ids = item.isNode ? graph.nodeIDs : graph.relationshipIDs
            case .ids(let expression):
                let given = try evaluate(expression, Environment(row: row))
                let list = if case .list(let list) = given { list.elements } else { [given] }
                ids = try list.map { element in
                    guard case .integer(let number) = element, let id = UInt64(exactly: number),
                        item.isNode ? graph.nodes[id] != nil : graph.relationships[id] != nil
                    else { throw ReferenceFailure("START at what is not there") }
                    return id
                }
            case .index, .indexQuery: throw ReferenceFailure("legacy indexes are not tested", isExhaustion: true)
            }
            return ids.map { id in
                row.merging([item.variable: item.isNode ? .node(NodeID(id)) : .relationship(RelationshipID(id))]) { $1 }
            }
        }
    }

    /// One relationship of a pattern and the nodes at its ends, each under a name.
    private struct Link {
        var part: PatternPart
        let left: String
        let right: String
        var pattern: PatternRelationship { part.relationships[0] }
        var isOptional: Bool { pattern.isOptional }
        /// Whether no run of relationships that must differ leads over it.
        var endsRun: Bool { isOptional || pattern.length != nil || part.shortest != .none }
        var ends: Set<String> { [left, right] }
        var names: Set<String> {
            Set([left, right, ReferenceInterpreter.name(of: pattern)] + [part.pathVariable].compactMap { $0 })
        }
    }

    /// First what hangs on the starting points without an optional relationship; then each optional relationship with
    /// all that hangs on it: found as a whole, or null as a whole. WHERE helps to find what is optional.
    func matchManual(_ parts: [PatternPart], _ filter: Expression?, _ rows: [Row]) throws -> [Row] {
        let links = parts.flatMap(Self.links)
        return try rows.flatMap { row -> [Row] in
            if links.isEmpty { return try match(parts, row) }
            var start = Attempt(row: row)
            start.namesAll = true
            let nodes = Set(links.flatMap(\.ends))
            let given = links.filter { row[Self.name(of: $0.pattern)] != nil }
            start.apart = Self.apart(links, known: nodes.intersection(row.keys), given: given)
            var known = nodes.intersection(row.keys)
            for link in given { known.formUnion(link.ends) }
            let names = links.reduce(into: Set<String>()) { $0.formUnion($1.names) }
            // Whoever asks for a null, or for a path, asks for finished rows.
            let paths = Set(parts.compactMap(\.pathVariable))
            let conditions = (filter?.conjuncts ?? []).filter { condition in
                condition.variables.isDisjoint(with: paths)
                    && condition.first { if case .isNull = $0.kind { true } else { false } } == nil
            }
            var open = links
            // Single nodes.
            let alone = parts.filter(\.relationships.isEmpty)
            var attempts = try self.attempts(alone + Self.take(&open, reachableFrom: &known).map(\.part), start)
            while !open.isEmpty {
                let index = open.firstIndex {
                    $0.part.shortest == .none ? !$0.ends.isDisjoint(with: known) : $0.ends.isSubset(of: known)
                }
                guard let index else {
                    // What hangs on nothing begins at its first node.
                    let node = open.flatMap(\.part.nodes).first { !known.contains(Self.name(of: $0)) }
                    guard let node else { throw ReferenceFailure("nothing to begin with") }
                    let first = PatternPart(
                        pathVariable: nil, shortest: .none, nodes: [node], relationships: [], offset: 0)
                    known.insert(Self.name(of: node))
                    let more = [first] + Self.take(&open, reachableFrom: &known).map(\.part)
                    attempts = try attempts.flatMap { try self.attempts(more, $0) }
                    continue
                }
                let first = open.remove(at: index)
                let before = known
                var reached = first.ends.subtracting(known)
                let between = Self.take(&open, reachableFrom: &reached)
                known.formUnion(reached)
                // A second optional relationship that leads to another known node from there: a full outer join.
                let others = open.indices.filter { other in
                    open[other].isOptional && open[other].part.shortest == .none
                        && !open[other].ends.isDisjoint(with: reached) && !open[other].ends.isDisjoint(with: before)
                }
                if others.count > 1 {
                    throw ReferenceFailure("more than two optional relationships between known nodes")
                }
                let second = others.first.map { open.remove(at: $0) }
                func find(_ links: [Link], _ attempt: Attempt) throws -> [Attempt] {
                    try self.attempts(links.map(\.part), attempt).filter { found in
                        conditions.allSatisfy { condition in
                            let used = condition.variables.intersection(names)
                            guard used.isSubset(of: found.row.keys), !used.isSubset(of: attempt.row.keys) else {
                                return true
                            }
                            // What fails on the way is told when the whole is tested.
                            guard let holds = try? self.holds(condition, Environment(row: found.row)) else {
                                return true
                            }
                            return holds == true
                        }
                    }
                }
                func without(_ links: [Link], _ attempt: Attempt) -> Attempt {
                    var attempt = attempt
                    let nulls = links.flatMap(\.names).map { ($0, Value.null) }
                    attempt.row.merge(nulls) { old, _ in old }
                    return attempt
                }
                attempts = try attempts.flatMap { attempt -> [Attempt] in
                    guard let second else {
                        let found = try find([first] + between, attempt)
                        return found.isEmpty ? [without([first] + between, attempt)] : found
                    }
                    let fromFirst = try find([first] + between, attempt).flatMap { found in
                        let both = try find([second], found)
                        return both.isEmpty ? [without([second], found)] : both
                    }
                    let fromSecond = try find([second] + between, attempt)
                        .filter { try find([first], $0).isEmpty }.map { without([first], $0) }
                    let all = fromFirst + fromSecond
                    return all.isEmpty ? [without([first, second] + between, attempt)] : all
                }
            }
            return attempts.map { attempt in
                var result = attempt.row
                for part in parts where part.shortest == .none {
                    guard let name = part.pathVariable else { continue }
                    result[name] = self.path(of: part, Self.links(part), attempt.row)
                }
                return result.filter { !$0.key.hasPrefix(" ") }
            }
        }
    }

    /// A chain as single links.
    private static func links(_ part: PatternPart) -> [Link] {
        part.relationships.indices.map { index in
            let chain = PatternPart(
                pathVariable: part.shortest == .none ? nil : part.pathVariable, shortest: part.shortest,
                nodes: Array(part.nodes[index...index + 1]), relationships: [part.relationships[index]],
                offset: part.offset)
            return Link(part: chain, left: name(of: part.nodes[index]), right: name(of: part.nodes[index + 1]))
        }
    }

    /// Pairs of relationships that lie on one way from a known node to another one or to an open end, with no known node,
    /// nothing optional and no variable length between them.
    private static func apart(_ links: [Link], known: Set<String>, given: [Link]) -> Set<[Int]> {
        var pairs: Set<[Int]> = []
        func walk(_ way: [Link], from start: String, at node: String) {
            for link in links
            where link.ends.contains(node) && !way.contains(where: { $0.pattern.offset == link.pattern.offset }) {
                let end = link.left == node ? link.right : link.left
                if end != start {
                    for other in way {
                        pairs.insert([other.pattern.offset, link.pattern.offset].sorted())
                    }
                }
                if end != start, !link.endsRun, !known.contains(end) { walk(way + [link], from: start, at: end) }
            }
        }
        var begins = given.reduce(into: known) { $0.formUnion($1.ends) }
        for link in links where link.endsRun { begins.formUnion(link.ends) }
        var reached = begins
        while let link = links.first(where: { !$0.ends.isDisjoint(with: reached) && !$0.ends.isSubset(of: reached) }) {
            reached.formUnion(link.ends)
        }
        for name in Set(links.flatMap(\.ends)) where begins.contains(name) || !reached.contains(name) {
            walk([], from: name, at: name)
        }
        return pairs
    }

    /// Takes the links that can be reached without crossing an optional one, in an order in which each hangs on one
    /// before it.
    private static func take(_ open: inout [Link], reachableFrom known: inout Set<String>) -> [Link] {
        var taken: [Link] = []
        while let index = open.firstIndex(where: { !$0.isOptional && !$0.ends.isDisjoint(with: known) }) {
            let link = open.remove(at: index)
            known.formUnion(link.ends)
            taken.append(link)
        }
        return taken
    }

    private func path(of part: PatternPart, _ links: [Link], _ row: Row) -> Value {
        guard case .node(let start)? = row[Self.name(of: part.nodes[0])] else { return .null }
        var nodes = [start.rawValue]
        var edges: [UInt64] = []
        for link in links {
            guard case .node(let end)? = row[link.right] else { return .null }
            switch row[Self.name(of: link.pattern)] {
            case .relationship(let edge)?:
                nodes.append(end.rawValue)
                edges.append(edge.rawValue)
            case .list(let list)?:
                for case .relationship(let edge) in list.elements {
                    guard let last = nodes.last, let relationship = graph.relationships[edge.rawValue] else {
                        return .null
                    }
                    nodes.append(relationship.other(than: last))
                    edges.append(edge.rawValue)
                }
            default: return .null
            }
        }
        return Self.path(nodes, edges)
    }
}
