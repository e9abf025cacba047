internal import BoltClient
internal import Cypher
internal import FileSystem
internal import GraphModel

// A session with a person at a terminal.
extension Session {
    /// Asks for a password if the server wants one, and for a new one if it has expired.
    func logOnByAsking() throws {
        do { try connection.connect() } catch let error as ClientError {
            guard error.code == ErrorCode.unauthorized.name, connection.options.password == nil else { throw error }
            let password = try console.secret("Password of \(connection.options.user ?? "neo4j"): ")
            connection.options.password = password
        }
        do { try connection.run("CALL db.ping()") } catch let error as ClientError {
            guard error.code == ErrorCode.credentialsExpired.name, let old = connection.options.password else {
                throw error
            }
            try changePassword(from: old, prompt: "The password must be changed. New password: ")
        }
    }

    func changePassword(from old: String, prompt: String) throws {
        connection.options.password = old
        let new = try console.secret(prompt)
        guard try console.secret("Once more: ") == new else { throw ClientError("the two passwords differ") }
        try connection.run(
            "ALTER CURRENT USER SET PASSWORD FROM $old TO $new", ["old": .string(old), "new": .string(new)])
        connection.options.password = new
    }

    private var prompt: String {
        let (options, isOpen) = (connection.options, connection.depth > 0)
        if connection.isDisconnected { return "Disconnected> " }
        if options.isCypherShell {
            return "\(options.user ?? "neo4j")@\(options.database ?? "neo4j")\(isOpen ? "#" : ">") ".visible
        }
        let place = (try? find(here)).map { title($0) } ?? (hasWalked ? "(?)" : "(0)")
        return "neo4j-sh \(place.visible)\(isOpen ? "#" : "$") "
    }

    func converse() throws {
        let editor = LineEditor(historyPath: connection.options.historyPath) { [unowned self] in completions(of: $0) }
        self.editor = editor
        editor.setBracketedPaste(true)
        defer { editor.setBracketedPaste(false) }
        if case .server(let server, _, _) = connection.options.destination { console.print("Connected to \(server).") }
        console.print(
            "Welcome to the Martlet shell! Enter 'help' for a list of commands. Cypher ends with a semicolon.")
        while true {
            do {
                for input in try read(editor) { try run(input) }
            } catch  where !(error is End) { report(error) }
        }
    }

    /// Reads lines until no statement is unfinished. Ctrl-C drops them.
    private func read(_ editor: LineEditor) throws -> [InputSplitter.Input] {
        var (splitter, lines, inputs) = (InputSplitter(), [String](), [InputSplitter.Input]())
        let prompt = prompt
        console.flush()
        defer { console.flush() }
        repeat {
            let line: String?
            do { line = try editor.line(lines.isEmpty ? prompt : "> ") } catch {
                console.print("")
                return []
            }
            guard let line else {
                console.print("")
                throw End()
            }
            lines.append(line)
            inputs += splitter.take(line)
        } while splitter.isWithinStatement
        editor.remember(lines)
        return inputs
    }

    private static let laterWords = """
        AND CONSTRAINT CONTAINS DELETE DESC DETACH DISTINCT EXISTS INDEX LIMIT NOT ORDER REMOVE SET SKIP UNION WHERE YIELD
        """.split(separator: " ").map(String.init)

    /// Commands, keywords, labels, types and property keys. Failing those, keywords in lower case, or functions and procedures.
    private func completions(of beginning: String) -> [String] {
        console.flush()
        let names = ["labels", "relationshipTypes", "propertyKeys"].flatMap {
            (try? connection.rows("CALL db.\($0)()")) ?? []
        }
        let keywords = InputSplitter.firstWords + Self.laterWords
        let words = Set(Command.all.map(\.name) + keywords + names.map { $0[0].string.visible })
        let fitting = words.filter { $0.hasPrefix(beginning) }.sorted()
        if !fitting.isEmpty { return fitting }
        if case let upper = keywords.filter({ $0.hasPrefix(beginning.uppercased()) }), !upper.isEmpty { return upper }
        return ["FUNCTIONS", "PROCEDURES"].flatMap { (try? connection.rows("SHOW \($0) YIELD name")) ?? [] }.map {
            $0[0].string
        }.filter { $0.hasPrefix(beginning) }
    }
}
