package import GraphModel

/// What is wrong with a JSON text, and where: offset in bytes from 0, line and column from 1 (columns in bytes, since
/// the text may not even be UTF-8).
package struct JSONError: Error, Equatable, CustomStringConvertible {
    package let message: String
    package let offset: Int
    package let line: Int
    package let column: Int
    /// Whether the text is JSON, with an integer that is refused for its length.
    package let isLongInteger: Bool
    /// Set when nothing is wrong with the text, and the parser's meter has ended the work.
    package private(set) var refusal: GraphError?

    init(refusal: GraphError) {
        self.init(refusal.message, at: 0, in: [])
        self.refusal = refusal
    }

    init(_ message: String, at offset: Int, in bytes: [UInt8], isLongInteger: Bool = false) {
        self.message = message
        self.isLongInteger = isLongInteger
        self.offset = offset
        let before = bytes[..<min(offset, bytes.count)]
        line = before.count { $0 == UInt8(ascii: "\n") } + 1
        column = offset - (before.lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0) + 1
    }

    package var description: String { "\(message) at offset \(offset) (line \(line), column \(column))" }

    /// As the answer to a request whose body it was.
    package var asInvalidRequest: GraphError { refusal ?? GraphError(.invalidRequest, "malformed JSON: \(self)") }
}
