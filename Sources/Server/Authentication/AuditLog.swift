package import FileSystem
package import GraphModel
internal import JSON
internal import Synchronization

/// Who did what, for whoever has to answer for the data: one JSON object a line, written by a thread of its own.
///
/// `{"time":"2026-01-31T12:00:00.123Z","event":"login","user":"eve","address":"10.0.0.1","outcome":"success","detail":"HTTP"}`
///
/// A file that has reached its length is renamed to `….1`, the one before to `….2`, and so on; the oldest goes.
package final class AuditLog: Sendable {
    package enum Event: String, Sendable {
        /// Somebody has logged on, or could not.
        case login
        /// A request was refused.
        case refusal
        /// Somebody has changed users, the schema or the cluster, or could not.
        case change
        /// The server has started, with these settings.
        case start
    }

    private struct Queue {
        var lines: [[UInt8]] = []
        /// Lines that came when too many waited.
        var lostCount = 0
        var isClosed = false
    }

    private let path: String
    private let fileSystem: any FileSystem
    private let byteCountMaximum: UInt64
    private let fileCount: Int
    private let onFailure: @Sendable (FileError) -> Void
    private let queue = Monitor(Queue())
    private let thread = Mutex<DedicatedThread?>(nil)

    /// Lines that may wait for the disk. What comes beyond that is counted, and the number written.
    private static let waitingCountMaximum = 10_000

    /// - Parameters:
    ///   - byteCountMaximum: the length of a file at which the next one begins.
    ///   - fileCount: older files that are kept.
    ///   - onFailure: called once for each time that the file can no longer be written.
    package init(
        path: String, byteCountMaximum: UInt64 = 20 << 20, fileCount: Int = 7,
        fileSystem: any FileSystem = POSIXFileSystem(), onFailure: @escaping @Sendable (FileError) -> Void
    ) {
        self.path = path
        self.byteCountMaximum = byteCountMaximum
        self.fileCount = fileCount
        self.fileSystem = fileSystem
        self.onFailure = onFailure
        let started = DedicatedThread(name: "martlet-audit", niceness: 5) { [self] in run() }
        thread.withLock { $0 = started }
    }

    /// Writes what waits, and ends the thread.
    package func close() {
        queue.withLock { $0.isClosed = true }
        queue.signal()
        let running = thread.withLock { $0.take() }
        running?.join()
    }

    /// Adds a line. Does not wait for the disk.
    ///
    /// - Parameters:
    ///   - address: the client's, without a port.
    ///   - error: why it came to nothing; nil when it did not.
    ///   - detail: what it was about. Never holds a password.
    package func record(
        _ event: Event, _ user: String, _ address: String, _ error: GraphError?, _ detail: String
    ) {
        var json = JSONWriter(.compact, capacity: 256)
        json.beginObject()
        json.field("time", timestampText(wallClockMilliseconds()))
        json.field("event", event.rawValue)
        json.field("user", user)
        json.field("address", address)
        json.field("outcome", error?.code.name ?? "success")
        json.field("detail", detail)
        json.endObject()
        let line = json.bytes + [UInt8(ascii: "\n")]
        let isFirst = queue.withLock { queue -> Bool in
            guard queue.lines.count < Self.waitingCountMaximum else {
                queue.lostCount += 1
                return false
            }
            queue.lines.append(line)
            return queue.lines.count == 1
        }
        if isFirst { queue.signal() }
    }

    // MARK: The thread

    private func run() {
        var hasFailed = false
        while let lines = queue.wait({ queue -> [UInt8]?? in
            guard !queue.lines.isEmpty else { return queue.isClosed ? .some(nil) : nil }
            defer { (queue.lines, queue.lostCount) = ([], 0) }
            var lines = queue.lines.flatMap(\.self)
            if queue.lostCount > 0 { lines += Array("{\"event\":\"lost\",\"lines\":\(queue.lostCount)}\n".utf8) }
            return .some(lines)
        }) ?? nil {
            do throws(FileError) {
                try write(lines)
                hasFailed = false
            } catch {
                if !hasFailed { onFailure(error) }
                hasFailed = true
            }
        }
    }

    private func write(_ lines: [UInt8]) throws(FileError) {
        let file = try fileSystem.open(path, .readWrite)
        let length = try append(lines, to: file)
        if length >= byteCountMaximum { try rotate() }
    }

    /// Returns the length of the file afterwards.
    private func append(_ lines: [UInt8], to file: any File) throws(FileError) -> UInt64 {
        defer { file.close() }
        let length = try file.byteCount()
        try file.write(lines, at: length)
        return length + UInt64(lines.count)
    }

    private func rotate() throws(FileError) {
        for number in stride(from: fileCount - 1, through: 1, by: -1) where fileSystem.exists("\(path).\(number)") {
            try fileSystem.rename("\(path).\(number)", to: "\(path).\(number + 1)")
        }
        if fileCount > 0 { try fileSystem.rename(path, to: path + ".1") } else { try fileSystem.remove(path) }
    }
}
