internal import ArgumentParser
internal import Tools

/// The options of `neo4j-admin database import full` that `martlet import` takes beside its own.
struct Neo4jAdminOptions: ParsableArguments {
    private static func help(_ text: String) -> ArgumentHelp { ArgumentHelp(text, valueName: "true|false") }

    @Option(
        name: .customLong("skip-bad-relationships"), defaultAsFlag: "true", parsing: .next,
        help: help("true: relationships without their nodes do not count toward the tenth. false: one ends the import.")
    )
    var skipBadRelationships: String?

    @Option(
        name: .customLong("skip-duplicate-nodes"), defaultAsFlag: "true", parsing: .next,
        help: ArgumentHelp(
            "A node with a repeated id is skipped, and reported as a bad row. With false it ends the import.",
            valueName: "true"))
    var skipDuplicateNodes: String?

    @Option(
        name: .customLong("skip-bad-entries-logging"), defaultAsFlag: "true", parsing: .next,
        help: help("Only count bad rows."))
    var skipBadEntriesLogging: String?

    @Option(
        name: .customLong("trim-strings"), defaultAsFlag: "true", parsing: .next,
        help: help("Remove the blanks around fields without quotes."))
    var trimStrings: String?

    @Option(
        name: .customLong("ignore-empty-strings"), defaultAsFlag: "true", parsing: .next,
        help: help("Make no property of \"\"."))
    var ignoreEmptyStrings: String?

    @Option(
        name: .customLong("ignore-extra-columns"), defaultAsFlag: "true", parsing: .next,
        help: help("Leave out fields behind the header's last column."))
    var ignoreExtraColumns: String?

    @Option(
        name: .customLong("legacy-style-quoting"), defaultAsFlag: "true", parsing: .next,
        help: help("Within quotes, \\\" is a quote and \\\\ a backslash."))
    var legacyStyleQuoting: String?

    @Option(
        name: .customLong("overwrite-destination"), defaultAsFlag: "true", parsing: .next,
        help: help("With --into: replace the store that is there, once the new one is whole. Its users stay."))
    var overwriteDestination: String?

    @Option(name: .customLong("input-encoding"), help: ArgumentHelp("As --encoding.", valueName: "encoding"))
    var inputEncoding: String?

    @Option(name: .customLong("report-file"), help: ArgumentHelp("As --bad-rows.", valueName: "FILE"))
    var reportFile: String?

    // Martlet always does what these ask for with the value true, or csv.

    @Option(name: .customLong("multiline-fields"), defaultAsFlag: "true", parsing: .next, help: .hidden)
    var multilineFields: String?
    @Option(name: .customLong("auto-skip-subsequent-headers"), defaultAsFlag: "true", parsing: .next, help: .hidden)
    var autoSkipSubsequentHeaders: String?
    @Option(name: .customLong("normalize-types"), defaultAsFlag: "true", parsing: .next, help: .hidden)
    var normalizeTypes: String?
    @Option(name: .customLong("input-type"), help: .hidden)
    var inputType: String?

    // These have no effect.

    @Option(name: .customLong("strict"), defaultAsFlag: "true", parsing: .next, help: .hidden)
    var strict: String?
    @Flag(help: .hidden)
    var verbose: Bool = false
    @Option(help: .hidden)
    var threads: String?
    @Option(help: .hidden)
    var format: String?
    @Option(name: .customLong("max-off-heap-memory"), help: .hidden)
    var maxOffHeapMemory: String?
    @Option(name: .customLong("high-parallel-io"), help: .hidden)
    var highParallelIO: String?
    @Option(name: .customLong("read-buffer-size"), help: .hidden)
    var readBufferSize: String?

    /// nil if the option is not given.
    private static func truth(_ text: String?) -> Bool? { text.flatMap { Bool($0.lowercased()) } }

    func validate() throws {
        let switches: KeyValuePairs<String, String?> = [
            "skip-bad-relationships": skipBadRelationships, "skip-duplicate-nodes": skipDuplicateNodes,
            "skip-bad-entries-logging": skipBadEntriesLogging, "trim-strings": trimStrings,
            "ignore-empty-strings": ignoreEmptyStrings, "ignore-extra-columns": ignoreExtraColumns,
            "legacy-style-quoting": legacyStyleQuoting, "multiline-fields": multilineFields,
            "auto-skip-subsequent-headers": autoSkipSubsequentHeaders, "normalize-types": normalizeTypes,
            "overwrite-destination": overwriteDestination, "strict": strict,
        ]
        for case (let name, let text?) in switches where Self.truth(text) == nil {
            throw ValidationError("--\(name)=\(text): expected true or false")
        }
        if let inputType, inputType.lowercased() != "csv" {
            throw ValidationError("--input-type=\(inputType): expected csv; convert the files to that")
        }
    }

    /// Whether an option asks for what only the import into a new store can do.
    var needsNewStore: Bool {
        skipBadRelationships != nil || Self.truth(skipDuplicateNodes) == false
            || Self.truth(skipBadEntriesLogging) == true
    }

    var overwrites: Bool { Self.truth(overwriteDestination) == true }

    /// Whether an option lets bad rows pass.
    var skipsRows: Bool { Self.truth(skipBadRelationships) == true || Self.truth(skipDuplicateNodes) == true }

    /// A line for each option that is not obeyed.
    var notes: [String] {
        let reasons: [(name: String, isIgnored: Bool, reason: String)] = [
            (
                "multiline-fields=false", Self.truth(multilineFields) == false,
                "a field in quotes may have several lines"
            ),
            (
                "auto-skip-subsequent-headers=false", Self.truth(autoSkipSubsequentHeaders) == false,
                "a repeated header is no row"
            ),
            ("normalize-types=false", Self.truth(normalizeTypes) == false, "numbers have 64 bits"),
            ("strict", strict != nil, "the ends of all relationships are checked"),
            ("verbose", verbose, "all messages are shown"),
            ("threads", threads != nil, "each stage has its own"),
            ("format", format != nil, "there is one"),
            ("max-off-heap-memory", maxOffHeapMemory != nil, "--max-memory sets the limit"),
            ("high-parallel-io", highParallelIO != nil, "files are written in order"),
            ("read-buffer-size", readBufferSize != nil, "a row may have up to 256 MiB"),
        ]
        return reasons.filter(\.isIgnored).map { "--\($0.name) has no effect: \($0.reason)" }
    }

    func apply(to files: inout SourceFiles) {
        files.encoding = files.encoding ?? inputEncoding
        files.trimsBlanks = Self.truth(trimStrings) ?? false
        files.dropsEmptyStrings = Self.truth(ignoreEmptyStrings) ?? false
        files.dropsExtraFields = Self.truth(ignoreExtraColumns) ?? false
        files.hasBackslashEscapes = Self.truth(legacyStyleQuoting) ?? false
    }

    func apply(to options: inout ImportTool.Options) {
        options.skipsMissingEnds = Self.truth(skipBadRelationships)
        options.skipsRepeatedIDs = Self.truth(skipDuplicateNodes) ?? true
        options.reportsBadRows = Self.truth(skipBadEntriesLogging) != true
    }
}
