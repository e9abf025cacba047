/// The database in which a statement has to run, as its first words tell. So a server need not parse a statement to
/// direct it.
///
/// The answer for an invalid statement does not matter. Each statement checks where it is when it runs.
package enum StatementTarget: Sendable, Equatable {
    /// That of the client's session.
    case session
    /// The one with the users and the catalog.
    case administration
    case named(String)
    /// A parameter has the name.
    case parameter(String)

    /// Enough for a comment, some options, and the words that matter.
    private static let byteCountMaximum: Int = 4096
    private static let tokenCountMaximum: Int = 64

    package init(of text: String) {
        guard Self.mayLeaveSession(text) else {
            self = .session
            return
        }
        var words = Words(Array(text.utf8.prefix(Self.byteCountMaximum)), count: Self.tokenCountMaximum)
        words.skipPrefix()
        let used = words.accept("USE") ? words.usedName() : nil
        self = words.targetOfCommand() ?? used ?? .session
    }

    /// Spares nearly all statements the lexer: those that begin with MATCH, MERGE, WITH, UNWIND, `CREATE (`, or CALL of
    /// anything but `dbms`.
    private static func mayLeaveSession(_ text: String) -> Bool {
        let bytes = text.utf8.drop { $0 <= UInt8(ascii: " ") }
        func begins(with start: StaticString) -> Bool {
            let lowerCaseBit: UInt8 = 0x20
            return start.withUTF8Buffer { bytes.starts(with: $0) { $0 | lowerCaseBit == $1 } }
        }
        if begins(with: "call dbms.") { return true }
        return
            !(begins(with: "m") || begins(with: "w") || begins(with: "ca") || begins(with: "unw")
            || begins(with: "create ("))
    }
}

/// The first tokens of a statement, which are taken from the front.
private struct Words {
    private let source: [UInt8]
    private var tokens: ArraySlice<Token>

    init(_ source: [UInt8], count: Int) {
        self.source = source
        tokens = Lexer.firstTokens(count, of: source)[...]
    }

    private func kind(_ count: Int) -> Token.Kind? { tokens.dropFirst(count).first?.kind }

    private func isName(_ count: Int) -> Bool { kind(count) == .word || kind(count) == .quotedName }

    /// Takes the next word if it is one of these, which are in capitals.
    mutating func accept(_ words: String...) -> Bool {
        guard let token = tokens.first, token.kind == .word, words.contains(Literals.name(token, source).uppercased())
        else { return false }
        tokens.removeFirst()
        return true
    }

    /// EXPLAIN, PROFILE, and CYPHER with its version and options.
    mutating func skipPrefix() {
        let optionLength = 3
        while accept("CYPHER", "EXPLAIN", "PROFILE") {
            if kind(0) == .integer || kind(0) == .float { tokens.removeFirst() }
            while kind(0) == .word, kind(1) == .equal { tokens = tokens.dropFirst(optionLength) }
        }
    }

    /// What follows USE.
    mutating func usedName() -> StatementTarget? {
        if tokens.dropFirst().first?.namesDatabase(in: source) == true { _ = accept("GRAPH") }
        return name()
    }

    /// A name, which may have dots, or a parameter.
    mutating func name() -> StatementTarget? {
        if kind(0) == .dollar, isName(1) || kind(1) == .integer {
            tokens.removeFirst()
            return .parameter(Literals.name(tokens.removeFirst(), source))
        }
        guard isName(0) else { return nil }
        var name = Literals.name(tokens.removeFirst(), source)
        while kind(0) == .dot, isName(1) {
            tokens.removeFirst()
            name += "." + Literals.name(tokens.removeFirst(), source)
        }
        return .named(name)
    }

    /// nil unless a command on users, roles or databases comes next.
    mutating func targetOfCommand() -> StatementTarget? {
        if accept("GRANT", "DENY", "REVOKE", "RENAME", "DRYRUN", "REALLOCATE", "DEALLOCATE") { return .administration }
        if accept("CALL") {
            guard case .named(let procedure)? = name() else { return nil }
            let recreates = ["dbms.recreatedatabase", "dbms.cluster.recreatedatabase"].contains(procedure.lowercased())
            return recreates ? .administration : nil
        }
        if accept("ALTER") { return accept("DATABASE") ? targetOfAlteration() : .administration }
        guard accept("CREATE", "DROP", "UNDROP", "START", "STOP") else { return nil }
        if accept("OR") { _ = accept("REPLACE") }
        // `CREATE user = (a)-->(b)` is a pattern.
        return accept("USER", "ROLE", "DATABASE", "ALIAS") && name() != nil ? .administration : nil
    }

    /// The options of a database are in its own store.
    private mutating func targetOfAlteration() -> StatementTarget? {
        let altered = name()
        if accept("IF") { _ = accept("EXISTS") }
        return accept("SET", "REMOVE") && !accept("OPTION") ? .administration : altered
    }
}

extension Token {
    /// Whether it is the name behind `USE GRAPH`. If the database itself is called `graph`, a clause follows instead.
    func namesDatabase(in source: [UInt8]) -> Bool {
        let firstWords = [
            "ALTER", "DEALLOCATE", "DENY", "DRYRUN", "ENABLE", "GRANT", "INSERT", "LET", "NODETACH", "REALLOCATE",
            "RENAME", "REVOKE", "STOP", "UNDROP",
        ]
        guard kind == .word else { return kind == .quotedName }
        return keyword == .none && !firstWords.contains(Literals.name(self, source).uppercased())
    }
}
