internal import FileSystem
public import GraphModel
internal import QueryEngine
internal import Storage

/// The effective configuration: defaults, then those of the container image, the file, the environment, and the command
/// line. Every key passes one reader, which obeys it, refuses it, or names it in ``warnings``.
public struct Configuration: Sendable {
    struct Entry: Sendable {
        let text: String
        /// Where it came from, for messages: `martlet.properties line 7`, `environment MARTLET_…`, `command line`.
        let source: String
        /// The key that was written there, where the setting has another one of the same meaning.
        var otherKey: String?
    }

    private static let commandLine = "command line"

    var entries: [String: Entry] = [:]
    /// The last value of each key that is no setting of Martlet, by its name in Neo4j 5.
    private(set) var neo4jEntries: [String: Entry] = [:]
    /// These end the start only if their provider is used. Files from Neo4j may have them for one that is not.
    private(set) var refusedProviderKeys: [String: GraphError] = [:]
    let image: ContainerImage?
    /// Why no server may open the store; tools may.
    var refusalToStart: String?
    /// Whether the store is about to be created with logins as its default.
    var keepsLogins = false
    var readOnlyDatabases: ReadOnlyDatabases = ReadOnlyDatabases()
    /// The budget of the server that hands this configuration to a ``DatabaseFactory``.
    var memory: MemoryBudget?
    /// What that server keeps for its standbys.
    var logHolds: LogHolds?
    /// Whether that server starts again after a promotion or a step-down, as the other members do just now.
    var hasChangedSides: Bool = false
    private(set) var initialPassword: Neo4jEnvironment.InitialPassword?
    private var isReadingTuning = false
    /// While `coord.cfg` is read.
    private var coordinatorFile: CoordinatorFile?
    private var keysWithoutMeaning: Set<String> = []
    /// One line per unknown key, and for what else has no effect.
    public internal(set) var warnings: [String] = []
    /// Directory that relative paths start at: that of the file, or where the file is in the manual's place, the one above.
    public private(set) var baseDirectory: String
    private let fileDirectory: String

    /// Reads the file, if one is named, and the overrides. Throws `.configuration` with file, line, key, value and what
    /// is allowed.
    public init(
        file: String?, environment: [String: String], overrides: [(key: String, value: String)]
    ) throws(GraphError) {
        fileDirectory = file.map(parentDirectory) ?? "."
        baseDirectory = file.flatMap(Self.home) ?? fileDirectory
        image = ContainerImage(environment)
        let neo4j = try Neo4jEnvironment(environment)
        if let file {
            try readFile(file)
        } else if let mounted = image?.configurationFile {
            try readFileOrDirectory(mounted)
            // In Neo4j's image the variable overrides this file.
            if neo4j.variableWithoutLogins != nil { entries[Settings.authEnabled.name] = nil }
        }
        let followsNeo4j = image != nil || file.map(isInNeo4jFormat) == true
        try read(environment, neo4j, overrides)
        for (key, value) in overrides { try set(key, value, Self.commandLine) }

        if let image { applyDefaults(of: image) }
        applyCompatibility()
        try chooseCoordinator()
        try applyRestrictions()
        try checkProviders(variables: environment.filter { !$0.value.isEmpty }.keys)
        try initialPassword?.requireAcceptable(characterCountMinimum: value(Settings.passwordLength))
        keepStoreCopies()
        warnOfKeysWithoutEffect()
        stayWithStore()
        if !isLocationFinal(environment), followsNeo4j || neo4jEntries[Neo4j5Keys.dataDirectory] != nil { findStore() }
        if followsNeo4j { applyDefaultForLogins(variableWithoutLogins: neo4j.variableWithoutLogins) }
    }

    /// Whether the store is looked for nowhere but at the location that was named. In earlier images only Martlet's own
    /// variable and the command line have moved it.
    private func isLocationFinal(_ environment: [String: String]) -> Bool {
        guard let entry = entries[Settings.location.name] else { return false }
        return image == nil || environment[Settings.location.key.environmentName] != nil
            || entry.source.hasPrefix(Self.commandLine)
    }

    private static func contents(of file: String) throws(GraphError) -> [UInt8] {
        do throws(FileError) { return try readStream(file) } catch {
            throw GraphError(.configuration, "cannot read the configuration: \(error)\(ownerHint(for: file))")
        }
    }

    /// Neo4j's chart mounts `neo4j.conf` as a directory, with a file for each key. Kubernetes adds entries that begin with a dot.
    private mutating func readFileOrDirectory(_ path: String) throws(GraphError) {
        guard lastPathComponent(of: path) == "neo4j.conf", let names = try? POSIXFileSystem().list(path) else {
            return try read(try Self.contents(of: path), path)
        }
        for key in names.sorted() where !key.hasPrefix(".") {
            let lines = TextEncoding.lines(of: try Self.contents(of: "\(path)/\(key)"))
            try set(key, String(lines.joined(separator: " ").trimmingSpaces), "\(path)/\(key)")
        }
    }

    private mutating func readFile(_ file: String) throws(GraphError) {
        if lastPathComponent(of: file) == CoordinatorFile.name { coordinatorFile = CoordinatorFile() }
        try readFileOrDirectory(file)
        if let coordinatorFile {
            self.coordinatorFile = nil
            for (key, text) in try coordinatorFile.settings(home: baseDirectory) where entries[key] == nil {
                try set(key, text, file)
            }
        } else if entries[Settings.tuningFile.name] == nil, !file.hasSuffix("neo4j.properties") {
            try readTuningBeside(file)
        }
    }

    /// Whether the file that was just read is one for Neo4j 5: by its name, or since it opens the server in Neo4j's words
    /// and has none of Martlet's own.
    private func isInNeo4jFormat(_ file: String) -> Bool {
        if lastPathComponent(of: file) == "neo4j.conf" { return true }
        let hasOwnKey = entries.contains { key, entry in
            entry.otherKey == nil && !key.hasPrefix("server.") && !key.hasPrefix("dbms.") && !key.hasPrefix("initial.")
        }
        return neo4jEntries[Neo4j5Keys.defaultListenAddress] != nil && !hasOwnKey
    }

    private mutating func read(
        _ environment: [String: String], _ neo4j: Neo4jEnvironment, _ overrides: [(key: String, value: String)]
    ) throws(GraphError) {
        initialPassword = neo4j.initialPassword
        for (key, text, variable) in neo4j.settings { try set(key, text, "environment variable \(variable)") }
        if image != nil, !neo4j.ignoredVariables.isEmpty {
            warnings.append("these variables have no effect: \(neo4j.ignoredVariables.joined(separator: ", "))")
        }
        let names = Settings.all.map(\.environmentName)
        for (setting, name) in zip(Settings.all, names) {
            if let text = environment[name] { try set(setting.name, text, "environment variable \(name)") }
        }
        let providers = overrides.last { $0.key == Settings.providers.name }.flatMap {
            Settings.providers.parse($0.value)
        }
        let families = FamilyVariables(
            providers: providers ?? value(Settings.providers), keys: entries.keys + overrides.map(\.key))
        // Other programs have variables with this beginning too, such as Kubernetes for a service named martlet.
        for (variable, text) in environment.sorted(by: <)
        where variable.hasPrefix("MARTLET_") && !names.contains(variable) {
            if let key = families.key(for: variable) {
                try set(key, text, "environment variable \(variable)")
                continue
            }
            let doubled = "MARTLET_" + variable
            if let key = names.firstIndex(of: doubled).map({ Settings.all[$0].name }) ?? families.key(for: doubled) {
                if environment[doubled] == nil { setUnlessInvalid(key, text, "environment variable \(variable)") }
                continue
            }
            let spellings = names.map { $0.replacing("MARTLET_MARTLET_", with: "MARTLET_") } + names
            guard let meant = spellings.first(where: { Self.distance($0, variable) <= 2 }) else { continue }
            warnings.append("unknown environment variable \(variable) is ignored. Did you mean \(meant)?")
        }
    }

    /// Releases before 0.5.0 ignore a variable without the doubled prefix, and what they started must still start.
    private mutating func setUnlessInvalid(_ key: String, _ text: String, _ source: String) {
        do throws(GraphError) { try set(key, text, source) } catch {
            warnings.append("\(error.message). It is ignored")
        }
    }

    /// Members were started with Neo4j's keys for backups before those had a meaning, and cannot do without the service.
    private mutating func keepStoreCopies() {
        guard value(Settings.mode) == .ha else { return }
        for setting in [Settings.backupEnabled.key, Settings.backupAddress.key] {
            guard let entry = entries[setting.name], let key = entry.otherKey, Parse.boolean(entry.text) != true else {
                continue
            }
            entries[setting.name] = nil
            warnings.append("\(entry.source): \(key) has no effect: a member of a cluster must serve store copies")
        }
    }

    private mutating func warnOfKeysWithoutEffect() {
        if initialPassword != nil, !value(Settings.authEnabled), let entry = entries[Settings.authEnabled.name] {
            warnings.append("\(entry.source): \(Settings.authEnabled.name)=false, so NEO4J_AUTH has no effect")
        }
        if !ThreadPriority.canDiffer, value(Settings.queryNiceness) > 0,
            let entry = entries[Settings.queryNiceness.name]
        {
            warnings.append(
                "\(entry.source): \(Settings.queryNiceness.name) has no effect under ulimit -d or -v: use a container's memory limit"
            )
        }
        if !keysWithoutMeaning.isEmpty {
            let keys = keysWithoutMeaning.sorted().joined(separator: ", ")
            warnings.append("these keys have no meaning here, and nothing is lost without them: \(keys)")
        }
    }

    /// The manual's home directory, for its own files in `conf`; nil for all others.
    private static func home(of file: String) -> String? {
        let directory = parentDirectory(file)
        guard lastPathComponent(of: directory) == "conf",
            ["neo4j-server.properties", CoordinatorFile.name].contains(lastPathComponent(of: file))
        else { return nil }
        return parentDirectory(directory)
    }

    /// Earlier releases began all paths at the file's own directory. Whoever has a store there goes on with it.
    private mutating func stayWithStore() {
        let location = value(Settings.location)
        guard baseDirectory != fileDirectory, !location.hasPrefix("/") else { return }
        let fileSystem = POSIXFileSystem()
        guard fileSystem.exists(fileDirectory + "/" + location), !fileSystem.exists(baseDirectory + "/" + location)
        else {
            return
        }
        warnings.append(
            "paths start at \(fileDirectory), for the store is there; to have them start at \(baseDirectory), move \(fileDirectory)/\(location) to \(baseDirectory)/\(location)"
        )
        baseDirectory = fileDirectory
    }

    /// The manual's second file, where the first one does not name it: read in the manual's place, else only seen.
    private mutating func readTuningBeside(_ file: String) throws(GraphError) {
        let beside = fileDirectory + "/neo4j.properties"
        if baseDirectory != fileDirectory {
            try readTuning("neo4j.properties", file)
        } else if POSIXFileSystem().exists(beside) {
            warnings.append(
                "what \(beside) says is not in force; \(Settings.tuningFile.name)=neo4j.properties in \(file) has it read"
            )
        }
    }

    private mutating func read(_ bytes: [UInt8], _ file: String) throws(GraphError) {
        var lines = Array(TextEncoding.lines(of: bytes).enumerated())[...]
        while let (index, rawLine) = lines.popFirst() {
            let line = rawLine.trimmingSpaces
            if line.isEmpty || line.hasPrefix("#") || line.hasPrefix("!") { continue }
            guard let separator = line.firstIndex(where: { $0 == "=" || $0 == ":" }) else {
                throw GraphError(.configuration, "\(file) line \(index + 1): \"\(line)\" is not key=value")
            }
            let key = String(line[..<separator].trimmingSpaces)
            var value = String(line[line.index(after: separator)...].trimmingSpaces)
            // Neo4j's files have these on several lines. Any other value may end with a backslash.
            while key.hasSuffix(".group_to_role_mapping"), value.hasSuffix("\\"), let next = lines.popFirst() {
                value = String(value.dropLast()) + String(next.element.trimmingSpaces)
            }
            // As Java's own files of this kind were. The file may hold this character itself.
            if value.contains("\u{FFFD}"), String(validating: bytes, as: UTF8.self) == nil {
                throw GraphError(
                    .configuration,
                    "\(file) line \(index + 1): the value of \(key) is not UTF-8; it may be windows-1252 or Latin-1: save the file as UTF-8"
                )
            }
            try set(key, value, "\(file) line \(index + 1)")
        }
    }

    /// Reads the file that a setting names. The manual lets a server start without it.
    private mutating func readTuning(_ name: String, _ source: String) throws(GraphError) {
        let path = name.hasPrefix("/") ? name : fileDirectory + "/" + name
        guard !isReadingTuning else {
            warnings.append("\(source): \(path) is not read: one such file cannot name another")
            return
        }
        let bytes: [UInt8]
        do throws(FileError) { bytes = try readStream(path) } catch {
            warnings.append("\(source): what \(path) says is not in force: \(error)")
            return
        }
        isReadingTuning = true
        defer { isReadingTuning = false }
        try read(bytes, path)
    }

    /// Takes one key of a file, the environment or the command line.
    private mutating func set(_ writtenKey: String, _ writtenText: String, _ source: String) throws(GraphError) {
        if try coordinatorFile?.take(writtenKey, writtenText, source) ?? false { return }
        let key = Neo4j5Keys.currentName(of: writtenKey)
        var text = writtenText
        if let image, key.hasPrefix("server.directories."), !text.isEmpty, !text.hasPrefix("/") {
            text = image.home + "/" + text
        }
        let setting = Settings.key(named: key)
        if setting == nil { neo4jEntries[key] = Entry(text: text, source: source) }

        switch ManualKeys.meaning(key, text) ?? Neo4j5Keys.meaning(key, text) {
        case .settings(let settings):
            for (name, value) in settings {
                // The address of HTTP itself goes before the default, wherever it stands.
                if key == Neo4j5Keys.defaultListenAddress, entries[name]?.otherKey == Neo4j5Keys.httpListenAddress {
                    continue
                }
                try set(name, value, "\(source), \(writtenKey)=\(writtenText)")
                entries[name]?.otherKey = key
            }
        case .ignored(let reason): warnings.append("\(source): \(writtenKey)=\(writtenText) has no effect: \(reason)")
        case .refused(let reason):
            throw GraphError(.configuration, "\(source): \(writtenKey)=\(writtenText) is not valid: \(reason)")
        case nil:
            guard let setting else { return passOver(writtenKey, knownAs: key, source) }
            try set(setting, to: Neo4j5Keys.converted(text, for: setting), source)
        }
    }

    private mutating func set(_ setting: SettingKey, to text: String, _ source: String) throws(GraphError) {
        guard setting.accepts(text) else {
            let shown = setting.isSecret ? "…" : text
            let refusal = GraphError(
                .configuration, "\(source): \(setting.name)=\(shown) is not valid; allowed: \(setting.allowed)")
            guard Self.provider(of: setting.name) != nil else { throw refusal }
            refusedProviderKeys[setting.name] = refusal
            return
        }
        refusedProviderKeys[setting.name] = nil
        entries[setting.name] = Entry(text: text, source: source)
        if setting.name == Settings.tuningFile.name { try readTuning(text, source) }
    }

    /// Notes a key that stands for no setting, unless it is judged later.
    private mutating func passOver(_ key: String, knownAs name: String, _ source: String) {
        if Neo4jRestrictions.covers(name) || name == Neo4j5Keys.dataDirectory { return }
        if ManualKeys.isWithoutMeaning(key) || Neo4j5Keys.isWithoutMeaning(key) {
            keysWithoutMeaning.insert(key)
            return
        }
        let nearest = Settings.all.map { ($0.name, Self.distance($0.name, key)) }.min { $0.1 < $1.1 }
        let hint = nearest.flatMap { $0.1 <= max(3, key.count / 3) ? ". Did you mean \($0.0)?" : nil } ?? ""
        warnings.append("\(source): unknown key \(key) is ignored\(hint)")
    }

    static func distance(_ a: String, _ b: String) -> Int { levenshteinDistance(Array(a), Array(b)) { _ in } }

    /// Where the log of a process in the background goes: in the manual's home directory to `data/log`, else beside the data.
    package var logDirectory: String {
        baseDirectory == fileDirectory
            ? parentDirectory(path(Settings.location)) + "/log" : baseDirectory + "/data/log"
    }

    /// Whether a key stands anywhere, so that its value is not the default.
    func isSet<Value>(_ setting: Setting<Value>) -> Bool { entries[setting.name] != nil }

    /// The value of a key, or its default.
    public func value<Value>(_ setting: Setting<Value>) -> Value {
        entries[setting.name].flatMap { setting.parse($0.text) } ?? setting.defaultValue
    }

    /// The value of a key; nil when it is absent.
    public func value<Value>(_ setting: OptionalSetting<Value>) -> Value? {
        entries[setting.name].flatMap { setting.parse($0.text) }
    }

    /// The value of a key that must be there.
    public func required<Value>(_ setting: OptionalSetting<Value>, because reason: String) throws(GraphError) -> Value {
        guard let value = value(setting) else {
            throw GraphError(.configuration, "\(setting.name) is missing: \(reason); allowed: \(setting.key.allowed)")
        }
        return value
    }

    /// A path setting, made absolute against the configuration file's directory.
    public func path(_ setting: Setting<String>) -> String { absolute(value(setting)) }

    /// The same of a setting that may be absent.
    public func path(_ setting: OptionalSetting<String>) -> String? { value(setting).map(absolute) }

    /// The path of a key that must be there.
    func requiredPath(
        _ setting: OptionalSetting<String>, because reason: String
    ) throws(GraphError) -> String { absolute(try required(setting, because: reason)) }

    /// A path that starts at ``baseDirectory``, unless it is absolute.
    func absolute(_ path: String) -> String { path.hasPrefix("/") ? path : baseDirectory + "/" + path }

    /// All settings, and then those of families that have a value.
    private var keys: [SettingKey] { Settings.all + entries.keys.sorted().compactMap(Settings.keyOfFamily) }

    /// The names that stand in the keys of some families.
    func members(of families: [SettingKey]) -> Set<String> {
        Set(entries.keys.flatMap { key in families.compactMap { $0.member(in: key) } })
    }

    /// Every key with its effective value and where it came from, one a line. Of secrets only the latter.
    public var dump: String {
        keys.map { setting in
            let entry = entries[setting.name]
            let text = setting.isSecret && entry != nil ? "…" : entry?.text ?? setting.defaultText ?? ""
            return "\(setting.name)=\(text)  # \(entry?.source ?? "default")"
        }.joined(separator: "\n")
    }

    /// The same for whoever asks the server; no value where there is none, or where it is a secret.
    var descriptions: [SettingDescription] {
        keys.map { setting in
            let value = setting.isSecret ? nil : entries[setting.name]?.text ?? setting.defaultText
            var description = SettingDescription(
                name: setting.name, meaning: setting.meaning, value: value, defaultValue: setting.defaultText,
                allowed: setting.allowed, isSet: entries[setting.name] != nil)
            description.isDynamic = Settings.changeable.contains { $0.name == setting.name }
            return description
        }
    }

    /// The table of keys for the documentation.
    public static var documentation: String {
        var lines = ["| key | default | allowed | meaning |", "| --- | --- | --- | --- |"]
        for setting in Settings.all + Settings.families {
            lines.append(
                "| `\(setting.name)` | \(setting.defaultText.map { "`\($0)`" } ?? "–") | \(setting.allowed) | \(setting.meaning) |"
            )
        }
        return lines.joined(separator: "\n")
    }
}
