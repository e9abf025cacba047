internal import GraphModel
internal import ProcedureAPI
internal import Storage

extension TableCommand {
    static let showDatabases = TableCommand(
        "DATABASES", singular: "DATABASE", ending: .names,
        gives: [
            "name": .string, "type": .string, "aliases": .strings, "access": .string, "address": .string,
            "role": .string, "writer": .boolean, "requestedStatus": .string, "currentStatus": .string,
            "statusMessage": .string, "default": .boolean, "home": .boolean, "constituents": .strings,
            "databaseID*": .string, "serverID*": .string, "currentPrimariesCount*": .integer,
            "currentSecondariesCount*": .integer, "requestedPrimariesCount*": .integer,
            "requestedSecondariesCount*": .integer, "creationTime*": .zonedDateTime, "lastStartTime*": .zonedDateTime,
            "lastStopTime*": .zonedDateTime, "store*": .string, "lastCommittedTxn*": .integer,
            "replicationLag*": .integer, "options*": .map,
        ],
        needs: .anyUser,
        selection: { words in
            switch words {
            case "DEFAULT": { $0["default"] == .boolean(true) }
            case "HOME": { $0["home"] == .boolean(true) }
            default: nil
            }
        },
        rows: { frame, names in
            let wanted = names?.map { $0.lowercased() }
            let shown = ShownDatabase.all(seenFrom: frame).filter { wanted?.contains($0.name) ?? true }
            return shown.flatMap { database in database.servers.map(database.row) }
        })
}

/// What SHOW DATABASES tells of one database. It has a row for each server.
private struct ShownDatabase {
    var name: String
    var isDefault: Bool
    let servers: [ServerDescription]
    /// nil while the database cannot be read here.
    let lastCommitted: TransactionID?
    var capture: CaptureMode

    private init(_ name: String, isDefault: Bool, _ servers: [ServerDescription], reading transaction: Transaction?) {
        self.name = name
        self.isDefault = isDefault
        self.servers = servers
        lastCommitted = transaction?.snapshotTransactionID
        capture = transaction?.captureMode ?? .off
    }

    /// The default database, the others, and `system`.
    static func all(seenFrom frame: Frame) -> [ShownDatabase] {
        let own = frame.control.surroundings
        var all = frame.control.databases.enumerated().map { index, database in
            let transaction = database === own ? frame.transaction : try? database.snapshot().beginRead()
            return ShownDatabase(database.name, isDefault: index == 0, database.servers, reading: transaction)
        }
        if all.isEmpty {
            let servers = own?.servers ?? [ServerDescription()]
            all = [ShownDatabase(DatabaseName.usual, isDefault: true, servers, reading: frame.transaction)]
        }
        var system = all[0]
        system.name = DatabaseName.system
        system.isDefault = false
        system.capture = .off
        return all + [system]
    }

    func row(on server: ServerDescription) -> TableCommand.Row {
        let serverCount: Value = .integer(Int64(servers.count))
        let lastCommitted: Value = lastCommitted.map { .integer(Int64(clamping: $0.rawValue)) } ?? .null
        let options: Value = capture == .off ? .noOptions : .map(["txLogEnrichment": .string(capture.name)])
        return [
            "name": .string(name), "type": .string(name == DatabaseName.system ? "system" : "standard"),
            "aliases": .strings([]), "access": .string(server.isReadOnly ? "read-only" : "read-write"),
            "address": .string(server.address), "role": .string("primary"), "writer": .boolean(server.isWriter),
            "requestedStatus": .string("online"), "currentStatus": .string(server.isOnline ? "online" : "offline"),
            "statusMessage": .string(server.problem), "default": .boolean(isDefault), "home": .boolean(isDefault),
            "constituents": .strings([]), "databaseID": .string(server.databaseID), "serverID": .string(server.id),
            "currentPrimariesCount": serverCount, "currentSecondariesCount": .integer(0),
            "requestedPrimariesCount": serverCount, "requestedSecondariesCount": .integer(0),
            "store": .string("martlet"), "lastCommittedTxn": lastCommitted, "replicationLag": .integer(server.lag),
            "options": options,
        ]
    }
}
