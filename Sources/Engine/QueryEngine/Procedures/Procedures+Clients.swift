internal import ProcedureAPI
internal import GraphModel

// What Neo4j's tools ask when they log in, and what they note about transactions.
extension Procedure {
    static let clientProcedures: [Procedure] = [
        Procedure(
            "db.info", gives: ["id": .string, "name": .string, "creationDate": .string], "What database this is."
        ) { frame, _ in
            let id = frame.control.surroundings?.servers.first?.databaseID ?? ""
            return [[.string(id), .string(frame.control.databaseName), .string("")]]
        },
        Procedure(
            "dbms.showCurrentUser", gives: ["username": .string, "roles": .strings, "flags": .strings], mode: .dbms,
            "Who has logged in."
        ) { frame, _ throws(GraphError) in
            let name = frame.control.origin?.user ?? ""
            let access = frame.control.access
            let accounts = try AccountTables.accounts(frame)
            let roles = access.isExternal ? access.roleNames(in: accounts) : accounts[name]?.roleNames ?? []
            return [[.string(name), .strings(roles), .strings([])]]
        },
        Procedure(
            "dbms.licenseAgreementDetails",
            gives: ["status": .string, "daysLeftOnTrial": .integer, "totalTrialDays": .integer], mode: .dbms,
            "Whether a licence is accepted: none is needed."
        ) { _, _ in [[.string("yes"), .integer(0), .integer(0)]] },
        Procedure(
            "dbms.clientConfig",
            gives: ["name": .string, "description": .string, "value": .string, "dynamic": .boolean], mode: .dbms,
            "What Neo4j's own tools ask about themselves."
        ) { _, _ in
            clientSettings.map { name, value, description in
                [.string(name), .string(description), .string(value), .boolean(false)]
            }
        },
        Procedure(
            "dbms.listConfig", [Parameter("searchString", .string, byDefault: .string(""))],
            gives: [
                "name": .string, "description": .string, "value": .string, "dynamic": .boolean,
                "defaultValue": .string, "startupValue": .string, "explicitlySet": .boolean, "validValues": .string,
            ], mode: .dbms, needs: .operate,
            "The configuration keys whose names have a string in them. SHOW SETTINGS gives the same."
        ) { frame, arguments throws(GraphError) in
            let text = try arguments.string(0).lowercased()
            let settings = frame.control.surroundings?.settings ?? []
            return settings.filter { text.isEmpty || $0.name.lowercased().contains(text) }.map { setting in
                [
                    .string(setting.name), .string(setting.meaning), .string(setting.value ?? ""),
                    .boolean(setting.isDynamic),
                    .string(setting.defaultValue ?? ""), .string(setting.startupValue ?? ""), .boolean(setting.isSet),
                    .string(setting.allowed),
                ]
            }
        },
        Procedure(
            "tx.getMetaData", gives: ["metadata": .map], mode: .dbms, "What the client has noted about its transaction."
        ) { frame, _ in [[.map(frame.control.origin?.metadata ?? MapValue([]))]] },
        Procedure(
            "tx.setMetaData", [Parameter("data", .map)], gives: [:], mode: .dbms,
            "Notes something about the transaction, for SHOW TRANSACTIONS. Only clients of Bolt have such notes."
        ) { frame, arguments throws(GraphError) in
            frame.control.origin?.note(try arguments.map(0))
            return []
        },
    ]

    private static let clientSettings = [
        ("browser.allow_outgoing_connections", "false", "Whether Neo4j Browser may reach other servers"),
        ("browser.credential_timeout", "0s", "How long Neo4j Browser keeps a password"),
        ("browser.post_connect_cmd", "", "What Neo4j Browser runs at login"),
        ("browser.retain_connection_credentials", "true", "Whether Neo4j Browser keeps a password"),
        ("client.allow_telemetry", "false", "Whether clients may send figures about their use"),
        ("dbms.security.auth_enabled", "false", "Whether clients must log in with a password"),
    ]
}
