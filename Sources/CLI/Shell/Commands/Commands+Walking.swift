internal import BoltClient
internal import GraphModel

extension Command {
    static let walking = [
        Command("pwd", "", "Show the current place and the way to it.") { session, _ in
            let titles = (session.trail).map { (try? session.find($0)).map(session.title) ?? "(?)" }
            let current = session.title(try session.find(session.here))
            session.console.print("Current is \(current)")
            session.console.print((titles + [current]).joined(separator: "-->"))
        },
        Command(
            "cd", "[ID|..|start|end]", "Go to a neighbour, one step back, or to node 0.",
            options: ["-a, --absolute": "go anywhere", "-r, --relationship": "the id is that of a relationship"]
        ) { try $0.move($1) },
        Command(
            "ls", "[NODE]", "List properties and relationships.",
            options: [
                "-p, --properties": "only properties", "-r, --relationships": "only relationships",
                "-v, --verbose": "with the ids of relationships and the types of values",
                "-q, --quiet": "without values",
                "-b, --brief": "count the relationships of each type", "-s, --sort": "sort relationships by type",
                "-m, --max COUNT": "at most so many of each type", "-a, --absolute": "any node, as without it",
                "-f, --filter FILTER": "regular expressions, as in na.*:Ada,KNOWS:out",
                "-i, --ignore-case": "in the filter", "-l, --loose": "the filter may fit a part of a string",
            ]
        ) { try $0.list($0.find(node: $1[0]), $1) },
        Command(
            "trav", "", "Visit each node that the current one leads to, once.",
            options: [
                "-o, --order ORDER": "depth (the default) or breadth", "-d, --depth COUNT": "at most so many hops",
                "-r, --relationships FILTER": "types and directions, as in KNOWS:both,HAS_.*:in",
                "-f, --filter FILTER": "properties of the nodes to show", "-i, --ignore-case": "in the filters",
                "-l, --loose": "the filters may fit a part of a string",
                "-c, --command LINE": "run it for each; $n is the id",
            ]
        ) { try $0.traverse($1) },
    ]
}

extension Session {
    fileprivate func move(_ words: Words) throws {
        switch words[0] {
        case nil: (here, trail) = (Entity(isNode: true, id: 0), [])
        case "..": here = trail.popLast() ?? here
        case "start", "end":
            guard !here.isNode else { throw ClientError("only a relationship has a start and an end") }
            go(to: try find(Entity(isNode: true, id: words[0] == "start" ? here.ends.start : here.ends.end)))
        case let word?:
            let target = try find(Entity(isNode: !words.has("relationship"), id: word.number()))
            guard try words.has("absolute") || touches(target) else {
                throw ClientError("\(title(target)) is not next to the current \(here.word): cd -a goes anywhere")
            }
            go(to: target)
        }
    }

    func go(to target: Entity) {
        trail.append(here)
        here = target
    }

    private func touches(_ target: Entity) throws -> Bool {
        if here.isNode, target.isNode {
            return try !entities(
                at: here, "MATCH (e)--(n) WHERE id(n) = $n RETURN n LIMIT 1", ["n": .integer(target.id)]
            ).isEmpty
        }
        let (node, link) = here.isNode ? (here, target) : (target, here)
        return node.isNode && [link.ends.start, link.ends.end].contains(node.id)
    }

    func list(_ entity: Entity, _ words: Words) throws {
        let filter = try words.filter("filter")
        if words.has("properties") || !words.has("relationships") { listProperties(entity, filter, words) }
        guard words.has("relationships") || !words.has("properties") else { return }
        guard entity.isNode else {
            return console.print(
                text(ofPath: try entities(at: entity, "RETURN startNode(e), e, endNode(e)"), hasIDs: true))
        }
        let maximum = words.has("brief") ? 0 : try words["max"]?.number() ?? .max
        var counts: [String: Int64] = [:]
        try relationships(of: entity, filter, byType: words.has("sort")) { link, other in
            let kind = text(ofPath: [entity, link], hasIDs: false)
            if counts[kind, default: 0] < maximum {
                console.print(text(ofPath: [entity, link, other], hasIDs: words.has("verbose")))
            }
            counts[kind, default: 0] += 1
        }
        for (kind, count) in counts.sorted(by: <) where count > maximum { console.print("\(kind) x\(count)") }
    }

    private func listProperties(_ entity: Entity, _ filter: Filter, _ words: Words) {
        if entity.isNode, !entity.names.isEmpty, !words.has("filter") {
            console.print(entity.names.map { ":" + $0 }.joined())
        }
        let properties = entity.properties.filter { filter.admits(key: $0.key, value: $0.value.bare) }
        let width = properties.map(\.key.width).max() ?? 0
        for (key, value) in properties.sorted(by: { $0.key < $1.key }) {
            let type = words.has("verbose") ? " (\(value.kindName))" : ""
            console.print(words.has("quiet") ? "*\(key)" : "*\(key.padded(to: width)) =[\(value.bare)]\(type)")
        }
    }

    private enum Order: CaseIterable { case depth, breadth }

    /// Finds all nodes before it runs a command, which may change the graph.
    fileprivate func traverse(_ words: Words) throws {
        let order: Order = try words["order"]?.lowercased().replacing("_first", with: "").choice() ?? .depth
        let (types, wanted) = try (words.filter("relationships"), words.filter("filter"))
        let depth = try words["depth"]?.number() ?? .max
        var (open, seen, found) = ([[try currentNode()]][...], Set([here.id]), [Entity]())
        while let path = order == .depth ? open.popLast() : open.popFirst(), let node = path.last {
            if wanted.admits(node) {
                if words.has("command") { found.append(node) } else { console.print(text(ofPath: path, hasIDs: true)) }
            }
            guard path.count / 2 < depth else { continue }
            var longer: [[Entity]] = []
            try relationships(of: node, types) { if seen.insert($1.id).inserted { longer.append(path + [$0, $1]) } }
            open += order == .depth ? longer.reversed() : longer
        }
        if let command = words["command"] { for node in found { try run(command, for: node) } }
    }
}
