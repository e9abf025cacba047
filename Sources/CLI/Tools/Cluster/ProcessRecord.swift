internal import FileSystem

/// Which process runs a part of a local cluster, in files, for the next call of `martlet cluster`.
///
/// `pid` holds its id alone, for scripts. Beside it, `pid.started` holds the id and when the process began: after a reboot, or
/// in a container that was started again, the same id may be somebody else's.
struct ProcessRecord: Sendable {
    let path: String
    /// The file that the process was started with. It tells the process where `pid.started` is missing: earlier releases
    /// wrote none.
    let configurationPath: String
    private var startedPath: String { path + ".started" }
    private var fileSystem: POSIXFileSystem { POSIXFileSystem() }

    init(_ path: String, configurationPath: String) {
        self.path = path
        self.configurationPath = configurationPath
    }

    /// The process, when it runs.
    var process: ChildProcess? {
        guard let number = numbers(path).first, let id = Int32(exactly: number), id > 0 else { return nil }
        let started = numbers(startedPath)
        let isKnown = started.count == 2 && started[0] == number
        let process = ChildProcess(processID: id, startTime: isKnown ? started[1] : nil)
        guard isKnown || process.wasStarted(with: configurationPath) else { return nil }
        return process.isRunning ? process : nil
    }

    func write(_ process: ChildProcess) throws(FileError) {
        if let startTime = process.startTime {
            try fileSystem.replace(startedPath, with: Array("\(process.processID) \(startTime)\n".utf8))
        }
        try fileSystem.replace(path, with: Array("\(process.processID)\n".utf8))
    }

    func remove() {
        try? fileSystem.remove(path)
        try? fileSystem.remove(startedPath)
    }

    private func numbers(_ path: String) -> [UInt64] {
        guard let bytes = try? fileSystem.readAll(path) else { return [] }
        return String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isWhitespace).compactMap { UInt64($0) }
    }
}
