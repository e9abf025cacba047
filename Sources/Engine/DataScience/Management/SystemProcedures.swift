internal import FileSystem
internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI
internal import Security

/// What clients ask before and while they work.
enum SystemProcedures {
    static let all: [GraphProcedure] = [version, list, progress, arrow, systemInfo, licence]

    /// That of the manual which this module follows.
    static let followedVersion: String = "2.13.0"

    private static let version: GraphProcedure = GraphProcedure(
        "gds.version", gives: ["gdsVersion": .string], "The version of Graph Data Science whose calls Martlet follows."
    ) { _, _ in [[.string(followedVersion)]] }

    private static let list: GraphProcedure = GraphProcedure(
        "gds.list", [.string("name", "")],
        gives: ["name": .string, "description": .string, "signature": .string, "type": .string],
        "The procedures and functions of Graph Data Science whose names contain a text, without older names."
    ) { _, arguments throws(GraphError) in
        let wanted = arguments[0].isNull ? "" : try arguments.string(0).lowercased()
        let procedures = DataScienceLibrary.current.map { [$0.name, $0.summary, $0.signature, "procedure"] }
        let functions = DataScienceLibrary.functions.map { [$0.name, $0.summary, $0.signature, "function"] }
        return (procedures + functions).filter { wanted.isEmpty || $0[0].lowercased().firstRange(of: wanted) != nil }
            .sorted { $0[0] < $1[0] }.map { $0.map { .string($0) } }
    }

    private static let progress: GraphProcedure = GraphProcedure(
        "gds.listProgress", [.string("jobId", ""), .boolean("showCompleted", false)],
        gives: [
            "username": .string, "jobId": .string, "taskName": .string, "progress": .string, "progressBar": .string,
            "status": .string, "timeStarted": .any, "elapsedTime": .string,
        ], "The user's projections and algorithms that run at this member, and how far their present tasks are."
    ) { call, arguments throws(GraphError) in
        let id = arguments[0].isNull ? "" : try arguments.string(0)
        if arguments[1] == .boolean(true) { call.context.warn("gds.listProgress keeps no completed jobs.") }
        let jobs = call.catalog.jobs.all.filter { job in
            (id.isEmpty || job.id == id)
                && (codeUnitsEqual(job.user, call.user) || call.statement.access.isAdministrator)
        }
        // Clients look for these words.
        guard id.isEmpty || !jobs.isEmpty else {
            throw GraphError(
                .argumentError, "No task with job id `\(id)` was found. It has ended, or runs at another member")
        }
        return jobs.map(describe)
    }

    private static func describe(_ job: JobList.Entry) -> [Value] {
        let barLength = 10
        let (task, fraction) = job.progress.current
        let filledLength = Int(max(0, fraction) * Double(barLength))
        let bar = String(repeating: "#", count: filledLength) + String(repeating: "~", count: barLength - filledLength)
        let millisecondsPerDay: Int64 = 86_400_000
        let start = TemporalValue(.localTime(nanoseconds: job.startedAt % millisecondsPerDay * 1_000_000))
        return [
            .string(job.user), .string(job.id), .string(task), .string("\(Int(max(0, fraction) * 100))%"),
            .string("[\(bar)]"),
            .string("RUNNING"), start.map(Value.temporal) ?? .null,
            .string("\((wallClockMilliseconds() - job.startedAt) / 1000) seconds"),
        ]
    }

    private static let arrow: GraphProcedure = GraphProcedure(
        "gds.debug.arrow",
        gives: ["running": .boolean, "enabled": .boolean, "listenAddress": .string, "versions": .strings],
        "Tells clients that there is no Arrow server, so that they use Bolt."
    ) { _, _ in [[.boolean(false), .boolean(false), .string(""), .strings([])]] }

    private static let systemInfo: GraphProcedure = GraphProcedure(
        "gds.debug.sysInfo", gives: ["key": .string, "value": .any],
        "The versions, the processors, and the memory of graphs."
    ) { call, _ in
        let facts: KeyValuePairs<String, Value> = [
            "gdsVersion": .string(followedVersion), "gdsEdition": .string("Unlicensed"),
            "martletVersion": .string(martletVersion),
            "availableCPUs": .count(processorCount()), "graphMemoryInBytes": .count(call.catalog.account.byteCount),
        ]
        return facts.map { [.string($0.key), $0.value] }
    }

    private static let licence: GraphProcedure = GraphProcedure(
        "gds.license.state", gives: ["isLicensed": .boolean, "details": .string],
        "Tells clients that there is no licence key."
    ) { _, _ in [[.boolean(false), .string("Martlet's graph algorithms need no licence key.")]] }
}
