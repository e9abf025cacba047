internal import Glibc

/// Reads the terminal's characters for libedit, which knows no bracketed paste. A pasted tab is text, and completes no word.
struct KeyReader {
    static let (enableBracketedPaste, disableBracketedPaste) = ("\u{1B}[?2004h", "\u{1B}[?2004l")
    private static let (pasteStart, pasteEnd) = (Array("\u{1B}[200~".utf8), Array("\u{1B}[201~".utf8))
    /// Ctrl-V makes the editor insert the next character.
    private static let (tab, quotedInsert): (UInt8, Int32) = (0x09, 0x16)

    /// Bytes that were read and not handed out.
    private var pending: [UInt8] = []
    private var isPasting = false
    private var owesTab = false
    /// The quote that is open in this line. Terminals without bracketed paste are recognised by input behind a tab there.
    private var quote: UInt8?

    /// The next Unicode scalar; nil at the end of the input and after Ctrl-C.
    mutating func next() -> Int32? {
        if owesTab {
            owesTab = false
            return Int32(Self.tab)
        }
        while fill(1) {
            if skip(Self.pasteStart) {
                isPasting = true
            } else if skip(Self.pasteEnd) {
                isPasting = false
            } else {
                return character()
            }
        }
        self = KeyReader()
        return nil
    }

    private mutating func character() -> Int32? {
        let byte = pending[0]
        var count = 1
        while count < (~byte).leadingZeroBitCount, fill(count + 1), UTF8.isContinuation(pending[count]) { count += 1 }
        let scalar = String(decoding: pending.prefix(count), as: UTF8.self).unicodeScalars.first
        pending.removeFirst(count)
        if byte == quote || "\r\n".utf8.contains(byte) {
            quote = nil
        } else if quote == nil, "'\"".utf8.contains(byte) {
            quote = byte
        }
        owesTab = byte == Self.tab && (isPasting || quote != nil && Self.hasInput(withinMilliseconds: 0))
        return owesTab ? Self.quotedInsert : scalar.map { Int32($0.value) }
    }

    private mutating func skip(_ sequence: [UInt8]) -> Bool {
        while pending.count < sequence.count, sequence.starts(with: pending) {
            guard Self.hasInput(withinMilliseconds: 100), fill(pending.count + 1) else { return false }
        }
        guard pending.starts(with: sequence) else { return false }
        pending.removeFirst(sequence.count)
        return true
    }

    /// Reads byte by byte, because a password prompt may come next. Returns whether so many bytes are pending.
    private mutating func fill(_ count: Int) -> Bool {
        while pending.count < count {
            var byte: UInt8 = 0
            switch read(STDIN_FILENO, &byte, 1) {
            case 1: pending.append(byte)
            case -1 where errno == EINTR && !Interruption.isPending: continue
            default: return false
            }
        }
        return true
    }

    private static func hasInput(withinMilliseconds timeout: Int32) -> Bool {
        var input = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
        return poll(&input, 1, timeout) > 0
    }
}
