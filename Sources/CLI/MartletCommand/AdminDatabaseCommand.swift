internal import ArgumentParser
internal import FileSystem
internal import GraphModel
internal import ServerRuntime

/// `martlet admin database`, which `neo4j-admin database` calls: `martlet import` into the store of the configured server.
struct AdminDatabaseCommand: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "database",
        abstract: "Fill the store of a stopped server, with the words of neo4j-admin database.",
        discussion: """
            import full [DATABASE] OPTIONS… takes the options of martlet import. As with neo4j-admin, a bad row ends it unless \
            --skip-bad-relationships or --skip-duplicate-nodes is given.

            load [DATABASE] --from-path=DIRECTORY reads DATABASE.dump there, and load --from-stdin the standard input.

            Both replace a store only with --overwrite-destination. DATABASE is the name of the server's default database.
            """)

    @OptionGroup var options: ServerCommand.ConfigurationOptions

    @Argument(
        parsing: .captureForPassthrough, help: ArgumentHelp("import full, or load, and the rest.", valueName: "words"))
    var words: [String] = []

    /// What neo4j-admin takes without a value, beside options that begin with `--skip-` or `--ignore-`.
    private static let flags: Set<String> = [
        "--overwrite-destination", "--verbose", "--expand-commands", "--from-stdin", "--trim-strings", "--strict",
        "--multiline-fields", "--legacy-style-quoting", "--auto-skip-subsequent-headers", "--normalize-types", "--json",
        "--",
    ]

    func run() async throws {
        if words.isEmpty || words.contains("--help") || words.contains("-h") { throw CleanExit.helpRequest(self) }
        let isLoad = words.first == "load"
        guard isLoad || words.starts(with: ["import", "full"]) else {
            throw ValidationError(
                "database \(words.prefix(2).joined(separator: " ")): there are import full and load. martlet has export, backup, restore and check"
            )
        }
        let settings = try options.load()
        let location = settings.path(Settings.location)
        var rest = try ArgumentFiles.expand(Array(words.dropFirst(isLoad ? 1 : 2)))
        let name = try Self.takeDatabase(from: &rest, default: settings.value(Settings.databaseName))
        rest.removeAll { $0 == "--" || $0 == "--expand-commands" }
        if isLoad { rest = try Self.loading(name, rest, dumps: parentDirectory(location) + "/dumps") }
        var command = try ImportCommand.parse(rest + ["--into", location])
        guard command.admin.overwrites || (try? POSIXFileSystem().list(location))?.isEmpty != false else {
            throw GraphError(
                .storageIO, "the database \(name) exists, in \(location): add --overwrite-destination to replace it")
        }
        if !isLoad { Self.applyDefaultsOfNeo4j(to: &command) }
        try await command.run()
    }

    private static func applyDefaultsOfNeo4j(to command: inout ImportCommand) {
        if !command.admin.skipsRows { command.badTolerance = 0 }
        command.admin.skipBadRelationships = command.admin.skipBadRelationships ?? "false"
        command.admin.skipDuplicateNodes = command.admin.skipDuplicateNodes ?? "false"
    }

    /// Removes the word that is neither an option nor its value. Throws unless it names the default database.
    private static func takeDatabase(from words: inout [String], default own: String) throws(GraphError) -> String {
        func isName(_ place: Int) -> Bool {
            let word = words[place]
            guard !word.hasPrefix("-"), Bool(word.lowercased()) == nil else { return false }
            guard let option = words[..<place].last else { return true }
            let isFlag =
                flags.contains(option) || option.hasPrefix("--skip-") && option != "--skip-rows"
                || option.hasPrefix("--ignore-")
            if option.hasPrefix("--"), !option.contains("="), !isFlag { return false }
            // --nodes and --relationships take several words.
            return word.lowercased() == own.lowercased() || !word.contains { "=,./".contains($0) }
        }
        guard let place = words.indices.first(where: isName) else { return own }
        let name = words.remove(at: place)
        if name.lowercased() == own.lowercased() { return name }
        let remedy =
            name == "system"
            ? "martlet import --neo4j DATA --with-users takes the users from Neo4j's directory data"
            : "set \(Settings.databaseName.name)=\(name); or martlet import --into a directory below server.directories.import, and CREATE DATABASE with that as its seedURI"
        throw GraphError(
            .configuration, "only the default database, \(own), can be filled here, not \(name): \(remedy)")
    }

    /// The arguments of `martlet import` for those of `load`.
    private static func loading(_ name: String, _ words: [String], dumps: String) throws(GraphError) -> [String] {
        var dump = "\(dumps)/\(name).dump"
        var others: [String] = []
        var rest = words[...]
        while let word = rest.popFirst() {
            if word == "--from-stdin" {
                dump = "/dev/stdin"
            } else if word == "--from-path" || word.hasPrefix("--from-path=") {
                let directory = word == "--from-path" ? rest.popFirst() : String(word.trimmingPrefix("--from-path="))
                guard let directory else { throw GraphError(.configuration, "--from-path: expected a directory") }
                dump = "\(directory)/\(name).dump"
            } else {
                others.append(word)
            }
        }
        return others + ["--neo4j", dump]
    }
}
