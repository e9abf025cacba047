internal import BoltClient
internal import GraphModel

extension Command {
    static let ofSession: [Command] = [
        Command("begin", "[transaction]", "Open a transaction, also within another.") { session, _ in
            try session.connection.begin()
        },
        Command("commit", "", "End a transaction. Only the outermost one stores the changes.") { session, _ in
            try session.connection.commit()
        },
        Command("rollback", "", "Undo all open transactions.") { session, _ in try session.connection.rollBack() },
        Command("param", "[NAME => ...]", "Set a parameter, or several by a map; list them; or clear them.") {
            session, words in
            try session.setParameters(words.text)
        },
        Command("source", "FILE", "Run a file.") { try $0.run(file: $1.arguments[0]) },
        Command("use", "[DATABASE]", "Choose the database of the session.") { session, words in
            try session.connection.reconnect { $0.database = words[0] }
        },
        Command("access-mode", "[MODE]", "Show the access mode, or choose read or write.") { session, words in
            guard let mode = words[0]?.lowercased() else {
                return session.console.print(
                    "Access mode " + (session.connection.options.isReadOnly ? "read" : "write"))
            }
            guard mode == "read" || mode == "write" && session.connection.options.mayWrite else {
                throw ClientError("the access mode is read, or write in a shell without --readonly")
            }
            try session.connection.reconnect { $0.isReadOnly = mode == "read" }
        },
        Command(
            "connect", "", "Log in again.",
            options: [
                "-u, --username NAME": "the user", "-p, --password PASSWORD": "asked for if it is missing",
                "-d, --database NAME": "the database of the session",
            ]
        ) { session, words in
            try session.connection.reconnect { options in
                (options.user, options.database) = (
                    words["username"] ?? options.user, words["database"] ?? options.database
                )
                options.password =
                    try words["password"]
                    ?? (session.editor == nil ? options.password : session.console.secret("Password: "))
                session.connection.isDisconnected = false
            }
        },
        Command("disconnect", "", "Log out, and undo an open transaction.") { session, _ in
            if session.connection.depth > 0 { try session.connection.rollBack() }
            (session.connection.options.password, session.connection.isDisconnected) = (nil, true)
        },
        Command("format", "FORMAT", "Print results as verbose, plain, csv or json.") {
            $0.format = try $1.arguments[0].choice()
        },
        Command("export", "NAME=...", "Set a variable; without a value, remove it.") { session, words in
            let parts = words.text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(
                \.trimmed.unquoted)
            guard parts.count == 2, !parts[0].isEmpty else { throw ClientError("usage: export NAME=VALUE") }
            if parts[0] == "TITLE_KEYS" { _ = try Filter(parts[1]) }
            session.variables[parts[0]] = parts[1].isEmpty ? nil : parts[1]
        },
        Command("env", "", "List the variables.") { session, _ in
            let places = (session.trail + [session.here]).map { "\($0.word.prefix(1))\($0.id)" }
            let state = ["CURRENT_DIR": places.suffix(1), "WORKING_DIR": places.dropLast()].mapValues {
                $0.joined(separator: ",")
            }
            for (name, text) in session.variables.merging(state, uniquingKeysWith: { $1 }).sorted(by: <) {
                session.console.print("\(name)=\(text)")
            }
        },
        Command("history", "", "List what was typed.") { session, _ in
            for (number, line) in zip(1..., session.editor?.history ?? []) {
                session.console.print("\(number)  \(line)")
            }
        },
        Command("help", "[COMMAND]", "List the commands, or describe one. Also man.") { session, words in
            let console = session.console
            guard let command = try words[0].map(named) else {
                console.print("Type Cypher, and end it with a semicolon. These commands may begin with a colon:")
                for command in all { console.print(command.name.padded(to: 13) + command.summary) }
                return
            }
            console.print(command.usage)
            console.print(command.summary)
            for (form, meaning) in command.options { console.print("  " + form.padded(to: 28) + meaning) }
        },
        Command("exit", "", "Leave the shell. Also quit, or Ctrl-D.") { _, _ in throw Session.End() },
    ]
}

extension Session {
    /// The server works out the values.
    func setParameters(_ text: String) throws {
        switch text {
        case "", "list": console.print(ValueText(row: Row(), isPlain: true).text(Value(fields: parameters)))
        case "clear": parameters = [:]
        default:
            let map = text.hasPrefix("{") ? text : "{\(text.replacing("=>", with: ":", maxReplacements: 1))\n}"
            for (name, value) in try connection.rows("RETURN \(map)", parameters).flatMap({ $0[0].entries }) {
                parameters[name] = value
            }
        }
    }
}
