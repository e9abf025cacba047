internal import Backup
internal import FileSystem

/// Logs how far the copy or the check of a backup is, at most every five seconds.
func progressLog(of subject: String, from source: String, _ logger: Logger) -> (BackupTool.Event) -> Void {
    let noteIntervalNanoseconds: UInt64 = 5_000_000_000
    var notedAt = monotonicNanoseconds()
    return { event in
        guard monotonicNanoseconds() - notedAt >= noteIntervalNanoseconds else { return }
        notedAt = monotonicNanoseconds()
        switch event {
        case .note(let line): logger.info("\(subject): \(line)")
        case .copying(let progress): logger.info("\(subject): copying \(source): \(Int(progress.part * 100)) %")
        case .checking(let part): logger.info("\(subject): checking: \(Int(part * 100)) %")
        }
    }
}
