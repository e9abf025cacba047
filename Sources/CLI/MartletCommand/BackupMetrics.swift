internal import FileSystem
internal import Glibc

/// The file in which `martlet backup` tells the node exporter's textfile collector how its runs have ended.
struct BackupMetrics {
    private static let lastSuccess = "martlet_backup_last_success_timestamp_seconds"

    let path: String

    /// Records a run that ends now. After a failure, the time of the last good backup stays.
    ///
    /// - Parameter omittedCount: the databases of the server that nobody has asked to be copied, or not to be.
    func record(exitCode: Int32, omittedCount: Int = 0) throws(FileError) {
        let now = wallClockMilliseconds() / 1000
        var text = Self.gauge("martlet_backup_last_run_timestamp_seconds", "When the last backup ended.", now)
        text += Self.gauge("martlet_backup_last_run_exit_code", "Its exit code; 0 is a good backup.", Int64(exitCode))
        if omittedCount > 0 {
            text += Self.gauge("martlet_backup_omitted_databases", "Databases that it lacks.", Int64(omittedCount))
        }
        if let time = exitCode == 0 ? now : recordedSuccess() {
            text += Self.gauge(Self.lastSuccess, "When the last good backup ended.", time)
        }
        try POSIXFileSystem().replace(path, with: Array(text.utf8))
        // The collector runs as another user.
        guard chmod(path, 0o644) == 0 else { throw FileError(errno: errno, operation: "chmod", path: path) }
    }

    /// nil before the first good backup.
    private func recordedSuccess() -> Int64? {
        let text = String(decoding: (try? POSIXFileSystem().readAll(path)) ?? [], as: UTF8.self)
        let line = text.split(separator: "\n").first { $0.hasPrefix(Self.lastSuccess + " ") }
        return line?.split(separator: " ").last.flatMap { Int64($0) }
    }

    private static func gauge(_ name: String, _ help: String, _ value: Int64) -> String {
        "# HELP \(name) \(help)\n# TYPE \(name) gauge\n\(name) \(value)\n"
    }
}
