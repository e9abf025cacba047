package import FileSystem
package import GraphModel
internal import S3
internal import Storage
internal import Transport

/// What `martlet backup --follow` does: keeps copying the log into a directory of generations, beside the backups. It may be
/// killed at any moment.
package struct LogFollower {
    package struct Limits: Sendable {
        /// The oldest files go when the log has more.
        package var byteCount: UInt64
        /// The follower gives up when it has not had all of the master's log for so long; nil is never.
        package var lagSeconds: Double?

        package init(byteCount: UInt64, lagSeconds: Double?) {
            (self.byteCount, self.lagSeconds) = (byteCount, lagSeconds)
        }
    }

    private let tool: BackupTool
    private let limits: Limits
    private let note: (String) -> Void
    private let lock: any FileLock
    /// nil in a directory.
    private var lease: BucketLease?
    private let metrics: (path: String, fileSystem: any FileSystem)
    private var archive: LogArchive
    private let storeID: StoreID
    /// When a master had nothing that the archive lacks, by the wall clock in ms; nil before the first time.
    private var completeAt: Int64?
    private let startedAt = wallClockMilliseconds()
    private var master: HostPort?
    private var byteCount: UInt64 = 0
    private var isNearLimit: Bool { byteCount > limits.byteCount / 4 * 3 }

    private static let metricsName = "follow.prom"
    static let pauseNanoseconds: UInt64 = 250_000_000

    /// Throws `.configuration` when the directory has no generation, and `.storeLocked` when it has a follower.
    package init(
        _ options: BackupTool.Options, _ limits: Limits, fileSystem: any FileSystem = POSIXFileSystem(),
        note: @escaping (String) -> Void
    ) throws(GraphError) {
        var (options, fileSystem) = (options, fileSystem)
        var rotationByteCount = limits.byteCount / 16
        if OffsiteOptions.isBucket(options.directory) {
            options.offsite.patienceSeconds = min(options.offsite.patienceSeconds, limits.lagSeconds ?? .infinity)
            let bucket = try Bucket(options.directory, options.offsite)
            let work = try options.offsite.workDirectory(for: bucket.client)
            let lease = try translatingErrors(of: BucketLease(bucket.client, kind: "follower", work: work))
            metrics = (work + "/" + Self.metricsName, fileSystem)
            // A release that knows only format 1 must refuse the bucket, and not restore a part of the log.
            if try bucket.checkFormat() { try translatingErrors(of: bucket.writeFormat()) }
            (options.directory, fileSystem) = (bucket.url, BucketFileSystem(bucket, lease: lease))
            self.lease = lease
            rotationByteCount = min(rotationByteCount, BucketFileSystem.logFileByteCount)
            note("metrics are in \(metrics.path)")
        } else {
            try options.offsite.requireNoKey(for: options.directory)
            metrics = ("\(options.directory)/\(BackupGeneration.logName)/\(Self.metricsName)", fileSystem)
        }
        (tool, self.limits, self.note) = (BackupTool(options, fileSystem), limits, note)
        guard let latest = try BackupGeneration.listings(options.directory, fileSystem).last?.listing else {
            throw GraphError(
                .configuration, "\(options.directory) holds no generation to follow from: begin with --full --keep N")
        }
        storeID = latest.storeID
        archive = LogArchive(options.directory + "/" + BackupGeneration.logName, fileSystem)
        archive.rotationByteCount = min(archive.rotationByteCount, rotationByteCount)
        do throws(FileError) {
            try fileSystem.createDirectory(archive.directory)
            try fileSystem.syncDirectory(options.directory)
            lock = try fileSystem.lock(archive.directory + "/lock")
        } catch {
            throw error.kind == .locked && lease == nil
                ? GraphError(.storeLocked, "another process follows into \(options.directory)") : GraphError(error)
        }
        try archive.resume()
        if archive.last == nil { try archive.begin(after: latest.position, of: storeID) }
    }

    /// Follows until it cannot: the disk fails, the members no longer have what it needs, or it lags too long.
    package mutating func run() throws(GraphError) {
        for round in 0... {
            try follow(round: round)
            pauseThread(nanoseconds: Self.pauseNanoseconds)
        }
    }

    /// Fetches what is new, once. Throws as ``run()`` does.
    mutating func follow(round: Int) throws(GraphError) {
        try translatingErrors(of: lease?.hold())
        let problem = try askMembers()
        if round % 20 == 0 { try prune() }
        if round % 4 == 0 { try writeMetrics() }
        guard let problem else { return }
        let lag = Double(wallClockMilliseconds() - (completeAt ?? startedAt)) / 1000
        let text = "the log is \(BackupDisplay.oneDecimal(lag)) s behind: \(problem)"
        if let limit = limits.lagSeconds, lag > limit { throw GraphError(.unavailable, text) }
        if master.take() != nil || round % 120 == 0 { note(text) }
    }

    /// Asks one member after the other, up to the master: only that knows that there is no more. Returns what is wrong.
    private mutating func askMembers() throws(GraphError) -> String? {
        var failures: [GraphError] = []
        var hasAnswer = false
        for host in [master].compactMap(\.self) + tool.options.source.hosts.filter({ $0 != master }) {
            let start = wallClockMilliseconds()
            do throws(CopyFailure) {
                if try fetch(from: host) == .master {
                    if master != host { note("following \(host) from \(archive.last?.transactionID ?? .zero) on") }
                    (master, completeAt) = (host, start)
                    return nil
                }
                hasAnswer = true
            } catch {
                if error.isLocal { throw error.error }
                failures.append(error.error)
            }
        }
        let lasting: [ErrorCode] = [.logPruned, .foreignStore, .configuration, .databaseNotFound]
        if !hasAnswer, let refusal = failures.first(where: { lasting.contains($0.code) }) {
            try skipToLatestGeneration(because: refusal)
        }
        return (["no master answers"] + failures.map(\.message)).joined(separator: "; ")
    }

    private mutating func skipToLatestGeneration(because refusal: GraphError) throws(GraphError) {
        guard refusal.code == .logPruned, let last = archive.last?.transactionID,
            let latest = try generations().last, latest.transactionID > last
        else { throw refusal }
        note(
            "the members no longer have what follows \(last): no point in time between that and \(latest.transactionID) can be restored"
        )
        try archive.begin(after: latest, of: storeID)
    }

    private mutating func fetch(from host: HostPort) throws(CopyFailure) -> BackupRole {
        var options = tool.clientOptions
        (options.connectTimeout, options.silenceTimeout, options.yields) = (1000, 5000, false)
        let request = BackupRequest(
            kind: .incremental, clusterName: tool.clusterName, storeID: storeID, position: archive.last ?? .zero)
        var role = BackupRole.pending
        return try BackupClient.exchange(request, with: host, options) { answer, _ throws(CopyFailure) in
            switch answer {
            case .header(let header): role = header.role
            case .records(let records):
                let verified = try BackupClient.verified(records, after: archive.last ?? .zero)
                do throws(GraphError) { try archive.append(verified) } catch {
                    throw CopyFailure(error: error, isLocal: true)
                }
            case .end(let end) where end == archive.last: return role
            default: throw .unexpected("something else")
            }
            return nil
        }
    }

    // MARK: Housekeeping

    private func generations() throws(GraphError) -> [LogPosition] {
        try BackupGeneration.listings(tool.options.directory, tool.fileSystem).map(\.listing.position)
    }

    private mutating func prune() throws(GraphError) {
        // A backup may be removing a generation at this moment.
        let oldest = (try? generations())?.first?.transactionID ?? .zero
        let wasNearLimit = isNearLimit
        byteCount = try archive.prune(upTo: oldest, byteCountMaximum: limits.byteCount)
        guard isNearLimit, !wasNearLimit else { return }
        note(
            "warning: the log nears --log-size, beyond which its oldest files go: raise that, or make backups more often"
        )
    }

    /// In the form that the text file collector of Prometheus's node exporter reads.
    private func writeMetrics() throws(GraphError) {
        let text = """
            martlet_backup_log_complete_timestamp_seconds \((completeAt ?? 0) / 1000)
            martlet_backup_log_last_transaction \(archive.last?.transactionID.rawValue ?? 0)
            martlet_backup_log_bytes \(byteCount)

            """
        try translatingErrors(of: metrics.fileSystem.replace(metrics.path, with: Array(text.utf8)))
    }
}
