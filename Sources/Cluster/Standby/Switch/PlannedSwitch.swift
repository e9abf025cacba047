package import GraphModel

/// `martlet cluster promote --switch`: takes a primary and its standby through the steps of a ``Succession``.
///
/// It keeps no state. Each run looks at both sides, and goes on from where they are. That never both write is up to the servers.
/// That nothing is lost is up to the waits here, for which every member of both sides has to answer.
package struct PlannedSwitch {
    private static let lookInterval: Milliseconds = 30
    /// For each step. Writes are stopped meanwhile.
    private static let patience: Milliseconds = 60_000
    private static let restartTime: Milliseconds = 10_000
    /// With more, writes would be stopped for too long.
    private static let lagMaximum: Milliseconds = 5000
    private static let wayOn: String = "Writes are stopped. Mend that and repeat the command, or add --undo"

    private let standby: any SwitchSide
    private let primary: any SwitchSide
    private let clock: any SwitchClock
    private let say: (String) -> Void

    /// - Parameter say: gets a line for each step.
    package init(
        to standby: any SwitchSide, from primary: any SwitchSide, _ clock: any SwitchClock,
        say: @escaping (String) -> Void
    ) {
        self.standby = standby
        self.primary = primary
        self.clock = clock
        self.say = say
    }

    // MARK: Finishing

    /// - Parameter addresses: by which the former primary reaches the standby's backup services; nil for those that it tells.
    package func finish(reachingStandbyAt addresses: [String]?) async throws(GraphError) {
        let successors = try await firstLook(at: standby)
        let formers = try await firstLook(at: primary)
        let following = successors.compactMap(\.following)
        guard let known = following.first(where: { $0.id != .none }) else { return try await awaitEnd(formers) }
        if !formers.contains(where: \.isStandby) {
            let succession = Succession(to: known.id, at: addresses ?? following.compactMap(\.backupAddress))
            try await check(succession, formers, successors)
            try await stepDown(formers, for: succession)
        }
        if !formers.contains(where: { $0.following?.successor == known.id && $0.hasGivenWay }) {
            try await giveWay(to: known.id)
        }
        say("The primary has given way. From here on the switch cannot be undone.")
        try await promote()
        try await awaitEnd(try await firstLook(at: primary))
    }

    private func check(_ succession: Succession, _ formers: [SwitchMember], _ successors: [SwitchMember])
        async throws(GraphError)
    {
        do throws(GraphError) {
            try Self.requireFit(successors)
            try await askEach(Self.requireAll(formers, of: "primary"), to: .checkStepDown(succession))
        } catch {
            throw GraphError(error.code, "the switch has not begun: \(error.message)")
        }
    }

    private func askEach(_ formers: [SwitchMember], to request: SwitchRequest) async throws(GraphError) {
        for member in formers {
            do throws(GraphError) { try await primary.ask(member, to: request) } catch {
                throw GraphError(error.code, "\(member.name) of the primary: \(error.message)")
            }
        }
    }

    /// Step 1.
    private func stepDown(_ formers: [SwitchMember], for succession: Succession) async throws(GraphError) {
        say("The primary stops taking writes.")
        guard formers[0].isInCluster else { return try await primary.ask(formers[0], to: .stepDown(succession)) }
        try await until("the primary has stepped down") { () async throws(GraphError) in
            let members = try await primary.members()
            if members.contains(where: \.isStandby) { return }
            guard let master = members.first(where: \.isMaster) else {
                throw GraphError(.noMaster, "no member says that it is master")
            }
            try await primary.ask(master, to: .stopWrites)
            let positions = FinalPositions(Self.furthest(try await standby.members()))
            try await askEach(Self.requireAll(members, of: "primary"), to: .confirm(positions))
            try await primary.ask(master, to: .stepDown(succession))
        }
    }

    /// Steps 2 and 3.
    private func giveWay(to successor: StandbyID) async throws(GraphError) {
        try await until("the standby has all transactions") { () async throws(GraphError) in
            let formers = try Self.requireAll(try await primary.members(), of: "primary")
            if let other = formers.first(where: { $0.following?.successor != successor }) {
                throw GraphError(.unavailable, "\(other.name) of the primary has not stepped down for this standby")
            }
            try Self.require(Self.requireAll(try await standby.members(), of: "standby"), haveAllOf: formers)
        }
        say("The standby has every transaction.")
        try await until("the primary has given way") { () async throws(GraphError) in
            let formers = try await primary.members()
            try await primary.ask(formers.first(where: \.answers) ?? formers[0], to: .giveWay(to: successor))
        }
    }

    /// Step 4. Only the leader hears the primary.
    private func promote() async throws(GraphError) {
        try await until("the standby is promoted", wayOn: "Mend that, and repeat the command") {
            () async throws(GraphError) in
            let remaining = try await standby.members().filter(\.isStandby)
            guard let asked = remaining.first(where: { $0.following?.isLeader == true }) ?? remaining.first else {
                return
            }
            try await standby.ask(asked, to: .promote(.succeeding))
        }
    }

    private func awaitEnd(_ formers: [SwitchMember]) async throws(GraphError) {
        guard formers.contains(where: \.hasGivenWay) else {
            throw GraphError(.invalidRequest, "--from names no standby, or one that has not read its coordinators yet")
        }
        try await standby.untilPrimary()
        say("The standby is the primary now, and the former one follows it. Send the clients here.")
    }

    // MARK: Undoing

    /// The standby need not answer.
    package func undo() async throws(GraphError) {
        let formers = try await firstLook(at: primary)
        if let asked = formers.first(where: \.isStandby) {
            if !formers.contains(where: \.hasGivenWay) { await awaitWhatOnlyTheStandbyHas() }
            do throws(GraphError) { try await primary.ask(asked, to: .promote(.undoing)) } catch
                where error.code == .network
            {
                throw GraphError(.network, "\(error.message). It may be starting again: repeat the command")
            }
            try await primary.untilPrimary()
        } else if formers.contains(where: \.isInCluster) {
            for warning in try await primary.endReadOnlyMode() { say(warning) }
            guard try await primary.members().contains(where: { $0.answers && !$0.isReadOnly }) else {
                throw GraphError(.unavailable, "the primary is becoming a standby just now: repeat the command")
            }
        }
        say("The switch is undone. The primary takes writes, and the standby follows it.")
    }

    /// A member that has lost power may have forgotten the entry of a late failover.
    private func awaitWhatOnlyTheStandbyHas() async {
        let deadline = clock.now + Self.restartTime
        while let successors = try? await standby.members(), let formers = try? await primary.members() {
            let others = Self.furthest(successors)
            if Self.furthest(formers).allSatisfy({ $0.value >= others[$0.key] ?? .zero }) { return }
            guard clock.now < deadline else {
                return say(
                    "warning: the standby has transactions that the primary does not get. It keeps them, and stops following"
                )
            }
            await clock.pause(for: Self.lookInterval)
        }
    }

    // MARK: What the sides say

    /// An earlier run may have had a server start again just now.
    private func firstLook(at side: any SwitchSide) async throws(GraphError) -> [SwitchMember] {
        let deadline = clock.now + Self.restartTime
        while true {
            do throws(GraphError) { return try await side.members() } catch {
                guard error.code == .network, clock.now < deadline else { throw error }
            }
            await clock.pause(for: Self.lookInterval)
        }
    }

    private static func requireAll(_ members: [SwitchMember], of side: String) throws(GraphError) -> [SwitchMember] {
        guard let silent = members.first(where: { !$0.answers }) else { return members }
        throw GraphError(.unavailable, "\(silent.name) of the \(side) does not answer: start it, or remove it")
    }

    private static func requireFit(_ successors: [SwitchMember]) throws(GraphError) {
        for member in try requireAll(successors, of: "standby") {
            if let problem = member.problem {
                throw GraphError(.unavailable, "\(member.name) of the standby: \(problem)")
            }
            guard let following = member.following else {
                throw GraphError(.unavailable, "\(member.name) of the standby takes writes: see martlet cluster status")
            }
            if following.hasDelay {
                throw GraphError(.invalidRequest, "the standby has a delay: remove ha.standby_delay, and restart it")
            }
            guard following.lag <= lagMaximum else {
                throw GraphError(
                    .unavailable, "the standby lags by more than \(lagMaximum.rawValue) ms: let it catch up")
            }
        }
    }

    /// The last transaction of each database that any of these has.
    private static func furthest(_ members: [SwitchMember]) -> [DatabaseID: TransactionID] {
        members.reduce(into: [:]) { $0.merge($1.following?.positions ?? [:], uniquingKeysWith: max) }
    }

    private static func require(_ successors: [SwitchMember], haveAllOf formers: [SwitchMember]) throws(GraphError) {
        for (database, last) in furthest(formers).sorted(by: { $0.key < $1.key }) {
            let lacks = { (member: SwitchMember) in member.following?.positions[database].map { $0 < last } ?? true }
            guard let member = successors.first(where: lacks) else { continue }
            throw GraphError(
                .unavailable,
                "\(member.name) of the standby lacks transaction \(last.rawValue) of database \(database.rawValue)")
        }
    }

    /// Repeats a step until it succeeds. Servers restart during a switch, and members change their roles.
    private func until(_ goal: String, wayOn: String = wayOn, _ step: () async throws(GraphError) -> Void)
        async throws(GraphError)
    {
        let deadline = clock.now + Self.patience
        while true {
            do throws(GraphError) { return try await step() } catch {
                guard clock.now < deadline else {
                    throw GraphError(error.code, "it is not known that \(goal): \(error.message). \(wayOn)")
                }
            }
            await clock.pause(for: Self.lookInterval)
        }
    }
}
