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
        /// A commit has changed a user, a role, a database or the schema.
        case effect
        /// A statement or a route has read or written data, or could not.
        case data
        /// The server has started, with these settings.
        case start
    }

    /// Which uses of data are recorded.
    package enum DataLevel: String, Sendable {
        case off, writes, all
    }

    private struct Queue {
        var lines: [[UInt8]] = []
        var byteCount: Int = 0
        /// Lines that came when too many waited.
        var lostCount = 0
        var isClosed = false
    }

    package let dataLevel: DataLevel
    private let path: String
    private let fileSystem: any FileSystem
    private let byteCountMaximum: UInt64
    private let fileCount: Int
    private let onFailure: @Sendable (FileError) -> Void
    private let queue = Monitor(Queue())
    private let thread = Mutex<DedicatedThread?>(nil)

    /// What may wait for the disk. Lines that come beyond that are counted, and the number written.
    private static let waitingByteCountMaximum: Int = 16 << 20
    /// Uses of data leave the rest to logins, refusals and changes.
    private static let waitingDataByteCountMaximum: Int = 12 << 20
    private static let dataDetailByteCountMaximum: Int = 16 << 10

    /// - Parameters:
    ///   - byteCountMaximum: the length of a file at which the next one begins.
    ///   - fileCount: older files that are kept.
    ///   - onFailure: called once for each time that the file can no longer be written.
    package init(
        path: String, byteCountMaximum: UInt64 = 20 << 20, fileCount: Int = 7, dataLevel: DataLevel = .off,
        fileSystem: any FileSystem = POSIXFileSystem(), onFailure: @escaping @Sendable (FileError) -> Void
    ) {
        self.path = path
        self.dataLevel = dataLevel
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
        _ event: Event, _ user: String, _ address: String, _ error: GraphError?, _ detail: String,
        impersonator: String? = nil, database: String? = nil
    ) {
        var json = JSONWriter(.compact, capacity: 256)
        json.beginObject()
        json.field("time", timestampText(wallClockMilliseconds()))
        json.field("event", event.rawValue)
        json.field("user", user)
        if let impersonator { json.field("impersonator", impersonator) }
        json.field("address", address)
        if let database { json.field("database", database) }
        json.field("outcome", error?.code.name ?? "success")
        json.field("detail", event == .data ? Self.shortened(detail) : detail)
        if event == .refusal, let error { json.field("reason", Self.shortened(error.message)) }
        json.endObject()
        let line = json.bytes + [UInt8(ascii: "\n")]
        let isFirst = queue.withLock { queue -> Bool in
            guard queue.byteCount < (event == .data ? Self.waitingDataByteCountMaximum : Self.waitingByteCountMaximum)
            else {
                queue.lostCount += 1
                return false
            }
            queue.lines.append(line)
            queue.byteCount += line.count
            return queue.lines.count == 1
        }
        if isFirst { queue.signal() }
    }

    package func recordsData(thatIsWritten isWritten: Bool) -> Bool {
        dataLevel == .all || dataLevel == .writes && isWritten
    }

    private static func shortened(_ detail: String) -> String {
        guard detail.utf8.count > dataDetailByteCountMaximum else { return detail }
        return String(decoding: detail.utf8.prefix(dataDetailByteCountMaximum), as: UTF8.self) + "…"
    }

    // MARK: The thread

    private func run() {
        var hasFailed = false
        while let lines = queue.wait({ queue -> [UInt8]?? in
            guard !queue.lines.isEmpty else { return queue.isClosed ? .some(nil) : nil }
            defer { queue = Queue(isClosed: queue.isClosed) }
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
