package import FileSystem
package import GraphModel

/// A server or a coordinator in the background: `martlet server start`, `stop`, `status`.
package struct Daemon: Sendable {
    /// For messages: `server`.
    private let kind: String
    private let program: String
    /// Run the program in the foreground.
    private let arguments: [String]
    private let record: ProcessRecord
    /// Where its standard output and standard error go.
    private let outputPath: String
    /// Where its log goes.
    package let logPath: String

    /// - Parameters:
    ///   - arguments: of this program, for running it in the foreground.
    ///   - dataPath: what the process keeps its data in. Its id stands beside that.
    ///   - logPath: where its log goes. Its output has a file of its own beside that.
    package init(
        kind: String, arguments: [String], dataPath: String, logPath: String, program: String = executablePath()
    ) {
        self.kind = kind
        self.program = program
        self.arguments = arguments
        record = ProcessRecord(dataPath + ".pid", configurationPath: dataPath)
        self.logPath = logPath
        outputPath = "\(parentDirectory(logPath))/\(kind)-console.log"
    }

    /// The process, when it runs and ``start()`` has started it.
    package var process: ChildProcess? { record.process }

    /// Starts the process, and returns once it listens. Throws what it died of.
    package func start() throws(GraphError) -> ChildProcess {
        let listener = try ReadyListener()
        let writtenByteCount = (try? POSIXFileSystem().open(outputPath, .readOnly).byteCount()) ?? 0
        let process: ChildProcess
        do throws(FileError) {
            for path in [outputPath, record.path] { try POSIXFileSystem().createDirectory(parentDirectory(path)) }
            process = try ChildProcess.start(
                program, arguments, outputPath: outputPath, detached: true,
                environment: ["NOTIFY_SOCKET": listener.name])
        } catch { throw GraphError(error) }
        do throws(FileError) { try record.write(process) } catch {
            process.terminate()
            throw GraphError(error)
        }
        while !listener.hearsReady() {
            if process.isRunning { continue }
            record.remove()
            throw GraphError(
                .unavailable, "the \(kind) did not start: \(lastWords(after: writtenByteCount)) (\(logPath))")
        }
        return process
    }

    /// Asks the process to stop in order, and waits until it has.
    ///
    /// - Parameter limit: throws `.unavailable` when that takes longer.
    /// - Returns: false when it did not run.
    package func stop(limit: Milliseconds) throws(GraphError) -> Bool {
        guard let process else { return false }
        process.terminate()
        let began = monotonicNanoseconds()
        while process.isRunning {
            guard (monotonicNanoseconds() - began) / 1_000_000 < limit.rawValue else {
                throw GraphError(
                    .unavailable, "the \(kind), process \(process.processID), still runs after \(limit): see \(logPath)"
                )
            }
            pauseThread(nanoseconds: 20_000_000)
        }
        record.remove()
        return true
    }

    /// The last error in what the process has written; its last line where there is none.
    private func lastWords(after offset: UInt64) -> String {
        guard let file = try? POSIXFileSystem().open(outputPath, .readOnly), let end = try? file.byteCount() else {
            return ""
        }
        let length = min(end > offset ? end - offset : 0, 64 << 10)
        var bytes = [UInt8](repeating: 0, count: Int(length))
        guard let count = try? file.read(at: end - length, into: &bytes) else { return "" }
        let lines = String(decoding: bytes[..<count], as: UTF8.self).split(separator: "\n")
        let mark = "martlet: error: "
        if let error = lines.last(where: { $0.hasPrefix(mark) }) { return String(error.dropFirst(mark.count)) }
        return lines.last.map(String.init) ?? "it wrote nothing"
    }
}
