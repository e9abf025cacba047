/// Measures how busy the machine's processors are, from the counters in `/proc/stat` (proc(5)). In a container these
/// are the counters of the whole machine.
///
/// Call ``look(now:_:)`` from time to time. ``idleShare`` then says how much of the time between the last two calls was
/// idle.
public struct ProcessorLoad: Sendable {
    private static let path = "/proc/stat"

    /// The shortest time between two looks, in nanoseconds. The counters advance by hundredths of a second, so shorter
    /// intervals say little.
    private static let interval: UInt64 = 500_000_000

    private struct Times: Sendable {
        var idle: UInt64
        var total: UInt64

        /// Reads the first line: `cpu`, then the times for user, nice, system, idle, waiting for the disk, interrupts,
        /// …; nil when the line has another form.
        init?(parsing text: [UInt8]) {
            let words = text.prefix { $0 != UInt8(ascii: "\n") }.split(separator: UInt8(ascii: " "))
            let numbers = words.dropFirst().prefix(8).compactMap { UInt64(String(decoding: $0, as: UTF8.self)) }
            guard words.first.map(Array.init) == Array("cpu".utf8), numbers.count >= 5 else { return nil }
            idle = numbers[3] &+ numbers[4]
            total = numbers.reduce(0, &+)
        }
    }

    private var last: Times?
    private var lookedAt: UInt64?
    /// The share of all processors' time that was idle between the last two looks, 0 to 1. nil before the second look,
    /// and when the counters cannot be read.
    public private(set) var idleShare: Double?

    public init() {}

    /// Reads the counters, unless the last look was less than half a second ago. Reads a file, so do not call it on an
    /// event loop.
    ///
    /// - Parameter now: the monotonic clock, in nanoseconds.
    public mutating func look(now: UInt64, _ fileSystem: any FileSystem = POSIXFileSystem()) {
        if let lookedAt, now < lookedAt + Self.interval { return }
        lookedAt = now
        record((try? Self.read(fileSystem)).flatMap { Times(parsing: $0) })
    }

    /// The beginning of the file. `readAll` would return nothing, because files of `/proc` report a length of 0.
    private static func read(_ fileSystem: any FileSystem) throws(FileError) -> [UInt8] {
        let file = try fileSystem.open(path, .readOnly)
        defer { file.close() }
        var bytes = [UInt8](repeating: 0, count: 512)
        let count = try file.read(at: 0, into: &bytes)
        return Array(bytes[..<count])
    }

    private mutating func record(_ times: Times?) {
        defer { last = times }
        guard let last, let times, times.total > last.total, times.idle >= last.idle else { return idleShare = nil }
        idleShare = min(1, Double(times.idle - last.idle) / Double(times.total - last.total))
    }
}
