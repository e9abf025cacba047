internal import FileSystem
public import GraphModel
internal import QueryEngine
internal import Storage

/// The effective configuration: defaults, then the file, then the environment, then the command line.
public struct Configuration: Sendable {
    struct Entry: Sendable {
        let text: String
        /// Where it came from, for messages: `martlet.properties line 7`, `environment MARTLET_…`, `command line`.
        let source: String
        /// The key that was written there, where the setting has another one of the same meaning.
        var otherKey: String?
    }

    var entries: [String: Entry] = [:]
    private(set) var initialPassword: Neo4jEnvironment.InitialPassword?
    private var isReadingTuning = false
    /// While `coord.cfg` is read.
    private var coordinatorFile: CoordinatorFile?
    private var keysWithoutMeaning: Set<String> = []
    /// One line per unknown key, and for what else has no effect.
    public private(set) var warnings: [String] = []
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
        if let file {
            let bytes: [UInt8]
            do throws(FileError) { bytes = try readStream(file) } catch {
                throw GraphError(.configuration, "cannot read the configuration: \(error)")
            }
            if lastPathComponent(of: file) == CoordinatorFile.name { coordinatorFile = CoordinatorFile() }
            try read(bytes, file)
            if let coordinatorFile {
                self.coordinatorFile = nil
                for (key, text) in try coordinatorFile.settings(home: baseDirectory) where entries[key] == nil {
                    try set(key, text, file)
                }
            } else if entries[Settings.tuningFile.name] == nil, !file.hasSuffix("neo4j.properties") {
                try readTuningBeside(file)
            }
        }
        let neo4j = try Neo4jEnvironment(environment)
        initialPassword = neo4j.initialPassword
        for (key, text, variable) in neo4j.settings { try set(key, text, "environment variable \(variable)") }
        for setting in Settings.all {
            if let text = environment[setting.environmentName] {
                try set(setting.name, text, "environment variable \(setting.environmentName)")
            }
        }
        for (key, value) in overrides { try set(key, value, "command line") }
        // Members were started with this key before it had a meaning, and cannot do without what it switches off.
        if value(Settings.mode) == .ha, value(Settings.backupEnabled) == false,
            let entry = entries[Settings.backupEnabled.name], let key = entry.otherKey
        {
            entries[Settings.backupEnabled.name] = nil
            warnings.append("\(entry.source): \(key) has no effect: a member of a cluster must serve store copies")
        }
        if initialPassword != nil, !value(Settings.authEnabled), let entry = entries[Settings.authEnabled.name] {
            warnings.append("\(entry.source): \(Settings.authEnabled.name)=false, so NEO4J_AUTH has no effect")
        }
        if !keysWithoutMeaning.isEmpty {
            let keys = keysWithoutMeaning.sorted().joined(separator: ", ")
            warnings.append("these keys have no meaning here, and nothing is lost without them: \(keys)")
        }
        stayWithStore()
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
        for (index, rawLine) in TextEncoding.lines(of: bytes).enumerated() {
            let line = rawLine.trimmingSpaces
            if line.isEmpty || line.hasPrefix("#") || line.hasPrefix("!") { continue }
            guard let separator = line.firstIndex(where: { $0 == "=" || $0 == ":" }) else {
                throw GraphError(.configuration, "\(file) line \(index + 1): \"\(line)\" is not key=value")
            }
            let key = String(line[..<separator].trimmingSpaces)
            let value = String(line[line.index(after: separator)...].trimmingSpaces)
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

    private mutating func set(_ key: String, _ text: String, _ source: String) throws(GraphError) {
        if try coordinatorFile?.take(key, text, source) ?? false { return }
        if let settings = ManualKeys.sameMeaning(key, text) ?? Neo4j5Keys.sameMeaning(key, text) {
            for (name, value) in settings {
                try set(name, value, "\(source), \(key)=\(text)")
                entries[name]?.otherKey = key
            }
            return
        }
        if let path = ManualKeys.fixedPaths[key], !text.hasSuffix(path), !text.hasSuffix(path + "/") {
            return warnings.append("\(source): \(key)=\(text) has no effect: the path is always \(path)/")
        }
        if ManualKeys.isWithoutMeaning(key) || Neo4j5Keys.isWithoutMeaning(key) {
            keysWithoutMeaning.insert(key)
            return
        }
        guard let setting = Settings.all.first(where: { $0.name == key }) else {
            let nearest = Settings.all.map { ($0.name, Self.distance($0.name, key)) }.min { $0.1 < $1.1 }
            let hint = nearest.flatMap { $0.1 <= max(3, key.count / 3) ? ". Did you mean \($0.0)?" : nil } ?? ""
            warnings.append("\(source): unknown key \(key) is ignored\(hint)")
            return
        }
        guard setting.accepts(text) else {
            let shown = setting.isSecret ? "…" : text
            throw GraphError(.configuration, "\(source): \(key)=\(shown) is not valid; allowed: \(setting.allowed)")
        }
        entries[key] = Entry(text: text, source: source)
        if key == Settings.tuningFile.name { try readTuning(text, source) }
    }

    /// Levenshtein distance.
    static func distance(_ a: String, _ b: String) -> Int {
        let x = Array(a)
        let y = Array(b)
        var row = Array(0...y.count)
        for i in 0..<x.count {
            var previous = row[0]
            row[0] = i + 1
            for j in 0..<y.count {
                let substituted = previous + (x[i] == y[j] ? 0 : 1)
                previous = row[j + 1]
                row[j + 1] = min(substituted, row[j] + 1, row[j + 1] + 1)
            }
        }
        return row[y.count]
    }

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

    private func absolute(_ path: String) -> String { path.hasPrefix("/") ? path : baseDirectory + "/" + path }

    /// Every key with its effective value and where it came from, one a line. Of secrets only the latter.
    public var dump: String {
        Settings.all.map { setting in
            let entry = entries[setting.name]
            let text = setting.isSecret && entry != nil ? "…" : entry?.text ?? setting.defaultText ?? ""
            return "\(setting.name)=\(text)  # \(entry?.source ?? "default")"
        }.joined(separator: "\n")
    }

    /// The same for whoever asks the server; no value where there is none, or where it is a secret.
    var descriptions: [SettingDescription] {
        Settings.all.map { setting in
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
        for setting in Settings.all {
            lines.append(
                "| `\(setting.name)` | \(setting.defaultText.map { "`\($0)`" } ?? "–") | \(setting.allowed) | \(setting.meaning) |"
            )
        }
        return lines.joined(separator: "\n")
    }
}
