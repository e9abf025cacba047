internal import FileSystem
package import GraphModel
internal import HTTPClient

/// Starts a local cluster, says how to talk to it, and stops it again.
package enum LocalClusterRunner {
    /// Longest time until all members serve.
    static let startLimit: Milliseconds = 60_000

    package static func run(_ options: LocalCluster.Options, _ print: @Sendable (String) -> Void)
        async throws(GraphError)
    {
        let cluster = try LocalCluster(options)
        let (stops, stop) = AsyncStream.makeStream(of: Void.self)
        let signals = await Signal.trap(.sigterm, .sigint)
        let watcher = Task {
            for await _ in signals { stop.yield(()) }
        }
        defer { watcher.cancel() }
        // What ran before this call goes on when it fails or ends.
        var started = LocalCluster.Started()
        var standby: LocalCluster?
        var startedOfStandby = LocalCluster.Started()
        do throws(GraphError) {
            for member in cluster.members {
                if try cluster.start(member) { started.members.insert(member.id) }
            }
            try await untilServing(cluster)
            let proxyRanBefore = cluster.proxy != nil
            let hasProxy = try cluster.startProxy()
            started.hasProxy = hasProxy && !proxyRanBefore
            if hasProxy { await untilAnswering(cluster) }
            standby = try cluster.makeStandby()
            if let standby {
                for member in standby.members where try standby.start(member) {
                    startedOfStandby.members.insert(member.id)
                }
                try await untilServing(standby)
            }
            print(try await description(of: cluster))
            if let standby { print(try await description(ofStandby: standby)) }
        } catch {
            await standby?.stop(only: startedOfStandby)
            await cluster.stop(only: started)
            let others = cluster.members.filter { !started.members.contains($0.id) && $0.process != nil }.map {
                "\($0.id)"
            }
            if others.isEmpty { throw error }
            throw GraphError(
                error.code, "\(error.message)\nWhat ran before goes on: member \(others.joined(separator: ", "))")
        }
        if options.isDetached { return }
        let isWhole = started.members.count == cluster.members.count
        print(isWhole ? "Ctrl-C stops it." : "Ctrl-C stops what this call has started; the rest goes on.")
        for await _ in stops { break }
        await standby?.stop(only: startedOfStandby)
        await cluster.stop(only: started)
    }

    /// Stops a cluster that was left running, and its standby if it has one.
    package static func stop(in directory: String) async throws(GraphError) {
        let cluster = try LocalCluster(existing: directory)
        await (try? LocalCluster(existing: directory, isStandby: true))?.stop()
        await cluster.stop()
    }

    package static func untilServing(_ cluster: LocalCluster) async throws(GraphError) {
        let deadline = monotonicNanoseconds() + startLimit.rawValue * 1_000_000
        while true {
            for member in cluster.members where member.process == nil {
                let tail = cluster.logTail(member)
                let name = "member \(member.id)" + (cluster.options.isStandby ? " of the standby" : "")
                if let mark = tail.firstRange(of: "martlet: error: ") {
                    let reason = tail[mark.upperBound...].prefix { $0 != "\n" }
                    let advice = reason.contains("in use") ? " Stop the server that has it, or use --free-ports" : ""
                    throw GraphError(.unavailable, "\(name) has ended: \(reason)\(advice)")
                }
                throw GraphError(
                    .unavailable,
                    "\(name) has ended; its log \(member.logPath) ends with:\n\(tail)")
            }
            if cluster.members.allSatisfy(cluster.isReady), await isWhole(cluster) { return }
            if monotonicNanoseconds() > deadline {
                let late = cluster.members.first { !cluster.isReady($0) } ?? cluster.members[0]
                throw GraphError(
                    .unavailable,
                    "the cluster does not serve after \(startLimit); the log of member \(late.id) ends with:\n\(cluster.logTail(late))"
                )
            }
            try? await Task.sleep(nanoseconds: 50_000_000)
        }
    }

    /// The proxy takes a moment to find out who is master; it serves or not, the members do.
    private static func untilAnswering(_ cluster: LocalCluster) async {
        let address = "127.0.0.1:\(cluster.writePort)"
        let deadline = monotonicNanoseconds() + 5_000_000_000
        while monotonicNanoseconds() < deadline, cluster.proxy != nil {
            if let answer = try? await AdminClient().request("GET", address, "/hastatus/master", timeout: 500),
                answer.status == 200
            {
                return
            }
            try? await Task.sleep(nanoseconds: 50_000_000)
        }
    }

    /// One master, and every member counts. In a standby, every member follows.
    private static func isWhole(_ cluster: LocalCluster) async -> Bool {
        if cluster.options.isStandby {
            let views = (try? await ClusterTool.view(from: AdminClient([cluster.members[0].httpAddress]))) ?? []
            return views.count == cluster.members.count && views.allSatisfy { $0.flag("caught_up") == true }
        }
        guard
            let answer = try? await AdminClient().request(
                "GET", cluster.members[0].httpAddress, "/hastatus"),
            case .map(let status)? = answer.json, case .integer? = status["master_id"],
            case .list(let set)? = status["sync_set"]
        else { return false }
        return set.elements.count == cluster.members.count
    }

    private static func description(of cluster: LocalCluster) async throws(GraphError) -> String {
        let views = try await ClusterTool.view(from: AdminClient([cluster.members[0].httpAddress]))
        let http = cluster.members[0].httpAddress
        let discovery = try await AdminClient().request("GET", http, "/").json
        let program = invocation(of: cluster.options.program)
        var rows: [[String]] = []
        let proxied = cluster.proxy == nil ? nil : cluster.bolt.map { "neo4j://127.0.0.1:\($0.port)" }
        if let bolt = proxied ?? ClusterTool.member(discovery, "bolt_routing")?.scalarText {
            rows += [["Drivers:", bolt], ["Shell:", "\(program) shell -a \(bolt)"]]
        }
        rows += [["Web page:", "http://\(http)/webadmin/"], ["Status:", "\(program) cluster status --from \(http)"]]
        if cluster.options.isDetached {
            rows.append(["Stop:", "\(program) cluster stop --dir \(shellQuoted(cluster.options.directory))"])
        }
        var lines = ["Martlet: \(cluster.members.count) members serve.", "", ClusterTool.table(views), ""]
        if cluster.options.usesProxy, cluster.proxy != nil {
            lines.append("Writes go to the master at  http://127.0.0.1:\(cluster.writePort)/")
            lines.append("Reads go to the slaves at   http://127.0.0.1:\(cluster.readPort)/")
        } else {
            lines.append("\(reasonWithoutProxy(cluster)): talk to the members themselves. Each takes writes too.")
            lines.append("The addresses below are those of member 1. While it is down, use those of another member.")
        }
        return (lines + ["", ClusterTool.aligned(rows)]).joined(separator: "\n")
    }

    private static func description(ofStandby standby: LocalCluster) async throws(GraphError) -> String {
        let http = standby.members[0].httpAddress
        let client = try AdminClient([http])
        let isPromoted = try await !ClusterTool.view(from: client).contains(where: \.isStandby)
        let discovery = try await client.request("GET", http, "/").json
        let program = invocation(of: standby.options.program)
        var rows = [["Status:", "\(program) cluster status --from \(http)"]]
        if let bolt = ClusterTool.member(discovery, "bolt_routing")?.scalarText {
            rows.insert(["Drivers:", bolt], at: 0)
        }
        if !isPromoted { rows.append(["Promote:", "\(program) cluster promote --detach --from \(http)"]) }
        let head = isPromoted ? "The former standby is a cluster of its own." : "Its standby serves reads."
        return ["", head, "", ClusterTool.aligned(rows)].joined(separator: "\n")
    }

    /// How the user called the program, which need not be on the PATH.
    private static func invocation(of program: String) -> String {
        shellQuoted(program == executablePath() ? CommandLine.arguments[0] : program)
    }

    private static func shellQuoted(_ word: String) -> String {
        let isPlain = word.unicodeScalars.allSatisfy {
            $0.properties.isAlphabetic || "0123456789/._-".unicodeScalars.contains($0)
        }
        return isPlain ? word : "'\(word.replacingScalar("'", with: #"'\''"#))'"
    }

    private static func reasonWithoutProxy(_ cluster: LocalCluster) -> String {
        if !cluster.options.usesProxy { return "HAProxy is not used (--no-proxy)" }
        if findProgram("haproxy") == nil { return "HAProxy is not installed" }
        return "HAProxy has ended, \(cluster.proxyLogPath) says why"
    }
}
