internal import FileSystem
internal import Glibc

/// Reads lines from a terminal, with editing, history and completion by the system's libedit. The library is loaded when it
/// is needed, so servers run without it; lines then have the terminal's own editing.
final class LineEditor {
    private typealias Text = UnsafeMutablePointer<CChar>
    private typealias Reading = @convention(c) (UnsafePointer<CChar>) -> Text?
    private typealias KeyReading = @convention(c) (UnsafeMutableRawPointer?) -> Int32
    private typealias Noting = @convention(c) (UnsafePointer<CChar>) -> Int32
    private typealias Completing = @convention(c) (UnsafePointer<CChar>, Int32) -> Text?

    private let library = dlopen("libedit.so.2", RTLD_NOW) ?? dlopen("libedit.so.0", RTLD_NOW)
    private let historyPath: String?
    private(set) var history: [String] = []
    private static let historyCountMaximum = 1000

    // These are static because libedit calls back without a context.
    // Safety: only the thread `martlet-shell` sets and calls it.
    nonisolated(unsafe) private static var complete: (String) -> [String] = { _ in [] }
    // Safety: only libedit's callback uses it, on the thread `martlet-shell`.
    nonisolated(unsafe) private static var candidates: [String] = []
    // Safety: only libedit's callback uses it, on the thread `martlet-shell`.
    nonisolated(unsafe) private static var keys = KeyReader()

    /// - Parameter complete: gives the words that begin with a text.
    init(historyPath: String?, complete: @escaping (String) -> [String]) {
        self.historyPath = historyPath
        Self.complete = complete
        let next: Completing = { beginning, count in
            if count == 0 { LineEditor.candidates = LineEditor.complete(String(cString: beginning)) }
            return LineEditor.candidates.popLast().flatMap { strdup($0) }
        }
        let key: KeyReading = { _ in LineEditor.keys.next() ?? -1 }
        symbol("rl_getc_function")?.storeBytes(of: key, as: KeyReading.self)
        symbol("rl_completion_entry_function")?.storeBytes(of: next, as: Completing.self)
        symbol("rl_basic_word_break_characters")?.storeBytes(of: strdup(" \t\n()[]{}:.,=<>|&;"), as: Text?.self)
        let stored = String(decoding: historyPath.flatMap { try? readStream($0) } ?? [], as: UTF8.self)
        for line in stored.split(separator: "\n").suffix(Self.historyCountMaximum) { note(String(line)) }
    }

    private func symbol(_ name: String) -> UnsafeMutableRawPointer? { library.flatMap { dlsym($0, name) } }

    /// Asks the terminal to mark pasted text, or no longer to.
    func setBracketedPaste(_ isOn: Bool) {
        guard symbol("rl_getc_function") != nil, isatty(STDOUT_FILENO) == 1,
            processEnvironment()["TERM"] ?? "dumb" != "dumb"
        else { return }
        StandardStream.output.write(isOn ? KeyReader.enableBracketedPaste : KeyReader.disableBracketedPaste)
    }

    /// nil after Ctrl-D.
    func line(_ prompt: String) throws(Interruption) -> String? {
        let line: String?
        if let read = unsafeBitCast(symbol("readline"), to: Reading?.self) {
            let text = read(prompt)
            line = text.map { String(cString: $0) }
            free(text)
        } else {
            StandardStream.output.write(prompt)
            line = readLine()
        }
        try Interruption.check()
        return line
    }

    /// Adds the lines of an input to the history, unless they may hold a password.
    func remember(_ lines: [String]) {
        let entry = lines.map { $0.parts(between: "//")[0] }.joined(separator: " ").trimmed
        let text = lines.count == 1 ? lines[0] : entry
        guard !entry.isEmpty, text != history.last, !text.lowercased().contains("password"),
            !text.lowercased().contains(":connect")
        else { return }
        note(text)
        // The shell also works where it cannot keep a history.
        guard let descriptor = historyPath.map({ open($0, O_WRONLY | O_APPEND | O_CREAT, 0o600) }), descriptor >= 0
        else { return }
        _ = write(descriptor, text + "\n", text.utf8.count + 1)
        close(descriptor)
    }

    private func note(_ line: String) {
        history.append(line)
        _ = unsafeBitCast(symbol("add_history"), to: Noting?.self)?(line)
    }
}
