internal import ProcedureAPI
internal import FileSystem
internal import GraphModel
internal import Security
internal import Storage

// SHOW for what the server has and does, and TERMINATE TRANSACTIONS.
extension TableCommand {
    static let showProcedures = TableCommand(
        "PROCEDURES", singular: "PROCEDURE", ending: .executable(mayExecuteProcedure),
        gives: [
            "name": .string, "description": .string, "mode": .string, "worksOnSystem": .boolean, "signature*": .string,
            "argumentDescription*": .maps, "returnDescription*": .maps, "admin*": .boolean,
            "rolesExecution*": .strings, "rolesBoostedExecution*": .strings, "isDeprecated*": .boolean,
            "deprecatedBy*": .string, "option*": .map,
        ],
        needs: .anyUser,
        rows: { frame, _ in
            frame.extensions.allProcedures.map { procedure in
                [
                    "name": .string(procedure.name), "description": .string(procedure.summary),
                    "mode": .string(procedure.mode.rawValue), "worksOnSystem": .boolean(true),
                    "signature": .string(procedure.signature),
                    "argumentDescription": .list(
                        procedure.parameters.map { described($0.name, $0.type.rawValue, $0.text) }),
                    "returnDescription": .list(
                        procedure.fields.map { described($0.name, $0.type.rawValue, $0.text) }),
                    "admin": .boolean(false), "isDeprecated": .boolean(false),
                    "option": .map(["deprecated": .boolean(false)]),
                ]
            }
        })

    static let showFunctions = TableCommand(
        "FUNCTIONS", singular: "FUNCTION", ending: .executable(mayExecuteFunction),
        gives: [
            "name": .string, "category": .string, "description": .string, "signature*": .string,
            "isBuiltIn*": .boolean, "argumentDescription*": .maps, "returnDescription*": .string,
            "aggregating*": .boolean, "rolesExecution*": .strings, "rolesBoostedExecution*": .strings,
            "isDeprecated*": .boolean, "deprecatedBy*": .string,
        ],
        needs: .anyUser,
        selection: { words in
            switch words {
            case "BUILT IN": { $0["isBuiltIn"] == .boolean(true) }
            case "USER DEFINED": { $0["isBuiltIn"] == .boolean(false) }
            default: nil
            }
        },
        rows: { frame, _ in
            frame.extensions.allFunctions.map { function in
                [
                    "name": .string(function.name), "category": .string(function.category),
                    "description": .string(function.summary), "signature": .string(function.signature),
                    "isBuiltIn": .boolean(!function.category.isEmpty),
                    "argumentDescription": .list(function.parameters.map { described($0.name, $0.type, $0.text) }),
                    "returnDescription": .string(function.result),
                    "aggregating": .boolean(function.isAggregating), "isDeprecated": .boolean(false),
                ]
            }
        })

    private static func mayExecuteProcedure(_ row: Row, _ access: Access, _ frame: Frame) -> Bool {
        guard let procedure = frame.extensions.procedure(named: row["name"]?.scalarText ?? "") else { return false }
        // Those behind SHOW USER need no EXECUTE, but are not meant to be called.
        let needs = procedure.needs + [.procedure(procedure.name)]
        return (try? access.require(procedure.privilege, or: needs, at: .otherUser)) != nil
    }

    private static func mayExecuteFunction(_ row: Row, _ access: Access, _ frame: Frame) -> Bool {
        let needs: [Need] = row["isBuiltIn"] == .boolean(true) ? [] : [.function(row["name"]?.scalarText ?? "")]
        return (try? access.require(.anyUser, or: needs, at: .otherUser)) != nil
    }

    private static func described(_ name: String, _ type: String, _ text: String) -> Value {
        .map([
            "name": .string(name), "type": .string(type), "description": .string(text),
            "isDeprecated": .boolean(false),
        ])
    }

    // MARK: Transactions

    static let showTransactions = TableCommand(
        "TRANSACTIONS", singular: "TRANSACTION", ending: .names,
        gives: [
            "database": .string, "transactionId": .string, "currentQueryId": .string, "connectionId": .string,
            "clientAddress": .string, "username": .string, "currentQuery": .string, "startTime": .string,
            "status": .string, "elapsedTime": .duration, "outerTransactionId*": .string, "metaData*": .map,
            "parameters*": .map, "planner*": .string, "runtime*": .string, "indexes*": .maps,
            "currentQueryStartTime*": .string, "currentQueryStatus*": .string, "protocol*": .string,
            "requestUri*": .string, "statusDetails*": .string, "resourceInformation*": .map,
            "activeLockCount*": .integer, "currentQueryActiveLockCount*": .integer, "cpuTime*": .duration,
            "waitTime*": .duration, "idleTime*": .duration, "currentQueryElapsedTime*": .duration,
            "currentQueryCpuTime*": .duration, "currentQueryWaitTime*": .duration, "currentQueryIdleTime*": .duration,
            "currentQueryAllocatedBytes*": .integer, "allocatedDirectBytes*": .integer,
            "estimatedUsedHeapMemory*": .integer, "pageHits*": .integer, "pageFaults*": .integer,
            "currentQueryPageHits*": .integer, "currentQueryPageFaults*": .integer,
            "initializationStackTrace*": .string,
        ],
        earlier: ["elapsedTimeMillis": .integer],
        needs: .anyUser,
        rows: { frame, names in
            let now = wallClockMilliseconds()
            return entries(seenFrom: frame).filter { names?.contains($0.name) ?? true }.map { row(of: $0, now: now) }
        })

    /// What runs in each open database, and what the client may do there.
    private static func runningQueries(_ frame: Frame) -> [(queries: RunningQueries, access: Access)] {
        let access = frame.control.access
        let databases = frame.control.administration?.openDatabases
        return databases?.map { ($0.engine.running, $0.access(of: access)) } ?? [(frame.running, access)]
    }

    /// Those of all databases that the client may see: by database, and then the oldest first.
    private static func entries(seenFrom frame: Frame) -> [RunningQueries.Entry] {
        runningQueries(frame).flatMap { $0.queries.list(for: $0.access) }
    }

    private static func row(of entry: RunningQueries.Entry, now: Int64) -> Row {
        let milliseconds = Int64(entry.elapsedNanoseconds / 1_000_000)
        let startTime = Value.instantText(milliseconds: now - milliseconds)
        let elapsed =
            TemporalValue(
                .duration(
                    months: 0, days: 0, seconds: milliseconds / 1000,
                    nanoseconds: Int32(milliseconds % 1000) * 1_000_000)
            ).map { Value.temporal($0) } ?? .null
        let blocked = entry.wait.map { "Blocked by: [\($0.holders.joined(separator: ", "))]" }
        let status = Value.string(entry.isCancelled ? "Terminated" : blocked ?? "Running")
        let details = entry.wait.map { "waits for the lock of \($0.resource)" } ?? (entry.isIdle ? "idle" : "")
        return [
            "database": .string(entry.origin?.database ?? ""), "transactionId": .string(entry.name),
            "currentQueryId": .string(entry.isIdle ? "" : entry.name),
            "connectionId": .string(entry.origin?.connection ?? ""),
            "clientAddress": .string(entry.origin?.clientAddress ?? ""),
            "username": .string(entry.origin?.user ?? ""), "currentQuery": .string(entry.text),
            "startTime": startTime, "status": status, "elapsedTime": elapsed,
            "outerTransactionId": .string(""), "metaData": .map(entry.origin?.metadata ?? MapValue([])),
            "currentQueryStartTime": startTime,
            "currentQueryStatus": entry.isIdle ? .string("") : entry.wait == nil ? status : .string("waiting"),
            "currentQueryElapsedTime": elapsed,
            "protocol": .string(entry.origin?.protocolName ?? ""), "statusDetails": .string(details),
            "elapsedTimeMillis": .integer(milliseconds),
            "currentQueryAllocatedBytes": .integer(Int64(entry.queryByteCount)),
            "estimatedUsedHeapMemory": .integer(Int64(entry.queryByteCount + entry.changesByteCount)),
        ]
    }

    static let terminateTransactions = TableCommand(
        verb: "TERMINATE", "TRANSACTIONS", singular: "TRANSACTION", ending: .names,
        gives: ["transactionId": .string, "username": .string, "message": .string],
        needs: .anyUser,
        rows: { frame, names throws(GraphError) in
            guard let names else {
                throw GraphError(
                    .syntaxError, "TERMINATE TRANSACTIONS needs the transactionId that SHOW TRANSACTIONS gives")
            }
            let running = entries(seenFrom: frame)
            return names.map { name in
                let user = running.first { $0.name == name }.map { $0.origin?.user ?? "" }
                let isFound = runningQueries(frame).contains { $0.queries.terminate(name, by: $0.access) }
                return [
                    "transactionId": .string(name), "username": user.map { .string($0) } ?? .null,
                    "message": .string(isFound ? "Transaction terminated." : "Transaction not found."),
                ]
            }
        })

    // MARK: The server

    static let showSettings = TableCommand(
        "SETTINGS", singular: "SETTING", ending: .names,
        gives: [
            "name": .string, "value": .string, "isDynamic": .boolean, "defaultValue": .string, "description": .string,
            "startupValue*": .string, "isExplicitlySet*": .boolean, "validValues*": .string, "isDeprecated*": .boolean,
        ],
        needs: .operate,
        rows: { frame, names in
            let rights = frame.control.access.rights
            let allowed = (frame.control.surroundings?.settings ?? []).filter {
                rights?.allows(.showSetting, for: $0.name) ?? true
            }
            return allowed.filter { names?.contains($0.name) ?? true }.map { setting in
                [
                    "name": .string(setting.name), "value": .string(setting.value ?? ""),
                    "isDynamic": .boolean(setting.isDynamic),
                    "defaultValue": .string(setting.defaultValue ?? ""), "description": .string(setting.meaning),
                    "startupValue": .string(setting.startupValue ?? ""), "isExplicitlySet": .boolean(setting.isSet),
                    "validValues": .string(setting.allowed), "isDeprecated": .boolean(false),
                ]
            }
        })
}

extension QueryOrigin {
    /// `bolt` for the connection `bolt-7`.
    fileprivate var protocolName: String { String(connection.prefix { $0 != "-" }) }
}
