public import GraphModel

/// A place in a query. Lines and columns are counted from 1, columns in characters.
public struct SourcePosition: Sendable, Equatable {
    public let line: Int
    public let column: Int
    /// The text of the line, to be shown with a caret.
    public let lineText: String

    /// The position of a byte in a query.
    public init(of offset: Int, in query: [UInt8]) {
        let offset = min(offset, query.count)
        let before = query[..<offset]
        line = before.count { $0 == UInt8(ascii: "\n") } + 1
        let start = before.lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
        let end = query[offset...].firstIndex(of: UInt8(ascii: "\n")) ?? query.count
        column = String(decoding: query[start..<offset], as: UTF8.self).count + 1
        lineText = String(decoding: query[start..<end], as: UTF8.self)
    }
}

extension GraphError {
    /// An error in the text of a query, with its place and a caret under it. A text with the word password is not shown:
    /// others may read the message.
    public static func syntax(
        _ message: String, at offset: Int, in query: [UInt8], code: ErrorCode = .syntaxError
    ) -> GraphError {
        let position = SourcePosition(of: offset, in: query)
        if query.mentionsPassword {
            return GraphError(code, "\(message) (line \(position.line), column \(position.column))")
        }
        // Of a very long line only the surroundings of the place are shown.
        let from = max(0, position.column - 1 - 80)
        let shown = String(position.lineText.dropFirst(from).prefix(160))
        let caret = String(repeating: " ", count: position.column - 1 - from) + "^"
        return GraphError(
            code, "\(message) (line \(position.line), column \(position.column))\n\"\(shown)\"\n \(caret)")
    }
}

extension [UInt8] {
    /// Whether a query has the word password, in any letter case.
    var mentionsPassword: Bool {
        let word = Array("password".utf8)
        guard count >= word.count else { return false }
        return (0...count - word.count).contains { start in
            word.indices.allSatisfy { self[start + $0] | 0x20 == word[$0] }
        }
    }
}
