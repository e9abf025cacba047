internal import GraphModel
internal import ProcedureAPI
internal import Security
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
            let shown = ShownDatabase.all(seenFrom: frame) { wanted?.contains(where: $0.answers) ?? true }
            return shown.flatMap { database in database.servers.map(database.row) }
        })

    static let showAliases: TableCommand = TableCommand(
        "ALIASES", singular: "ALIAS", ending: .names,
        gives: [
            "name": .string, "composite": .string, "database": .string, "location": .string, "url": .string,
            "user": .string, "driver*": .map, "properties*": .map,
        ],
        needs: .anyUser,
        rows: { frame, names in
            let wanted = names?.map { $0.lowercased() }
            let entries = ShownDatabase.all(seenFrom: frame) { !$0.aliases.isEmpty }.map(\.entry)
            let all = entries.flatMap { entry in entry.aliases.map { (alias: $0, database: entry.name) } }
            let shown = all.filter { wanted?.contains($0.alias) ?? true }.sorted { $0.alias < $1.alias }
            return shown.map { alias, database -> Row in
                [
                    "name": .string(alias), "database": .string(database), "location": .string("local"),
                    "properties": .noOptions,
                ]
            }
        })
}

/// What SHOW DATABASES tells of one database. It has a row for each server.
private struct ShownDatabase {
    let entry: DatabaseEntry
    let isHome: Bool
    private(set) var servers: [ServerDescription]
    /// nil while the database cannot be read here.
    let lastCommitted: TransactionID?
    let capture: CaptureMode

    private init(_ listed: ListedDatabase, seenFrom frame: Frame) {
        let own = frame.control.surroundings
        let isOwn = listed.database === own
        let transaction = isOwn ? frame.transaction : try? listed.database?.snapshot().beginRead()
        entry = listed.entry
        lastCommitted = transaction?.snapshotTransactionID
        capture = entry.id == .system ? .off : transaction?.captureMode ?? .off
        let holders = frame.control.administration?.holders(of: entry)
        servers = holders ?? listed.database?.servers ?? own?.servers ?? [ServerDescription()]

        let home = frame.control.access.home ?? DatabaseName.usual
        let names = frame.control.administration?.defaultNames ?? DefaultDatabaseNames()
        let isAtDefault = home != DatabaseName.system && names.contains(home)
        isHome = isAtDefault ? entry.id == .default : entry.answers(to: home)

        guard listed.database == nil, holders == nil, !isOwn else { return }
        for index in servers.indices {
            servers[index].databaseID = ""
            servers[index].isOnline = false
            servers[index].isWriter = false
            servers[index].isReadOnly = entry.isReadOnly
            servers[index].problem = listed.problem ?? ""
        }
    }

    /// The default database, the others, and `system`.
    static func all(seenFrom frame: Frame, where isWanted: (DatabaseEntry) -> Bool) -> [ShownDatabase] {
        let listed = frame.control.administration?.listed ?? withoutServer
        let named = listed.filter { $0.entry.id == .default || $0.entry.holdsName }
        let shown = named.filter { isWanted($0.entry) && isKnown($0.entry, to: frame.control) }
        return shown.map { ShownDatabase($0, seenFrom: frame) }
    }

    /// Users are told only of the databases that are theirs to use or manage.
    private static func isKnown(_ entry: DatabaseEntry, to control: ExecutionControl) -> Bool {
        if entry.id == .system { return true }
        guard let rights = control.access(in: entry.id, named: entry.name).rights else {
            return control.access.allows(.read)
        }
        let reasons: [Action] = [
            .access, .start, .stop, .createDatabase, .dropDatabase, .setDatabaseAccess, .serverManagement,
        ]
        return reasons.contains(where: rights.allows)
    }

    private static let withoutServer: [ListedDatabase] = [
        DatabaseEntry(.default, name: DatabaseName.usual, .online),
        DatabaseEntry(.system, name: DatabaseName.system, .online),
    ].map { ListedDatabase($0, nil, problem: nil, directory: nil) }

    func row(on server: ServerDescription) -> TableCommand.Row {
        let serving = entry.allocation == nil ? servers : servers.filter(\.isOnline)
        let secondaryCount = serving.count(where: \.isSlaveOnly)
        let primaryCount = serving.count - secondaryCount
        let requested = entry.allocation?.topology
        let lastCommitted: Value = lastCommitted.map { .integer(Int64(clamping: $0.rawValue)) } ?? .null
        let options: Value = capture == .off ? .noOptions : .map(["txLogEnrichment": .string(capture.name)])
        return [
            "name": .string(entry.name), "type": .string(entry.id == .system ? "system" : "standard"),
            "aliases": .strings(entry.aliases), "access": .string(server.isReadOnly ? "read-only" : "read-write"),
            "address": .string(server.address), "role": .string(server.isSlaveOnly ? "secondary" : "primary"),
            "writer": .boolean(server.isWriter),
            "requestedStatus": .string(entry.state == .stopped ? "offline" : "online"),
            "currentStatus": .string(currentStatus(on: server)), "statusMessage": .string(server.problem),
            "default": .boolean(entry.id == .default), "home": .boolean(isHome),
            "constituents": .strings([]), "databaseID": .string(server.databaseID), "serverID": .string(server.id),
            "currentPrimariesCount": .integer(Int64(primaryCount)),
            "currentSecondariesCount": .integer(Int64(secondaryCount)),
            "requestedPrimariesCount": .integer(Int64(requested?.primaryCount ?? primaryCount)),
            "requestedSecondariesCount": .integer(Int64(requested?.secondaryCount ?? secondaryCount)),
            "creationTime": Self.instant(entry.createdAt), "lastStartTime": Self.instant(entry.startedAt),
            "lastStopTime": Self.instant(entry.stoppedAt),
            "store": .string("martlet"), "lastCommittedTxn": lastCommitted, "replicationLag": .integer(server.lag),
            "options": options,
        ]
    }

    private func currentStatus(on server: ServerDescription) -> String {
        if server.isLeaving { return "deallocating" }
        if server.isOnline { return "online" }
        if entry.state == .creating { return "starting" }
        return server.isCopying ? "store copying" : "offline"
    }

    private static func instant(_ milliseconds: Int64) -> Value {
        milliseconds > 0 ? .instant(milliseconds: milliseconds) : .null
    }
}
