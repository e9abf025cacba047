internal import BoltClient
internal import Cypher
internal import GraphModel

// Each of these commands makes its change with one statement, so it happens wholly or not at all.
extension Command {
    static let editing = [
        Command(
            "set", "KEY VALUE", "Set a property.",
            options: ["-t, --type TYPE": "String by default; int, double[] and so on"]
        ) { session, words in
            let value = try words.arguments[1].value(ofType: words["type"] ?? "String")
            try session.change("SET e += $new", ["new": Value(fields: [words.arguments[0]: value])])
        },
        Command("rm", "KEY", "Remove a property.") { session, words in
            try session.change("REMOVE \(session.property(words.arguments[0]))")
        },
        Command("mv", "KEY NEW", "Rename a property.", options: ["-o, --overwrite": "also if NEW exists"]) {
            session, words in
            let (old, new) = (try session.property(words.arguments[0]), words.arguments[1])
            if !words.has("overwrite"), (try? session.property(new)) != nil {
                throw ClientError("the property \(new) exists: mv -o overwrites it")
            }
            try session.change("WITH e, \(old) AS value REMOVE \(old) SET e.\(new.cypherName) = value")
        },
        Command(
            "mknode", "", "Create a node.",
            options: ["--np MAP": "its properties", "--cd": "go there", "-v, --verbose": "show what was created"]
        ) { session, words in
            let made = try session.entities("CREATE (n $np) RETURN n", ["np": (words["np"] ?? "").properties()])
            session.finishCreating(made, at: made.first, words)
        },
        Command(
            "mkrel", "[NODE]", "Create a relationship between the current node and another.",
            options: [
                "-t, --type TYPE": "required", "-d, --direction WAY": "outgoing (the default) or incoming",
                "-c, --create": "create the other node", "-n, --node NODE": "the other node",
                "--np MAP": "properties of the new node", "--rp MAP": "properties of the relationship",
                "--cd": "go to the other node", "-v, --verbose": "show what was created",
            ]
        ) { try $0.relate($1) },
        Command("rmnode", "[NODE]", "Delete a node.", options: ["-f, --force": "with its relationships"]) {
            session, words in
            let node = try words[0].map(session.find(node:)) ?? session.currentNode()
            if !words.has("force"), try !session.entities(at: node, "MATCH (e)-[r]-() RETURN r LIMIT 1").isEmpty {
                throw ClientError("\(session.title(node)) has relationships: rmnode -f deletes them too")
            }
            try session.entities(at: node, words.has("force") ? "DETACH DELETE e" : "DELETE e")
            if session.here.isNode, session.here.id == node.id { session.here = session.trail.popLast() ?? node }
        },
        Command(
            "rmrel", "ID", "Delete a relationship of the current node.",
            options: [
                "-f, --force": "also if no other way joins its nodes",
                "-d, --delete": "also delete the other node if this was its last relationship",
            ]
        ) { try $0.deleteRelationship($1) },
    ]
}

extension Session {
    /// The expression for a property of the current place. Throws when it has none of this key.
    func property(_ key: String) throws -> String {
        guard try find(here).properties.contains(where: { codeUnitsEqual($0.key, key) }) else {
            throw ClientError("the current \(here.word) has no property \(key)")
        }
        return "e.\(key.cypherName)"
    }

    private enum Way: CaseIterable { case outgoing, incoming }

    fileprivate func relate(_ words: Words) throws {
        let other = try (words["node"] ?? words[0]).map(find(node:))
        guard let type = words["type"], words.has("create") == (other == nil), other == nil || !words.has("np") else {
            throw ClientError("mkrel needs -t TYPE, and either the id of a node or -c; --np goes with -c")
        }
        let link = "-[r:\(type.cypherName) $rp]-"
        let arrow = try words["direction"]?.choice() == Way.incoming ? "<" + link : link + ">"
        let clauses =
            other == nil
            ? "CREATE (e)\(arrow)(n $np) RETURN n, r" : "MATCH (n) WHERE id(n) = $n CREATE (e)\(arrow)(n) RETURN r"
        let made = try entities(
            at: currentNode(), clauses,
            [
                "n": .integer(other?.id ?? 0), "np": (words["np"] ?? "").properties(),
                "rp": (words["rp"] ?? "").properties(),
            ])
        finishCreating(made, at: other ?? made.first, words)
    }

    fileprivate func finishCreating(_ made: [Entity], at node: Entity?, _ words: Words) {
        for entity in made where words.has("verbose") {
            console.print("\(entity.isNode ? "Node" : "Relationship") \(title(entity)) created")
        }
        if words.has("cd"), let node { go(to: node) }
    }

    fileprivate func deleteRelationship(_ words: Words) throws {
        let (node, id) = (try currentNode(), ["r": Value.integer(try words.arguments[0].number())])
        let match = "MATCH (e)-[r]-(n) WHERE id(r) = $r "
        func holds(_ clauses: String) throws -> Bool {
            try !entities(at: node, match + clauses + " RETURN n", id).isEmpty
        }
        guard try holds("") else {
            throw ClientError("the current node has no relationship \(words.arguments[0]): see ls -rv")
        }
        let deletesNode = try words.has("delete") && holds("AND n <> e AND COUNT { (n)--() } = 1")
        guard
            try deletesNode || words.has("force") || holds("AND n = e")
                || holds("MATCH shortestPath((e)-[way*]-(n)) WHERE all(step IN way WHERE id(step) <> $r)")
        else {
            throw ClientError(
                "no other way joins the two nodes: -f deletes it anyway, -d with a node that it leaves alone")
        }
        try entities(at: node, match + (deletesNode ? "DELETE r, n" : "DELETE r"), id)
    }
}
