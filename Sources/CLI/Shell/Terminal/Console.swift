internal import BoltClient
internal import CMartlet
internal import FileSystem
internal import Glibc

/// The only way to the shell's output. It shows control characters as escapes, so that no text steers a terminal.
final class Console {
    let isTerminal = StandardStream.output.isTerminal
    /// Whether the output takes no more, as after `| head` or on a full disk.
    private(set) var isClosed = false
    private var unwritten: [UInt8] = []
    private var quietSince = monotonicNanoseconds()
    private var shownSeconds: UInt64 = 0

    /// In columns; nil without a terminal.
    var width: Int? {
        var size = winsize()
        return ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0 && size.ws_col > 0 ? Int(size.ws_col) : nil
    }

    /// - Parameter isData: whether a file or a pipe gets the text unchanged.
    func print(_ line: String, isData: Bool = false) {
        unwritten += (isData && !isTerminal ? line : line.visible).utf8
        unwritten.append(UInt8(ascii: "\n"))
        if unwritten.count > 32 << 10 { flush() }
    }

    /// Writes to the standard error.
    func remark(_ text: String) {
        flush()
        for line in text.split(separator: "\n") { StandardStream.error.writeLine(String(line).visible) }
    }

    func flush() {
        if shownSeconds > 0 { StandardStream.error.write("\r\u{1B}[K") }
        if !unwritten.isEmpty, !StandardStream.output.write(unwritten) { isClosed = true }
        (unwritten, quietSince, shownSeconds) = ([], monotonicNanoseconds(), 0)
    }

    /// Says once a second that a statement still runs.
    func showWaiting() {
        let seconds = (monotonicNanoseconds() - quietSince) / 1_000_000_000
        guard seconds > shownSeconds, isTerminal, StandardStream.error.isTerminal else { return }
        if !unwritten.isEmpty { return flush() }
        shownSeconds = seconds
        StandardStream.error.write("\rrunning for \(seconds) s; Ctrl-C ends it")
    }

    /// Asks at the terminal, which does not show the answer.
    func secret(_ prompt: String) throws -> String {
        guard let answer = getpass(prompt) else { throw ClientError("there is no terminal to ask for a password") }
        try Interruption.check()
        return String(cString: answer)
    }
}

extension String {
    /// With escapes for control characters, and for those that reorder a line.
    var visible: String {
        if utf8.allSatisfy({ 0x20..<0x7F ~= $0 }) { return self }
        return unicodeScalars.map { scalar in
            switch scalar.value {
            case 0x0A: "\\n"
            case 0x09: "\\t"
            case 0..<0x20, 0x7F...0x9F, 0x2028...0x202E, 0x2066...0x2069:
                "\\u" + String(scalar.value + 0x10000, radix: 16, uppercase: true).dropFirst()
            default: String(scalar)
            }
        }.joined()
    }

    /// The columns that it takes on a terminal.
    var width: Int { utf8.allSatisfy { $0 < 0x80 } ? utf8.count : reduce(0) { $0 + $1.width } }
}

extension Character {
    var width: Int { unicodeScalars.first.map { abs(Int(wcwidth(wchar_t($0.value)))) } ?? 0 }
}
