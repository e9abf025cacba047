internal import BoltClient
internal import GraphModel

extension Command {
    static let ofServer = [
        Command("hainfo", "", "Show this member's role, and a master's slaves.") { session, _ in
            guard let cluster = try session.beans()["High Availability"] else {
                throw ClientError("this server is no member of a cluster")
            }
            guard cluster[field: "Master"].isTrue else { return session.console.print("I'm currently slave") }
            session.console.print("I'm currently master")
            session.console.print("Connected slaves:")
            for slave in cluster[field: "ConnectedSlaves"].elements {
                session.console.print(
                    "  Machine ID: \(slave[field: "machineId"].bare), \(slave[field: "address"].bare)")
            }
        },
        Command("sysinfo", "", "Show the servers and the size of the graph.") { session, _ in
            try session.run(
                text:
                    "SHOW SERVERS; CALL dbms.components(); RETURN COUNT { () } AS nodes, COUNT { ()-->() } AS relationships"
            )
        },
        Command("schema", "await", "Wait until all indexes are filled.") { session, words in
            guard words[0]?.lowercased() == "await" else {
                throw ClientError("schema takes only await: SHOW INDEXES and SHOW CONSTRAINTS list the schema")
            }
            try session.connection.run("CALL db.awaitIndexes()")
        },
        Command("pullupdates", "", "Fetch what the master has committed.") { session, _ in
            try session.connection.run("CALL martlet.pullUpdates()")
        },
        Command(
            "dbinfo", "[BEAN] [ATTRIBUTE]", "Show the server's management beans.",
            options: ["-l, --list": "the names of beans, or of a bean's attributes", "-g, --get": "values, as JSON"]
        ) { try $0.showBeans($1) },
        Command("lsreltypes", "", "List the types of relationships.") { session, _ in
            session.console.print("Types:")
            for row in try session.connection.rows("CALL db.relationshipTypes()") {
                session.console.print(row[0].string)
            }
        },
    ]
}

extension Session {
    /// The values of each bean's attributes, by the bean's short name.
    fileprivate func beans() throws -> [String: Value] {
        let beans = try connection.rows("CALL dbms.queryJmx('*:*')").map { row in
            let values = row[2].entries.map { ($0.key, $0.value[field: "value"]) }
            return (String(row[0].string.split(separator: "name=").last ?? ""), Value.map(MapValue(values)))
        }
        return Dictionary(beans) { $1 }
    }

    fileprivate func showBeans(_ words: Words) throws {
        let beans = try beans()
        var lines = beans.keys.sorted()
        if let name = words[0] {
            let attributes = beans[name]?.entries.filter { words[1] == nil || $0.key == words[1] } ?? []
            if attributes.isEmpty {
                throw ClientError("there is no \(words.arguments.joined(separator: " ")): see dbinfo -l")
            }
            let json = ValueText(row: Row()).json(.map(MapValue(attributes)), .manual)
            lines = words.has("list") ? attributes.map(\.key) : json.split(separator: "\n").map(String.init)
        }
        for line in lines { console.print(line) }
    }
}
