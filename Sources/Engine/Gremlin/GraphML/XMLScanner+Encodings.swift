internal import GraphModel
internal import MartletText
internal import Storage

extension XMLScanner {
    /// - Throws: `.scriptFailure` when the text does not have the encoding that its byte order mark or its declaration
    ///   names. Without either it must be UTF-8.
    init(_ document: [UInt8]) throws(GraphError) {
        let bytes: [UInt8]
        if let (encoding, markByteCount) = TextEncoding.marked(document[...]) {
            bytes = encoding.decode(document[markByteCount...])
        } else if let name = Self.declaredEncoding(document), !Self.isWide(name) {
            guard let encoding = TextEncoding(name) else {
                throw GraphError(.scriptFailure, "the document's encoding \"\(name)\" is unknown; expected UTF-8")
            }
            bytes = encoding.decode(document[...])
        } else {
            bytes = document
        }
        guard String(validating: bytes, as: UTF8.self) != nil else {
            throw GraphError(.scriptFailure, "the document is not UTF-8, and names no other encoding")
        }
        self.init(utf8: bytes, errorCode: .scriptFailure)
    }

    /// The encoding in the declaration `<?xml … encoding="…"?>`; nil when there is none.
    private static func declaredEncoding(_ document: [UInt8]) -> String? {
        guard document.starts(with: "<?xml".utf8), let end = document.firstIndex(of: UInt8(ascii: ">")), end < 1000
        else { return nil }
        // Each value is in quotes, and the text before it ends with its name and `=`.
        let parts = document[..<end].split(omittingEmptySubsequences: false) {
            $0 == UInt8(ascii: "\"") || $0 == UInt8(ascii: "'")
        }
        for (index, part) in parts.enumerated() where index % 2 == 0 && index + 1 < parts.count {
            let name = part.filter { !isSpace($0) }
            if name.suffix(9).elementsEqual("encoding=".utf8) {
                return String(decoding: parts[index + 1], as: UTF8.self)
            }
        }
        return nil
    }

    /// Whether an encoding has two or four bytes for every character. If the declaration can be read as ASCII, the
    /// document is not in such an encoding, whatever it says. Some programs turn UTF-16 into UTF-8 without changing the
    /// declaration.
    private static func isWide(_ name: String) -> Bool {
        let name = name.lowercased()
        return ["utf-16", "utf16", "utf-32", "utf32", "ucs-", "iso-10646-ucs-", "unicode"].contains {
            name.hasPrefix($0)
        }
    }
}
