/// Divides lines into commands, which end with their line or at `&&`, and statements, which end at `;`.
///
/// An unknown first word may be a mistyped clause. All up to `;` is then refused, because the rest alone could do harm.
package struct InputSplitter {
    package enum Input: Equatable {
        case command(name: String, arguments: String)
        case statement(String)
    }

    /// The words with which Cypher can begin.
    static let firstWords = """
        ALTER CALL CREATE CYPHER DENY DROP EXPLAIN FINISH FOREACH GRANT INSERT LET LOAD MATCH MERGE OPTIONAL PROFILE RENAME RETURN \
        REVOKE SHOW START STOP TERMINATE UNDROP UNWIND USE USING WITH
        """.split(separator: " ").map(String.init)

    /// What `statement` holds.
    private enum Content {
        case cypher, unknown
        /// The command `:param`, which goes on while a bracket is open.
        case parameters
    }

    private var statement: [UInt8] = []
    private var content = Content.cypher
    private var bracketDepth = 0
    /// What ends the quotation or comment that is open.
    private var closer: [UInt8] = []

    package init() {}

    var isWithinStatement: Bool { !statement.isEmpty || !closer.isEmpty }

    /// Takes a line without its end, and returns what it completes.
    package mutating func take(_ line: String) -> [Input] {
        var (rest, inputs) = (ArraySlice(line.utf8), [Input]())
        while !rest.isEmpty {
            if let input = isWithinStatement ? advance(&rest) : begin(&rest) { inputs.append(input) }
        }
        if content == .parameters, bracketDepth <= 0, closer.isEmpty, let input = finish() { inputs.append(input) }
        if !statement.isEmpty { statement.append(UInt8(ascii: "\n")) }
        return inputs
    }

    /// Returns the statement that has begun, if there is one.
    package mutating func finish() -> Input? {
        defer { self = InputSplitter() }
        if statement.isEmpty { return nil }
        let text = String(decoding: statement, as: UTF8.self)
        return content == .cypher ? .statement(text) : Self.command(text[...])
    }

    private mutating func begin(_ rest: inout ArraySlice<UInt8>) -> Input? {
        while let first = String(decoding: rest.prefix(4), as: UTF8.self).unicodeScalars.first,
            first.properties.isWhitespace || ";&\u{FEFF}".unicodeScalars.contains(first)
        {
            rest = rest.dropFirst(first.utf8.count)
        }
        if rest.isEmpty || rest.starts(with: "#".utf8) || rest.starts(with: "//".utf8) {
            rest = []
            return nil
        }
        if rest.starts(with: "/*".utf8) { return advance(&rest) }
        let word = rest.prefix { $0 < 0x80 && Character(Unicode.Scalar($0)).isLetter }
        let name = Self.name(in: String(decoding: rest.prefix(32), as: UTF8.self)[...]).lowercased()
        if name == ":auto" {
            // Neo4j Browser needs this word for an implicit transaction. Here that is the default.
            rest = rest.dropFirst(name.utf8.count)
            return nil
        }
        if Self.firstWords.contains(String(decoding: word, as: UTF8.self).uppercased()) {
            content = .cypher
        } else if ["param", "params"].contains(name.trimmingPrefix(":")) {
            content = .parameters
        } else if Command.isName(name) {
            let whole = String(decoding: rest, as: UTF8.self).parts(between: "&&")[0]
            rest = rest.dropFirst(whole.utf8.count)
            return Self.command(whole.trimmed.dropLast(whole.trimmed.hasSuffix(";") ? 1 : 0))
        } else {
            content = .unknown
            if let first = rest.first, "'\"`".utf8.contains(first) { closer = [first] }
        }
        statement.append(rest.removeFirst())
        return nil
    }

    private static func name(in text: Substring) -> Substring {
        text.prefix(1 + text.dropFirst().prefix { !$0.isWhitespace && !";&{".contains($0) }.count)
    }

    private static func command(_ text: Substring) -> Input {
        let name = name(in: text)
        return .command(name: name.lowercased(), arguments: text.dropFirst(name.count).trimmed)
    }

    private mutating func advance(_ rest: inout ArraySlice<UInt8>) -> Input? {
        var count = 1
        let byte = rest[rest.startIndex]
        if closer.isEmpty {
            switch Unicode.Scalar(byte) {
            case ";": return finish()
            case "&" where content == .parameters && rest.starts(with: "&&".utf8): return finish()
            case "{", "[", "(": bracketDepth += 1
            case "}", "]", ")": bracketDepth -= 1
            case "'", "\"", "`": closer = [byte]
            case "/" where rest.starts(with: "//".utf8): count = rest.count
            case "/" where rest.starts(with: "/*".utf8): (closer, count) = (Array("*/".utf8), 2)
            default: break
            }
        } else if rest.starts(with: closer) {
            (closer, count) = ([], closer.count)
        } else if byte == UInt8(ascii: "\\"), "'\"".utf8.contains(closer[0]) {
            count = 2
        }
        // A comment before a statement is no part of it.
        if !statement.isEmpty { statement += rest.prefix(count) }
        rest = rest.dropFirst(count)
        return nil
    }
}
