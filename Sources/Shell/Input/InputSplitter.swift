/// Divides lines into commands, which end with their line or at `&&`, and statements, which end at `;`.
struct InputSplitter {
    enum Input {
        case command(name: String, arguments: String)
        case statement(String)
    }

    /// The words with which Cypher can begin. Any other first word names a command.
    static let firstWords = """
        ALTER CALL CREATE CYPHER DENY DROP EXPLAIN FINISH FOREACH GRANT LOAD MATCH MERGE OPTIONAL PROFILE RENAME RETURN \
        REVOKE SHOW START TERMINATE UNWIND USE USING WITH
        """.split(separator: " ").map(String.init)

    private var statement: [UInt8] = []
    /// What ends the quotation or comment that is open.
    private var closer: [UInt8] = []

    var isWithinStatement: Bool { !statement.isEmpty || !closer.isEmpty }

    /// Takes a line without its end, and returns what it completes.
    mutating func take(_ line: String) -> [Input] {
        var (rest, inputs) = (ArraySlice(line.utf8), [Input]())
        while !rest.isEmpty {
            if let input = isWithinStatement ? advance(&rest) : begin(&rest) { inputs.append(input) }
        }
        if !statement.isEmpty { statement.append(UInt8(ascii: "\n")) }
        return inputs
    }

    /// Returns the statement that has begun, if there is one.
    mutating func finish() -> Input? {
        defer { self = InputSplitter() }
        return statement.isEmpty ? nil : .statement(String(decoding: statement, as: UTF8.self))
    }

    private mutating func begin(_ rest: inout ArraySlice<UInt8>) -> Input? {
        rest = rest.drop { " \t;&".utf8.contains($0) }
        if rest.isEmpty || rest.starts(with: "#".utf8) || rest.starts(with: "//".utf8) {
            rest = []
            return nil
        }
        if rest.starts(with: "/*".utf8) { return advance(&rest) }
        let word = rest.prefix { Character(Unicode.Scalar($0)).isLetter }
        if Self.firstWords.contains(String(decoding: word, as: UTF8.self).uppercased()) {
            statement.append(rest.removeFirst())
            return nil
        }
        let whole = String(decoding: rest, as: UTF8.self).parts(between: "&&")[0]
        rest = rest.dropFirst(whole.utf8.count)
        let command = whole.trimmed.dropLast(whole.trimmed.hasSuffix(";") ? 1 : 0)
        let name = command.prefix { !$0.isWhitespace }
        return .command(name: name.lowercased(), arguments: command.dropFirst(name.count).trimmed)
    }

    private mutating func advance(_ rest: inout ArraySlice<UInt8>) -> Input? {
        var count = 1
        let byte = rest[rest.startIndex]
        if closer.isEmpty {
            switch Unicode.Scalar(byte) {
            case ";": return finish()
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
