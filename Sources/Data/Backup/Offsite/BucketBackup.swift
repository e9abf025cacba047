internal import FileSystem
internal import GraphModel
internal import S3
internal import Storage

/// A backup into a bucket. It is made and checked in a work directory, like any other, and uploaded from there.
struct BucketBackup {
    private let options: BackupTool.Options
    private let bucket: Bucket
    private let lease: BucketLease
    /// The copy on this machine.
    private let copy: String
    private let fileSystem = POSIXFileSystem()

    init(_ options: BackupTool.Options) throws(GraphError) {
        self.options = options
        bucket = try Bucket(options.directory, options.offsite)
        let work = try options.offsite.workDirectory(for: bucket.client)
        lease = try translatingErrors(of: BucketLease(bucket.client, kind: "backup", work: work))
        copy = work + "/graph.db"
    }

    func run(_ report: (BackupTool.Event) -> Void) throws(GraphError) -> BackupTool.Summary {
        let start = monotonicNanoseconds()
        let latest = try latestGeneration()
        var local = options
        (local.directory, local.keep, local.offsite) = (copy, nil, OffsiteOptions())
        var hasCopy = false
        if options.kind == .incremental, let latest {
            do throws(GraphError) {
                try prepareCopy(of: latest, report)
                hasCopy = true
            } catch  where options.fallsBackToFull && [.corrupt, .storageIO].contains(error.code) {
                report(.note(BackupTool.warningOfDamage(error)))
            }
        }
        if !hasCopy {
            local.kind = .full
            try translatingErrors(of: fileSystem.removeTree(copy))
        }
        var summary = try BackupTool.run(local, report: report)
        // An earlier backup may have ended before its upload did.
        if summary.kind == .incremental { summary.previous = latest?.generation.listing.position }

        defer { lease.release() }
        try translatingErrors(of: lease.hold())
        if try !bucket.checkFormat() { try translatingErrors(of: bucket.writeFormat()) }
        guard try latestGeneration()?.name == latest?.name else {
            throw GraphError(.storeLocked, "another backup has written to \(bucket.url) meanwhile: run this one again")
        }
        guard var listing = try BackupListing.read(copy) else {
            throw GraphError(.corrupt, "\(copy) has lost its listing")
        }
        listing.previous = summary.previous
        let name = BackupGeneration.name(after: latest?.name, time: listing.time)
        // A full backup relies on nothing that is there.
        let trusted = summary.kind == .incremental ? latest?.generation.objects ?? [] : []
        try translatingErrors(of: upload(listing, as: name, trusting: Set(trusted), report))
        summary.directory = "\(bucket.url)/\(name)"
        do throws(FileError) { try prune(report) } catch {
            throw GraphError(.storageIO, "\(summary.directory) is whole, but older backups are still there: \(error)")
        }
        summary.seconds = Double(monotonicNanoseconds() - start) / 1e9
        return summary
    }

    /// Throws when the path is not as the options ask for, by the rules of a directory.
    private func latestGeneration() throws(GraphError) -> (name: String, generation: Bucket.Generation)? {
        guard let name = try translatingErrors(of: bucket.generationNames()).last else {
            guard options.kind == .incremental, !options.fallsBackToFull else { return nil }
            throw GraphError(
                .configuration,
                "\(bucket.url) holds no backup that an incremental one could go on from: begin with -full")
        }
        let generation = try translatingErrors(of: bucket.generation(name))
        if options.keep == nil, generation.isOneOfSeveral {
            throw GraphError(.configuration, "\(bucket.url) holds generations of backups: say --keep")
        }
        if options.keep == nil, options.kind == .full {
            throw GraphError(.storageIO, "\(bucket.url) holds a backup already: name a new path, or say --keep")
        }
        return (name, generation)
    }

    /// Downloads a generation, unless the work directory has it or a later state of the same store.
    private func prepareCopy(
        of latest: (name: String, generation: Bucket.Generation), _ report: (BackupTool.Event) -> Void
    ) throws(GraphError) {
        let remote = latest.generation.listing
        if let local = try? BackupListing.read(copy), local.storeID == remote.storeID,
            local.position == remote.position || local.previous == remote.position,
            (try? local.verify(copy, fileSystem)) != nil
        {
            return
        }
        try translatingErrors(of: fileSystem.removeTree(copy))
        var restore = RestoreTool.Options(source: "\(bucket.url)/\(latest.name)", target: copy)
        (restore.offsite, restore.checksResult) = (options.offsite, false)
        _ = try RestoreTool.run(restore, report: report)
    }

    private func upload(
        _ listing: BackupListing, as name: String, trusting trusted: Set<String>, _ report: (BackupTool.Event) -> Void
    ) throws(FileError) {
        report(.note("uploading to \(bucket.url)"))
        let total = listing.files.reduce(0) { $0 + $1.byteCount }
        var meter = RateMeter(now: monotonicNanoseconds())
        let upload = BucketUpload(
            bucket: bucket, directory: copy, files: listing.files, present: try objects(), trusted: trusted)
        let (objects, sent) = try upload.run { done throws(FileError) in
            try lease.hold()
            report(.copying(meter.progress(received: done, files: total, now: monotonicNanoseconds())))
        }
        // The store may have lost objects while it was away.
        let present = try self.objects()
        if let lost = objects.first(where: { present[$0] == nil }) {
            throw FileError(
                .notFound, operation: "put", path: "\(bucket.url)/\(Bucket.filesPrefix)\(lost)",
                detail: "the store has lost it")
        }
        try lease.hold()
        try bucket.publish(.init(listing: listing, objects: objects, isOneOfSeveral: options.keep != nil), as: name)
        report(
            .note(
                "sent \(BackupDisplay.bytes(Double(sent))) of \(BackupDisplay.bytes(Double(total))); the rest was there"
            ))
    }

    private func objects() throws(FileError) -> [String: UInt64] {
        Dictionary(try bucket.client.list(Bucket.filesPrefix).map { ($0.name, $0.byteCount) }) { first, _ in first }
    }

    /// Removes the oldest generations, and after them whatever no generation needs.
    private func prune(_ report: (BackupTool.Event) -> Void) throws(FileError) {
        let names = try bucket.generationNames()
        let keep = options.keep ?? 1
        var needed: Set<String> = []
        for name in names.suffix(keep) { needed.formUnion(try bucket.generation(name).objects) }
        let needless =
            try names.dropLast(keep).map { Bucket.generationsPrefix + $0 }
            + objects().keys.filter { !needed.contains($0) }.map { Bucket.filesPrefix + $0 }
        for key in needless {
            try lease.hold()
            try bucket.client.remove(key)
        }
        do throws(FileError) {
            for upload in try bucket.client.unfinishedUploads(Bucket.filesPrefix) {
                try lease.hold()
                try bucket.client.abandon(upload)
            }
        } catch  where error.kind == .permission {
            report(
                .note(
                    "warning: incomplete multipart uploads cannot be removed (\(error.detail)). Allow "
                        + "s3:ListBucketMultipartUploads and s3:AbortMultipartUpload, or let a lifecycle rule abort them"
                ))
        }
    }
}
