internal import BoltClient
internal import GraphModel

// What the commands need to know about the graph.
extension Session {
    /// An entity as it is now.
    func find(_ entity: Entity) throws -> Entity {
        guard let found = try entities(at: entity, "RETURN e").first else { throw Self.missing(entity) }
        return found
    }

    /// The node that a word names; without one, the current place.
    func find(node word: String?) throws -> Entity {
        try find(word.map { Entity(isNode: true, id: try $0.number()) } ?? here)
    }

    func currentNode() throws -> Entity {
        guard here.isNode else { throw ClientError("this command needs a node: go to one with cd start or cd end") }
        return try find(here)
    }

    private static func missing(_ entity: Entity) -> ClientError {
        ClientError("there is no \(entity.word) \(entity.id)")
    }

    /// Runs clauses in which `e` is the entity, and returns the entities in their result.
    @discardableResult
    func entities(at entity: Entity, _ clauses: String, _ parameters: [String: Value] = [:]) throws -> [Entity] {
        try entities(entity.match + clauses, parameters.merging(["id": .integer(entity.id)]) { $1 })
    }

    func entities(_ statement: String, _ parameters: [String: Value]) throws -> [Entity] {
        try connection.rows(statement, parameters).flatMap { $0.values.compactMap($0.entity) }
    }

    /// Changes the current place, which is `e` in the clauses.
    func change(_ clauses: String, _ parameters: [String: Value] = [:]) throws {
        if try entities(at: here, clauses + " RETURN e", parameters).isEmpty { throw Self.missing(here) }
    }

    /// Gives each relationship of a node that a filter admits, with the other node: outgoing ones first, then by id.
    func relationships(of node: Entity, _ filter: Filter, byType: Bool = false, _ take: (Entity, Entity) -> Void) throws
    {
        let clauses =
            "MATCH (e)-[r]-(other) RETURN r, other ORDER BY \(byType ? "type(r), " : "")startNode(r) <> e, id(r)"
        try connection.run(
            node.match + clauses, ["id": .integer(node.id)],
            each: { row in
                guard let link = row.entity(row[0]), let other = row.entity(row[1]) else { return }
                let type = link.names.joined()
                if try link.ends.start == node.id && filter.admits(type: type, .outgoing)
                    || link.ends.end == node.id && filter.admits(type: type, .incoming)
                {
                    take(link, other)
                }
            })
    }

    /// `(Ada,7)` or `[:KNOWS,2]`.
    func title(_ entity: Entity) -> String {
        guard entity.isNode else { return "[:\(entity.names.joined()),\(entity.id)]" }
        if titleKeys == nil { titleKeys = try? Filter(variables["TITLE_KEYS"]) }
        guard let name = titleKeys?.firstValue(of: entity) else { return "(\(entity.id))" }
        return "(\(name.count > 40 ? name.prefix(40) + "..." : name),\(entity.id))"
    }

    /// `(me)-[:KNOWS]->(Ada,7)`
    func text(ofPath entities: [Entity], hasIDs: Bool) -> String {
        ValueText.chain(entities) { entity in
            if entity.isNode { return here.isNode && entity.id == here.id ? "(me)" : title(entity) }
            return hasIDs ? title(entity) : "[:\(entity.names.joined())]"
        }
    }

    /// Runs commands in which `$n` and `$i` stand for an entity's id.
    func run(_ template: String, for entity: Entity) throws {
        try run(text: template.replacing(#/\$[ni](?!\w)/#, with: "\(entity.id)"))
    }
}
