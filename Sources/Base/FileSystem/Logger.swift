/// Writes the log that operators read: one line for each event, with the time in UTC. See ``LogOutput/Format``.
public struct Logger: Sendable {
    /// Severities, the least severe first.
    public enum Level: String, Sendable, CaseIterable, Comparable {
        case debug, info, warning, error, critical

        public static func < (one: Level, other: Level) -> Bool { one.rank < other.rank }
        private var rank: Int { Self.allCases.firstIndex(of: self) ?? 0 }
    }

    private let label: String
    package let output: LogOutput

    /// - Parameter label: the part of the program that the lines come from.
    public init(label: String, output: LogOutput) {
        self.label = label
        self.output = output
    }

    /// A logger with an output of its own.
    ///
    /// - Parameter write: called with each line, without its line break.
    public init(
        label: String, level: Level = .info,
        write: @escaping @Sendable (String) -> Void = { StandardStream.output.writeLine($0) }
    ) {
        self.init(label: label, output: LogOutput(level: level, write: write))
    }

    /// Writes one event.
    ///
    /// - Parameter metadata: written behind the message as `key=value`, sorted by key, so that programs can search for
    ///   it.
    public func log(_ level: Level, _ message: @autoclosure () -> String, metadata: [String: String] = [:]) {
        if level < output.level { return }
        output.record(level, label, message(), metadata)
    }

    public func debug(_ message: @autoclosure () -> String, metadata: [String: String] = [:]) {
        log(.debug, message(), metadata: metadata)
    }

    public func info(_ message: @autoclosure () -> String, metadata: [String: String] = [:]) {
        log(.info, message(), metadata: metadata)
    }

    public func warning(_ message: @autoclosure () -> String, metadata: [String: String] = [:]) {
        log(.warning, message(), metadata: metadata)
    }

    public func error(_ message: @autoclosure () -> String, metadata: [String: String] = [:]) {
        log(.error, message(), metadata: metadata)
    }

    public func critical(_ message: @autoclosure () -> String, metadata: [String: String] = [:]) {
        log(.critical, message(), metadata: metadata)
    }
}
