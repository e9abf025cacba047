internal import BoltClient
internal import Cypher
internal import FileSystem
internal import Glibc
internal import GraphModel

/// Runs a shell on a thread of its own until its input ends. Returns whether all went well; it has printed the errors.
package func runShell(_ options: ShellOptions) async -> Bool {
    await withCheckedContinuation { continuation in
        _ = DedicatedThread(name: "martlet-shell") {
            setlocale(LC_CTYPE, "C.UTF-8")
            Interruption.listen()
            let hasSucceeded = Session(options).run()
            Interruption.stopListening()
            continuation.resume(returning: hasSucceeded)
        }
    }
}

/// One person's or script's state: position, variables, parameters and transaction.
final class Session {
    /// Thrown by `exit`.
    struct End: Error {}

    let console = Console()
    let connection: Connection
    var format: ResultFormat
    var parameters: [String: Value] = [:]
    var variables = ["TITLE_KEYS": ".*name.*,.*title.*", "STACKTRACES": "false"] { didSet { titleKeys = nil } }
    var titleKeys: Filter?
    /// Where `cd` has led, and the places before it.
    var here = Entity(isNode: true, id: 0)
    var trail: [Entity] = []
    var editor: LineEditor?
    private var hasFailed = false
    private var scriptDepth = 0
    private(set) var hasWalked = false

    init(_ options: ShellOptions) {
        format = options.format
        connection = Connection(options) { [console] in
            try Interruption.check()
            if console.isClosed { throw End() }
            console.showWaiting()
        }
        connection.onFailover = { [console] in
            if console.isTerminal { console.remark("the server does not respond: connected to another member") }
        }
    }

    fileprivate func run() -> Bool {
        let options = connection.options
        let mayPrompt = options.mayPrompt && isatty(STDIN_FILENO) == 1
        do {
            if options.changesPassword {
                try changePassword(from: options.password ?? console.secret("Password: "), prompt: "New password: ")
                throw End()
            }
            if mayPrompt { try logOnByAsking() } else { try connection.connect() }
            for parameter in options.parameters { try setParameters(parameter) }
            switch options.script {
            case .text(let text)?: try run(text: text)
            case .file(let path)?: try run(file: path)
            case nil: if mayPrompt { try converse() } else { try run(file: "-") }
            }
        } catch is End {
        } catch { report(error) }
        if connection.depth > 0 { report(ClientError("the open transaction is rolled back: commit is missing")) }
        console.flush()
        if console.isClosed { report(ClientError("the output takes no more")) }
        return !hasFailed || editor != nil
    }

    func report(_ error: any Error) {
        hasFailed = true
        let error = ClientError(error)
        connection.log("error \(error.code ?? "in the shell")")
        console.remark("error: \(error)")
        if variables["STACKTRACES"] == "true", let code = error.code { console.remark(code) }
    }

    func run(_ input: InputSplitter.Input) throws {
        defer { console.flush() }
        switch input {
        case .command(let name, let arguments):
            let command = try Command.named(name)
            if !hasWalked, (Command.walking + Command.editing + [.index]).contains(where: { $0.name == command.name }) {
                // These commands begin at the reference node, which a statement of Cypher 1.8 brings about.
                _ = try? Connection(connection.options, checkIn: Interruption.check).run(
                    "CYPHER 1.8 START n = node(*) RETURN n LIMIT 0")
                hasWalked = true
            }
            try command.run(self, Words(arguments, for: command))
        case .statement(let text):
            // Bolt assumes openCypher.
            let dialect = Dialect.detect(
                in: text, preferring: connection.options.prefersCypher18 ? .cypher18 : .cypher9)
            let isOld = dialect == .cypher18 && text.prefix(6).uppercased() != "CYPHER"
            let printer = ResultPrinter(format, console, connection.options)
            printer.end(
                try connection.run(
                    isOld ? "CYPHER 1.8 " + text : text, parameters, columns: printer.begin, each: printer.add))
        }
    }

    // MARK: Scripts

    func run(text: String) throws {
        var lines = text.split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" }[...]
        try runScript(named: nil) { lines.popFirst().map(String.init) }
    }

    func run(file path: String) throws { try runScript(named: path == "-" ? "input" : path, ScriptFile(path).nextLine) }

    private func runScript(named name: String?, _ nextLine: () throws -> String?) throws {
        guard scriptDepth < 16 else { throw ClientError("more than 16 scripts run within each other") }
        scriptDepth += 1
        defer { scriptDepth -= 1 }
        var splitter = InputSplitter()
        var firstLine = 1
        func located(_ error: ClientError) -> ClientError {
            name.map { ClientError("\($0) line \(firstLine): \(error)", code: error.code) } ?? error
        }
        for number in 1... {
            if !splitter.isWithinStatement { firstLine = number }
            let line: String?
            do { line = try nextLine() } catch { throw located(ClientError(error)) }
            do {
                for input in line.map({ splitter.take($0) }) ?? splitter.finish().map({ [$0] }) ?? [] { try run(input) }
            } catch let error as ClientError {
                if connection.options.stopsAtError { throw located(error) }
                report(located(error))
            }
            if line == nil { return }
        }
    }
}
