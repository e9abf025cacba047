internal import FileSystem
internal import GraphModel
internal import Neo4jStore
internal import Storage

/// Applies the transactions of a running Neo4j to a database that has its graph up to some position of the log.
///
/// 1. It reads the log from the position that the database has.
/// 2. It gathers whole transactions, as many as there are, up to a size.
/// 3. It commits them together with the new position, on condition that the database still has the old one.
/// 4. Where that fails, it begins again at step 1.
///
/// So the database passes only through states that Neo4j had, and gets each transaction once. It does not matter who ends when,
/// nor whether a second follower runs.
final class LogFollower {
    private let link: MigrationLink
    private let open: () throws(GraphError) -> ChangeStream
    private let progress: ProgressDisplay
    private var stream: ChangeStream
    /// Whether the stream stands behind what the database has, and behind `waiting`.
    private var isInStep: Bool = false
    /// A transaction that was read, and could not join the last group.
    private var waiting: (changes: [Neo4jChange], mark: LogMark)?
    private var lastSeek: UInt64 = 0
    private var lastReport: (time: UInt64, transactionID: UInt64)?
    private var reportedRuleCount: Int = 0

    private static let idlePauseNanoseconds: UInt64 = 5_000_000
    private static let seekIntervalNanoseconds: UInt64 = 2_000_000_000
    private static let reportIntervalNanoseconds: UInt64 = 5_000_000_000
    /// Neo4j's recovery cuts its log off and begins another file, and a copy of the files arrives in any order.
    private static let damagePatienceNanoseconds: UInt64 = 3_000_000_000

    /// - Parameter open: makes a stream like the first.
    init(
        _ stream: ChangeStream, into link: MigrationLink, _ progress: ProgressDisplay,
        open: @escaping () throws(GraphError) -> ChangeStream
    ) {
        self.stream = stream
        self.link = link
        self.progress = progress
        self.open = open
    }

    /// Returns once somebody else has ended the migration, or has begun another copy.
    func follow() throws(GraphError) {
        while link.state?.phase == .following {
            if try step(isThorough: false) { continue }
            report(isIdle: true)
            pauseThread(nanoseconds: Self.idlePauseNanoseconds)
            guard monotonicNanoseconds() - lastSeek >= Self.seekIntervalNanoseconds else { continue }
            // Either side may have changed without a word. And what is no transaction after so long may be damage.
            try link.refresh()
            isInStep = false
            if stream.hasRest { _ = try step(isThorough: true) }
        }
    }

    /// Returns once the database has all that the log has.
    func catchUp() throws(GraphError) {
        isInStep = false
        repeat { while try step(isThorough: false) {} } while try step(isThorough: true)
        guard link.state?.phase == .following else { throw FirstCopy.takenOver }
    }

    /// Steps 1 to 4. Returns false if there is nothing to do.
    private func step(isThorough: Bool) throws(GraphError) -> Bool {
        guard var next = link.state, next.phase == .following else { return false }
        let group = try patiently { () throws(GraphError) in try readGroup(behind: next, isThorough: isThorough) }
        guard let mark = group.mark else { return false }
        next.move(to: mark)
        isInStep = try link.send(group.parts, leaving: next)
        for omission in group.omissions { progress.note("left out: \(omission.what): \(omission.why)".printable) }
        for refusal in link.refusedRules[reportedRuleCount...] { progress.note("left out: \(refusal)".printable) }
        reportedRuleCount = link.refusedRules.count
        report(isIdle: false)
        return true
    }

    /// Reads again after an error, for some seconds.
    private func patiently(_ read: () throws(GraphError) -> TransactionGroup) throws(GraphError) -> TransactionGroup {
        let start = monotonicNanoseconds()
        while true {
            do throws(GraphError) { return try read() } catch {
                guard monotonicNanoseconds() - start < Self.damagePatienceNanoseconds else { throw error }
                isInStep = false
                pauseThread(nanoseconds: Self.damagePatienceNanoseconds / 20)
            }
        }
    }

    private func readGroup(behind state: Migration, isThorough: Bool) throws(GraphError) -> TransactionGroup {
        if !isInStep { try seek(behind: state) }
        var group = TransactionGroup()
        while !group.isFull {
            if waiting == nil, let changes = try stream.next(isThorough: isThorough), let mark = stream.mark {
                waiting = (changes, mark)
            }
            guard let (changes, mark) = waiting, group.admits(changes) else { break }
            group.add(changes, upTo: mark, stream.names)
            waiting = nil
        }
        return group
    }

    private func seek(behind state: Migration) throws(GraphError) {
        guard state.source == stream.source, let mark = LogMark(state.position) else {
            throw GraphError(
                .configuration, "\(link.server.name) is being migrated from \(state.source), not from \(stream.source)")
        }
        waiting = nil
        if try !stream.seek(behind: mark) {
            stream = try open()
            guard try stream.seek(behind: mark) else {
                throw GraphError(.corrupt, "\(stream.directory): its log ends before transaction \(mark.transactionID)")
            }
        }
        isInStep = true
        lastSeek = monotonicNanoseconds()
    }

    // MARK: The lag

    /// Writes a line at first, and then every few seconds while there are transactions.
    private func report(isIdle: Bool) {
        guard let state = link.state else { return }
        let now = monotonicNanoseconds()
        let reached = state.sourceTransactionID
        var rate = ""
        if let lastReport {
            guard reached > lastReport.transactionID, now - lastReport.time >= Self.reportIntervalNanoseconds else {
                return
            }
            let perSecond = Double(reached - lastReport.transactionID) * 1e9 / Double(now - lastReport.time)
            rate = ", \(ProgressDisplay.grouped(Int(perSecond.rounded()))) a second"
        }
        lastReport = (now, reached)
        // The database is as Neo4j's was that long ago.
        let lagSeconds = isIdle ? 0 : max(0, Double(wallClockMilliseconds()) - Double(state.sourceTime)) / 1000
        let lag = isIdle ? "up to date" : "\(ProgressDisplay.oneDecimal(lagSeconds)) s behind"
        progress.note("following: transaction \(reached), \(lag)\(rate)")
    }
}

extension ChangeStream {
    /// What a ``Migration`` calls it.
    var source: String { "Neo4j store " + storeID }
}
