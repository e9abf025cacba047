internal import Synchronization

/// A file that lines are added to. When it is long or old enough it makes way for a new one: it is called `NAME.1` then, the one
/// before it `NAME.2`, and so on.
///
/// A thread of its own writes, so that nobody who adds a line waits for the disk.
package final class RotatingFile: Sendable {
    package struct Limits: Sendable {
        /// The length at which it makes way, in bytes; 0 for any.
        package var byteCount: UInt64 = 10 << 20
        /// It makes way at the end of every such time, in milliseconds, counted from 1970; 0 for never.
        package var period: UInt64 = 0
        /// The number of earlier files that are kept.
        package var fileCount = 10
        package init() {}
    }

    private struct Waiting: Sendable {
        var bytes: [UInt8] = []
        /// Lines that there was no room for.
        var droppedCount = 0
        var wantsReopening = false
        var isClosed = false
    }

    /// Beyond it lines are dropped: the disk takes nothing.
    private static let waitingByteCountMaximum = 8 << 20

    private let waiting = Monitor(Waiting())
    private let thread = Mutex<DedicatedThread?>(nil)

    /// Opens the file, or makes it, and goes on at its end. Throws when that is not possible.
    package init(_ path: String, _ limits: Limits) throws(FileError) {
        try POSIXFileSystem().createDirectory(parentDirectory(path))
        let writer = try RotatingWriter(path, limits)
        let waiting = waiting
        let started = DedicatedThread(name: "martlet-lines") { Self.run(writer, waiting) }
        thread.withLock { $0 = started }
    }

    /// Adds a line, without its line break.
    package func write(_ line: String) {
        waiting.withLock { waiting in
            if waiting.isClosed { return }
            guard waiting.bytes.count + line.utf8.count < Self.waitingByteCountMaximum else {
                waiting.droppedCount += 1
                return
            }
            waiting.bytes.append(contentsOf: line.utf8)
            waiting.bytes.append(UInt8(ascii: "\n"))
        }
        waiting.signal()
    }

    /// Opens the file again, under its name: somebody may have renamed it.
    package func reopen() {
        waiting.withLock { $0.wantsReopening = true }
        waiting.signal()
    }

    /// Returns once everything is written.
    package func close() {
        waiting.withLock { $0.isClosed = true }
        waiting.signal()
        let running = thread.withLock { thread -> DedicatedThread? in
            defer { thread = nil }
            return thread
        }
        running?.join()
    }

    private static func run(_ first: RotatingWriter, _ waiting: Monitor<Waiting>) {
        var writer = first
        while true {
            let work = waiting.wait { waiting -> Waiting? in
                guard !waiting.bytes.isEmpty || waiting.wantsReopening || waiting.isClosed else { return nil }
                let work = waiting
                waiting = Waiting()
                waiting.isClosed = work.isClosed
                return work
            }
            guard let work else { return }
            if work.wantsReopening { writer.reopen() }
            DiskMonitor.ofLogFiles.watching("write", writer.path) { writer.write(work.bytes) }
            if work.droppedCount > 0 {
                writer.write(Array("\(work.droppedCount) lines are missing here: the disk took nothing\n".utf8))
            }
            if work.isClosed { return }
        }
    }
}

/// What the thread of a ``RotatingFile`` works with.
private struct RotatingWriter: Sendable {
    let path: String
    let limits: RotatingFile.Limits
    /// nil after an error; the next line tries again.
    var file: (any File)?
    var byteCount: UInt64 = 0
    /// The number of the present period, counted from 1970.
    var period: UInt64 = 0
    /// Whether standard error has been told that nothing can be written.
    var isToldOfError = false

    init(_ path: String, _ limits: RotatingFile.Limits) throws(FileError) {
        self.path = path
        self.limits = limits
        try open()
    }

    private var now: UInt64 { limits.period == 0 ? 0 : UInt64(max(wallClockMilliseconds(), 0)) / limits.period }

    private mutating func open() throws(FileError) {
        let opened = try POSIXFileSystem().open(path, .readWrite)
        byteCount = try opened.byteCount()
        file = opened
        period = now
    }

    mutating func reopen() { file = nil }

    mutating func write(_ bytes: [UInt8]) {
        if bytes.isEmpty { return }
        do throws(FileError) {
            let isLong = limits.byteCount > 0 && byteCount + UInt64(bytes.count) > limits.byteCount
            if file != nil, byteCount > 0, isLong || now != period { try rotate() }
            if file == nil { try open() }
            try file?.write(bytes, at: byteCount)
            byteCount += UInt64(bytes.count)
            isToldOfError = false
        } catch {
            file = nil
            if !isToldOfError { StandardStream.error.writeLine("martlet: error: the log cannot be written: \(error)") }
            isToldOfError = true
        }
    }

    private mutating func rotate() throws(FileError) {
        let fileSystem = POSIXFileSystem()
        file = nil
        for number in stride(from: limits.fileCount - 1, through: 1, by: -1)
        where fileSystem.exists("\(path).\(number)") {
            try fileSystem.rename("\(path).\(number)", to: "\(path).\(number + 1)")
        }
        if limits.fileCount > 0 {
            try fileSystem.rename(path, to: path + ".1")
        } else {
            try fileSystem.remove(path)
        }
    }
}
