internal import FileSystem
package import GraphModel
internal import HTTPClient
internal import Transport

/// `martlet cluster rolling-restart`: has an operator's command restart one member after the other.
///
/// For each member, the master last:
/// 1. Wait until all members count in all of their databases.
/// 2. Record the member on this machine, and hold its drain. That hands over its masterships.
/// 3. Look at the others again, and run the command.
/// 4. Wait until the member is a new process that counts again. End the drain, and erase the record.
///
/// So at most one member is away. After an interruption the record names the only one that may be, and the next run brings that one
/// back before it touches another.
///
/// In a standby the leader comes last, and a member counts once it follows in all databases. No drain outlasts a restart there.
package struct RollingRestart {
    package struct Options {
        package var command: String
        /// A release, or the beginning of a commit's hash.
        package var expectedVersion: String?
        /// For each member.
        package var timeout: Duration = .seconds(600)
        /// For drivers and load balancers to notice a drain.
        package var drainTime: Duration = .seconds(10)
        package var acceptsDowntime: Bool = false
        package var isDryRun: Bool = false

        package init(command: String) { self.command = command }
    }

    /// For a cluster that is not whole when the command is given.
    private static let firstPatience: Duration = .seconds(10)
    /// A member computes its start time anew each time, which varies by milliseconds.
    private static let startTimeToleranceSeconds: Double = 0.25
    private static let commitPrefixLengthMinimum: Int = 7

    private let options: Options
    private let client: AdminClient
    private let record: RunRecord
    private let claims: MaintenanceClaims
    private let say: (String) -> Void

    /// Throws at the first failure, with the next step.
    package static func run(_ options: Options, _ given: AdminClient, say: @escaping (String) -> Void)
        async throws(GraphError)
    {
        let members = try await ClusterTool.view(from: given)
        guard members.contains(where: { $0.string("mode") == "HA" }) else {
            throw GraphError(.configuration, "this server is not in a cluster: stop it, and start it again")
        }
        guard let storeID = members.lazy.compactMap({ $0.string("store_id") }).first else {
            throw GraphError(.unavailable, "no member has a store yet: see martlet cluster status")
        }
        // The member that the user has named will be away, too.
        let client = given.including(members.map(\.address))
        // A standby has the store of its primary.
        let standbyID = members.lazy.compactMap { ClusterTool.member($0["standby"], "id")?.scalarText }.first
        let record = try RunRecord(ofCluster: storeID + (standbyID ?? ""))
        let claims = MaintenanceClaims(client, token: record.token)
        let run = RollingRestart(options: options, client: client, record: record, claims: claims, say: say)
        if options.isDryRun { return try await run.showPlan() }

        try record.note(drained: record.drainedMember, command: record.command)
        let renewal = Task { await claims.renew() }
        var failure: GraphError?
        do throws(GraphError) { try await run.restartAll(members) } catch { failure = error }
        renewal.cancel()
        await renewal.value
        await claims.release()
        record.close()
        if let failure { throw run.withNextStep(failure) }
    }

    private func withNextStep(_ error: GraphError) -> GraphError {
        guard let id = record.drainedMember else {
            return GraphError(
                error.code, "\(error.message). This run has left no member drained: mend that, and repeat it")
        }
        return GraphError(
            error.code,
            "\(error.message). Member \(id) stays drained, and no other is touched. Read its log, mend it, and repeat this command; or start it and run martlet cluster drain \(id) --undo"
        )
    }

    // MARK: The plan

    private func showPlan() async throws(GraphError) {
        let survey = try await ClusterSurvey(client)
        if let id = record.drainedMember { say("member \(id): left by an interrupted run, and brought back first") }
        if let other = survey.members.lazy.compactMap({ $0.string("claimed_by") }).first, record.drainedMember == nil {
            throw GraphError(.unavailable, "\(other) is under way")
        }
        let obstacles = survey.obstacles(sparing: record.drainedMember)
        guard obstacles.isEmpty else { throw GraphError(.unavailable, obstacles.joined(separator: "; ")) }
        for id in try plan(survey) {
            let assignments = variables(of: id, survey).sorted(by: <).map { "\($0)=\($1)" }
            say("member \(id): would run the command with \(assignments.joined(separator: " "))")
        }
        say("nothing was changed")
    }

    /// The members to restart, the master last.
    private func plan(_ survey: ClusterSurvey) throws(GraphError) -> [Int64] {
        guard survey.members.count > 1 else {
            throw GraphError(.configuration, "the cluster has one member: stop it, and start it again")
        }
        let (done, open) = (
            survey.members.filter(hasExpectedVersion), survey.members.filter { !hasExpectedVersion($0) }
        )
        for member in done { say("\(member.name): has \(build(of: member)) already") }
        let ids = open.compactMap(\.id).sorted()
        var outages = ids.flatMap(survey.outages)
        let coordinatorCount = survey.members.map { $0.list("coordinators").count }.max() ?? 0
        if (1...2).contains(coordinatorCount), !survey.isOfStandby {
            outages.append("\(coordinatorCount) coordinator(s) can spare none")
        }
        guard outages.isEmpty || options.acceptsDowntime else {
            let reasons = outages.joined(separator: "; ")
            throw GraphError(.unavailable, "writes would stop, which --accept-downtime allows: \(reasons)")
        }
        let master = (ClusterTool.master(survey.members) ?? survey.members.first(where: \.leadsStandby))?.id
        return ids.filter { $0 != master } + ids.filter { $0 == master }
    }

    private func hasExpectedVersion(_ member: ClusterTool.MemberView) -> Bool {
        guard let expected = options.expectedVersion else { return false }
        if member.string("version") == expected { return true }
        guard let commit = member.string("commit") else { return false }
        let length = min(commit.count, expected.count)
        return length >= Self.commitPrefixLengthMinimum && commit.prefix(length) == expected.prefix(length)
    }

    private func build(of member: ClusterTool.MemberView) -> String {
        (member.string("version") ?? "an unknown version") + (member.string("commit").map { " (\($0))" } ?? "")
    }

    private func variables(of id: Int64, _ survey: ClusterSurvey) -> [String: String] {
        let host = survey.address(of: id).flatMap(HostPort.init)?.host ?? ""
        return ["MEMBER_ID": "\(id)", "MEMBER_HOST": host]
    }

    // MARK: The run

    private func restartAll(_ members: [ClusterTool.MemberView]) async throws(GraphError) {
        let unclaimed = try await claims.take(at: members)
        if !unclaimed.isEmpty {
            say(
                "note: \(unclaimed.joined(separator: ", ")) cannot keep other runs out before 0.5.0. One from another machine stops when it sees a drained member, but may pick the same one: start none"
            )
        }
        if let id = record.drainedMember { try await bringBack(id) }
        let ids = try plan(try await untilWhole(Patience(min(options.timeout, Self.firstPatience), say: say)))
        for (index, id) in ids.enumerated() {
            say("member \(id) (\(index + 1) of \(ids.count))")
            try await restart(id)
        }
        _ = try await untilWhole(Patience(options.timeout, say: say))
        say("done: \(ids.count) member(s) restarted, and all count in every database")
    }

    private func untilWhole(_ patience: Patience, sparing id: Int64? = nil) async throws(GraphError) -> ClusterSurvey {
        var last: ClusterSurvey?
        try await patience.wait(asking: client) { survey in
            last = survey
            let obstacles = survey.obstacles(sparing: id)
            return obstacles.isEmpty ? nil : obstacles.joined(separator: "; ")
        }
        guard let last else { preconditionFailure("a wait has ended without a survey") }
        _ = try await claims.take(at: last.members)
        return last
    }

    private func restart(_ id: Int64) async throws(GraphError) {
        let patience = Patience(options.timeout, say: say)
        let before = try await untilWhole(patience)
        var startedAt: Double = 0
        try await patience.wait {
            startedAt = await startTime(of: id, before) ?? 0
            return startedAt > 0 ? nil : "member \(id) does not tell its start time at /metrics"
        }
        try record.note(drained: id)
        do throws(GraphError) {
            try await drain(id, isHeld: !before.isOfStandby, patience)
            try await runCommand(for: id, try await untilWhole(patience, sparing: id), patience)
            try await patience.wait(asking: client) { survey in
                guard let now = await startTime(of: id, survey) else { return "member \(id) does not answer" }
                return now > startedAt + Self.startTimeToleranceSeconds ? nil : "member \(id) is still the same process"
            }
        } catch {
            await undoDrainIfWell(id)
            throw error
        }
        let member = try await returnToService(id, holding: before.databases(of: id).map(\.name), patience)
        say("  serves again, with \(build(of: member))")
        if let expected = options.expectedVersion, !hasExpectedVersion(member) {
            throw GraphError(
                .unavailable, "the command has left member \(id) with \(build(of: member)), not \(expected)")
        }
    }

    private func drain(_ id: Int64, isHeld: Bool, _ patience: Patience) async throws(GraphError) {
        var kept: [String] = []
        try await patience.repeating { () throws(GraphError) in
            kept = try await MaintenanceTool.drain(id, isHeld: isHeld, client)
        }
        if let warning = kept.first {
            guard options.acceptsDowntime else { throw GraphError(.unavailable, warning) }
            say("  warning: \(warning)")
        }
        say("  drained; its clients get \(options.drainTime.components.seconds) s to leave")
        try? await Task.sleep(for: options.drainTime)
    }

    private func runCommand(for id: Int64, _ survey: ClusterSurvey, _ patience: Patience) async throws(GraphError) {
        say("  running the command")
        let command = try OperatorCommand(options.command, variables: variables(of: id, survey)) {
            process throws(GraphError) in
            try record.note(drained: id, command: process)
        }
        var code: Int32?
        // One that takes too long is not ended: half an installation may be worse than a late one.
        try await patience.wait {
            code = command.takeExitCode()
            return code == nil ? "the command runs, as process \(command.process.processID)" : nil
        }
        try record.note(drained: id)
        if let code, code != 0 { throw GraphError(.unavailable, "the command for member \(id) has ended with \(code)") }
    }

    /// Ends the drain once the member has what the masters have now.
    private func returnToService(_ id: Int64, holding names: [String], _ patience: Patience) async throws(GraphError)
        -> ClusterTool.MemberView
    {
        var positions: [String: Int64]?
        var member: ClusterTool.MemberView?
        try await patience.wait(asking: client) { survey in
            member = survey.member(id)
            positions = positions ?? survey.positions
            return survey.lack(of: id, holding: names, upTo: positions ?? [:]) ?? survey.silentCoordinator
        }
        try await patience.repeating { () throws(GraphError) in
            guard try await MaintenanceTool.undoDrain(id, client) else {
                throw GraphError(.unavailable, "member \(id) does not serve")
            }
        }
        try record.note(drained: nil)
        guard let member else { preconditionFailure("member \(id) counts without being listed") }
        return member
    }

    /// After a failure that has not harmed the member.
    private func undoDrainIfWell(_ id: Int64) async {
        guard record.command == nil, let survey = try? await ClusterSurvey(client), survey.lack(of: id) == nil,
            (try? await MaintenanceTool.undoDrain(id, client)) == true
        else { return }
        try? record.note(drained: nil)
    }

    /// Finishes the step of an interrupted run. The command runs again if the member is down.
    private func bringBack(_ id: Int64) async throws(GraphError) {
        say("member \(id) was left by an interrupted run")
        let patience = Patience(options.timeout, say: say)
        if let command = record.command {
            try await patience.wait { command.isRunning ? "its command runs, as process \(command.processID)" : nil }
        }
        try record.note(drained: id)
        var (hasRun, isRemoved) = (false, false)
        try await patience.wait(asking: client) { survey throws(GraphError) in
            isRemoved = survey.members.count > 1 && survey.member(id) == nil
            if !isRemoved, survey.member(id)?.status == nil, !hasRun {
                hasRun = true
                try await runCommand(for: id, survey, patience)
            }
            return isRemoved ? nil : survey.lack(of: id)
        }
        if isRemoved { return try record.note(drained: nil) }
        say("  serves again, with \(build(of: try await returnToService(id, holding: [], patience)))")
    }

    /// In seconds since 1970, by the member's clock; nil while it does not say.
    private func startTime(of id: Int64, _ survey: ClusterSurvey) async -> Double? {
        guard let member = survey.member(id), member.status != nil,
            let answer = try? await client.request("GET", member.address, "/metrics")
        else { return nil }
        let name = "process_start_time_seconds "
        let line = String(decoding: answer.body, as: UTF8.self).split(separator: "\n").first { $0.hasPrefix(name) }
        return line.flatMap { Double($0.dropFirst(name.count)) }
    }
}
