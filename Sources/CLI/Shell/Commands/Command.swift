internal import BoltClient

/// Something that the shell does besides Cypher.
struct Command: Sendable {
    let name: String
    /// As in `KEY [VALUE]`, which also says how many there may be. With `...` the command reads its text itself.
    let arguments: String
    let summary: String
    /// Each as in `-f, --filter FILTER`, with its meaning.
    let options: [(form: String, meaning: String)]
    let run: @Sendable (Session, Words) throws -> Void

    init(
        _ name: String, _ arguments: String = "", _ summary: String, options: KeyValuePairs<String, String> = [:],
        _ run: @escaping @Sendable (Session, Words) throws -> Void
    ) {
        (self.name, self.arguments, self.summary, self.run) = (name, arguments, summary, run)
        self.options = options.map { ($0, $1) }
    }

    static let all = [sample] + ofSession + ofServer + walking + editing + [index]

    private static let aliases = ["man": "help", "quit": "exit", "params": "param"]
    private static let scriptCommands = ["eval", "gsh", "jsh"]

    /// Whether a word is a command's name, or is meant as one.
    static func isName(_ word: String) -> Bool {
        word.hasPrefix(":") || scriptCommands.contains(word) || (try? named(word)) != nil
    }

    /// A colon before the name, as cypher-shell has it, is optional.
    static func named(_ word: String) throws -> Command {
        let name = String(word.trimmingPrefix(":"))
        if let command = all.first(where: { $0.name == aliases[name] ?? name }) { return command }
        if scriptCommands.contains(name) {
            throw ClientError(
                "\(name) ran scripts in the server's Java machine, which Martlet does not have: use Cypher")
        }
        throw ClientError("\(word) is no command and no beginning of Cypher: help lists the commands")
    }

    var usage: String { "\(name) \(options.isEmpty ? "" : "[OPTIONS] ")\(arguments)".trimmed }
}

/// The options and arguments of one command.
struct Words {
    let text: String
    private(set) var arguments: [String] = []
    /// By their long names.
    private var options: [String: String] = [:]

    /// Letters may share a dash. Those that need a value take the next words in their order.
    init(_ text: String, for command: Command) throws {
        self.text = text
        if command.arguments.contains("...") { return }
        let forms = command.options.map { $0.form.split { $0 == " " || $0 == "," }.map(String.init) }
        var rest = text.parts(between: " ").filter { !$0.isEmpty }[...]
        while let word = rest.popFirst() {
            guard word.hasPrefix("-"), word.drop(while: { $0 == "-" }).first?.isLetter == true else {
                if word.unquoted == word, word.unicodeScalars.first == "'" || word.unicodeScalars.first == "\"" {
                    throw ClientError("\(word) has no closing quote")
                }
                arguments.append(word.unquoted)
                continue
            }
            for name in word.hasPrefix("--") ? [word] : word.dropFirst().map({ "-\($0)" }) {
                guard let form = forms.first(where: { $0.contains(name) }),
                    let long = form.last(where: { $0.hasPrefix("--") })
                else { throw ClientError("\(command.name) has no option \(name): see help \(command.name)") }
                guard let value = form.last == long ? "" : rest.popFirst() else {
                    throw ClientError("\(name) needs a value")
                }
                options[String(long.dropFirst(2))] = value.unquoted
            }
        }
        let expected = command.arguments.split(separator: " ")
        guard expected.count(where: { !$0.hasPrefix("[") })...expected.count ~= arguments.count else {
            throw ClientError("usage: \(command.usage); put quotes around a string with spaces")
        }
    }

    subscript(option: String) -> String? { options[option] }
    subscript(place: Int) -> String? { arguments.dropFirst(place).first }

    func has(_ option: String) -> Bool { options[option] != nil }

    func filter(_ option: String) throws -> Filter {
        try Filter(self[option], ignoresCase: has("ignore-case"), isLoose: has("loose"))
    }
}
