package import FileSystem
package import GraphModel

/// The log of a server or a coordinator, as configured: standard output, or a file that makes way for new ones.
package final class ProcessLog: Sendable {
    private let output: LogOutput
    /// nil for standard output.
    private let file: RotatingFile?
    /// nil for a file, and for a program that embeds a database which stands alone.
    private let queue: QueuedStream?

    /// Throws `.configuration`, naming the setting, when the file cannot be written.
    ///
    /// - Parameter stream: takes the lines unless a file is configured.
    package init(_ configuration: Configuration, otherwise stream: StandardStream = .output) throws(GraphError) {
        let write: @Sendable (String) -> Void
        if let path = configuration.path(Settings.logFile) {
            let file = try configuration.openLog(
                path, Settings.logFile.name, period: configuration.value(Settings.logPeriod))
            write = { file.write($0) }
            self.file = file
            queue = nil
        } else if stream == .output || configuration.value(Settings.mode) == .ha {
            let queue = QueuedStream(stream)
            write = { queue.write($0) }
            self.queue = queue
            file = nil
        } else {
            write = { stream.writeLine($0) }
            file = nil
            queue = nil
        }
        output = LogOutput(
            level: configuration.logLevel, format: configuration.value(Settings.logFormat), write: write)
    }

    /// - Parameter label: the part of the program that lines come from.
    package func logger(_ label: String) -> Logger { Logger(label: label, output: output) }

    /// Takes the level of a configuration that was read again, and opens the file anew: it may have been renamed.
    package func renew(_ configuration: Configuration) {
        output.level = configuration.logLevel
        file?.reopen()
    }

    /// Returns once everything is written.
    package func close() {
        file?.close()
        queue?.flush()
    }
}

extension Configuration {
    var logLevel: Logger.Level { Logger.Level(rawValue: value(Settings.logLevel).rawValue) ?? .info }

    /// Opens a file for lines. Throws `.configuration` with the setting that names it.
    func openLog(_ path: String, _ setting: String, period: Milliseconds) throws(GraphError) -> RotatingFile {
        var limits = RotatingFile.Limits()
        limits.byteCount = value(Settings.logByteCount)
        limits.period = period.rawValue
        limits.fileCount = value(Settings.logFileCount)
        do throws(FileError) { return try RotatingFile(path, limits) } catch {
            throw GraphError(.configuration, "\(setting)=\(path) cannot be written: \(error)")
        }
    }

    /// The keys that have another value than in an earlier configuration, with the new one. Of secrets only the key.
    package func changes(since earlier: Configuration) -> [(key: String, text: String)] {
        let now = Dictionary(uniqueKeysWithValues: descriptions.map { ($0.name, $0.value ?? "") })
        let before = Dictionary(uniqueKeysWithValues: earlier.descriptions.map { ($0.name, $0.value ?? "") })
        // A key of a family is listed only where it has a value.
        let names = descriptions.map(\.name) + before.keys.filter { now[$0] == nil }.sorted()
        return names.filter { now[$0] ?? "" != before[$0] ?? "" }.map { ($0, now[$0] ?? "") }
    }
}
