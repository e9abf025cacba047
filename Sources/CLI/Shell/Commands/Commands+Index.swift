internal import BoltClient
internal import Cypher
internal import GraphModel

extension Command {
    static let index = Command(
        "index", "[INDEX] [KEY] [VALUE]", "Ask and change named indexes.",
        options: [
            "-g, --get": "look KEY and VALUE up", "-q, --query": "ask the query that follows INDEX",
            "-c, --command LINE": "run it for each hit; $i is the id", "--cd": "go to the hit", "--ls": "list each hit",
            "-i, --index": "add the current place; VALUE is its property by default",
            "-r, --remove": "remove the current place's entries",
            "-t, --type KIND": "Node (the default) or Relationship",
            "--create": "create INDEX; a map of settings may follow", "--delete": "drop INDEX",
            "--indexes": "list all indexes", "--get-config": "show the settings of INDEX",
        ]
    ) { session, words in try IndexCall(session: session, words: words, kind: words["type"]?.choice() ?? .node).run() }
}

private struct IndexCall {
    enum Kind: CaseIterable { case node, relationship }

    let session: Session
    let words: Words
    let kind: Kind

    private var parameters: [String: Value] {
        ["kind": "\(kind)", "name": words[0], "key": words[1], "value": words[2]].mapValues {
            $0.map { .string($0) } ?? .null
        }
    }

    func run() throws {
        let actions = ["get", "query", "index", "remove", "create", "delete", "indexes", "get-config"].filter(words.has)
        switch (actions.joined(), words.arguments.count) {
        case ("get", 3), ("", 3): try show("\(words.arguments[1].cypherName) = {value}")
        case ("query", 2), ("", 2): try show("{key}")
        case ("index", 2...3):
            let value = words[2] == nil ? try session.property(words.arguments[1]) : "$value"
            let isKnown = try indexes().contains { $0[0].string == session.here.word && $0[1].string == words[0] }
            let creation = isKnown ? "" : "CALL martlet.index.create('\(session.here.word)', $name) WITH e "
            try session.change(creation + "CALL martlet.index.add(e, $name, $key, \(value))", parameters)
        case ("remove", 1...3): try session.change("CALL martlet.index.remove(e, $name, $key, $value)", parameters)
        case ("create", 1...2):
            let all = parameters.merging(["config": try (words[1] ?? "").properties()]) { $1 }
            try session.connection.run("CALL martlet.index.create($kind, $name, $config)", all)
        case ("delete", 1): try session.connection.run("CALL martlet.index.drop($kind, $name)", parameters)
        case ("indexes", 0):
            for row in try indexes() { session.console.print("\(row[0].string) index \(row[1].string)") }
        case ("get-config", 1):
            guard let row = try indexes().first(where: { $0[0].string == "\(kind)" && $0[1].string == words[0] }) else {
                throw ClientError("there is no \(kind) index \(words.arguments[0]): see index --indexes")
            }
            session.console.print(ValueText(row: row).json(row[2]))
        default:
            throw ClientError(
                "index needs one action with its arguments, as in index -g people name Ada: see help index")
        }
    }

    private func indexes() throws -> [Row] { try session.connection.rows("CALL martlet.index.list()") }

    private func show(_ question: String) throws {
        let hits = try session.entities(
            "CYPHER 1.8 START e = \(kind):\(words.arguments[0].cypherName)(\(question)) RETURN e", parameters)
        if words.has("cd") {
            guard hits.count == 1 else { throw ClientError("--cd needs one hit, and there are \(hits.count)") }
            session.go(to: hits[0])
        }
        for hit in hits {
            if !words.has("cd"), !words.has("command") { session.console.print(session.title(hit)) }
            if words.has("ls") { try session.list(hit, words) }
            if let command = words["command"] { try session.run(command, for: hit) }
        }
    }
}
