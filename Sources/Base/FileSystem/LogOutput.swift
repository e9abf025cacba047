internal import Synchronization

/// Where lines of the log go, from which level on, and in which form. The level may change while the program runs.
public final class LogOutput: Sendable {
    public enum Format: String, Sendable {
        /// `2026-01-31T12:00:00.123Z info    server: started port=7474`. Line breaks within a message are written as `\n`, so
        /// that each line is one event.
        case text
        /// `{"time":"…","level":"info","part":"server","message":"started","port":"7474"}`
        case json
    }

    private let threshold: Mutex<Logger.Level>
    package typealias Sink =
        @Sendable (Logger.Level, _ part: String, _ message: String, _ metadata: [String: String]) -> Void
    let record: Sink

    /// Passes events on unformatted.
    package init(forwardingTo sink: @escaping Sink) {
        threshold = Mutex(.debug)
        record = sink
    }

    /// - Parameter write: called with each line, without its line break.
    public init(
        level: Logger.Level = .info, format: Format = .text,
        write: @escaping @Sendable (String) -> Void = { StandardStream.output.writeLine($0) }
    ) {
        threshold = Mutex(level)
        record = { write(Self.line(format, $0, $1, $2, $3)) }
    }

    /// Events below it are not written.
    public var level: Logger.Level {
        get { threshold.withLock { $0 } }
        set { threshold.withLock { $0 = newValue } }
    }

    private static func line(
        _ format: Format, _ level: Logger.Level, _ part: String, _ message: String, _ metadata: [String: String]
    ) -> String {
        let time = timestampText(wallClockMilliseconds())
        let more = metadata.sorted { $0.key < $1.key }
        switch format {
        case .text:
            var line = time + " " + level.rawValue
            let padding = max(1, 8 - level.rawValue.utf8.count)
            line += String(repeating: " ", count: padding) + part + ": " + message
            for (key, value) in more { line += " \(key)=\(value)" }
            return oneLine(line)
        case .json:
            let head = [("time", time), ("level", level.rawValue), ("part", part), ("message", message)]
            let fields = head + more.map { ($0.key, $0.value) }
            return "{" + fields.map { Self.quoted($0.0) + ":" + Self.quoted($0.1) }.joined(separator: ",") + "}"
        }
    }

    private static func oneLine(_ text: String) -> String {
        if text.utf8.allSatisfy({ 0x20..<0x7F ~= $0 }) { return text }
        var line = ""
        for character in text {
            if character.isNewline {
                line += "\\n"
                continue
            }
            for scalar in character.unicodeScalars {
                line += scalar != "\t" && isControl(scalar) ? escaped(scalar) : String(scalar)
            }
        }
        return line
    }

    /// Whether a terminal obeys it instead of showing it: the C0 and C1 controls, and those that reorder text.
    private static func isControl(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.value {
        case 0..<0x20, 0x7F...0x9F, 0x202A...0x202E, 0x2066...0x2069: true
        default: false
        }
    }

    /// `\u001b`
    private static func escaped(_ scalar: Unicode.Scalar) -> String {
        let digits = String(scalar.value, radix: 16)
        return "\\u" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
    }

    /// A JSON string.
    private static func quoted(_ text: String) -> String {
        var quoted = "\""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\"": quoted += "\\\""
            case "\\": quoted += "\\\\"
            case "\n": quoted += "\\n"
            case _ where isControl(scalar): quoted += escaped(scalar)
            default: quoted.unicodeScalars.append(scalar)
            }
        }
        return quoted + "\""
    }
}
