internal import ArgumentParser
internal import FileSystem
internal import GraphModel
internal import ServerRuntime
internal import Tools

/// `martlet import`: CSV files into a new store, or into a running graph.
struct ImportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import",
        abstract: "Load CSV, JSON Lines or a Neo4j database into a new store, or update a running graph from files.",
        discussion: """
            The first row of a file names its columns: name:type for a property, :ID, :LABEL for nodes, :START_ID, \
            :END_ID, :TYPE for relationships. Several files with the same columns go separated by commas; only the \
            first has a header, and may be nothing else. Files may be gzip or ZIP. Rows that cannot be taken are reported with \
            file and line. Memory stays below a limit; what does not fit goes to temporary files in the directory.

            Files are read as spreadsheets and editors save them: UTF-8 or UTF-16, any line ends, and the separator that \
            the header has. What a file leaves open (01/02/2024, 1,234, an old encoding) ends the import with the option \
            that says it.

            With --upsert the files go into a running server or cluster: what is missing is added, what differs is \
            updated, nothing is deleted. Nodes are told apart by their first label and the property that the :ID column \
            names (id:ID), relationships by type and both nodes; :START_ID(Person.id) names label and property where \
            no file of nodes on the command line has that id space. Running it again continues.

            --json-lines reads what martlet export --format jsonl writes; nodes are told apart by a uniqueness \
            constraint that the file has, or by --key. --documents reads exports of document stores, an object with \
            _id and _source in each line; --relationship makes relationships of fields that have ids of other documents.

            The options of neo4j-admin database import full are taken, and a note names those without effect. @FILE \
            stands for the arguments in that file.

            With --compare files and graph are counted by label and type: exit code 0 when equal, 1 when not.

            --neo4j reads a store of Neo4j 1.5 to 2026.08, or a dump; --from-bolt asks a running Neo4j 4.4 or \
            later. Exit code 3 when the store is made but something was left out; the summary says what.

            With --to, Neo4j goes into a running server or cluster instead. --follow copies its files, and then applies \
            each transaction of its log, until --finish. Meanwhile the database serves reads. Running it again continues.
            """)

    @Option(help: "Directory of the new store; empty or missing.")
    var into: String?

    @Option(
        help: ArgumentHelp(
            "Update the graph of this server, or of a cluster by some of its members; also as http:// or https:// URL.",
            valueName: "host:port[,…]"))
    var upsert: String?

    @Option(help: ArgumentHelp("Compare the graph of this server with the files.", valueName: "host:port[,…]"))
    var compare: String?

    @OptionGroup var trust: TrustOptions

    @Option(
        help: ArgumentHelp(
            "With --upsert: the property that keeps ids that have no name of their own, and labels with the property that is their key.",
            valueName: "NAME|Label.property[,…]"))
    var key: String?

    @Flag(name: .customLong("integer-ids"), help: "Ids are integers in the graph, not strings.")
    var integerIDs = false

    @Option(name: .customLong("id-type"), help: "string, or integer for --integer-ids.")
    var idType = "string"

    private var idsAreIntegers: Bool { integerIDs || idType.lowercased() == "integer" }

    @Option(name: .customLong("batch"), help: "With --upsert: rows in one transaction.")
    var batch = 20_000

    @Option(
        name: .customLong("retry-for"), help: "With --upsert or --to: seconds to go on trying when no member can write."
    )
    var retrySeconds = 120

    @Option(parsing: .upToNextOption, help: ArgumentHelp("Files of nodes.", valueName: "[Label=]FILE[,FILE…]"))
    var nodes: [String] = []

    @Option(parsing: .upToNextOption, help: ArgumentHelp("Files of relationships.", valueName: "[TYPE=]FILE[,FILE…]"))
    var relationships: [String] = []

    @Option(
        name: .customLong("json-lines"), parsing: .upToNextOption,
        help: ArgumentHelp(
            "Files of nodes and relationships, one in each line; - is standard input.", valueName: "FILE[,FILE…]"))
    var jsonLines: [String] = []

    @Option(
        parsing: .upToNextOption,
        help: ArgumentHelp("With --upsert: exports of documents, one in each line.", valueName: "[Label=]FILE[,FILE…]"))
    var documents: [String] = []

    @Option(
        name: .customLong("relationship"), parsing: .upToNextOption,
        help: ArgumentHelp(
            "With --documents: a field that has ids of other nodes.", valueName: "field:TYPE:Label[.property]"))
    var references: [String] = []

    @Option(
        help:
            "Separator of fields: one character, TAB, or U+ and its hexadecimal number. (default: the one that the header has, mostly ,)"
    )
    var delimiter: String?

    @Option(name: .customLong("array-delimiter"), help: "Separator of the elements of arrays and of labels.")
    var arrayDelimiter = ";"

    @Option(help: "Character around fields that hold separators or line ends; NONE for none.")
    var quote = "\""

    @Option(
        help: "Encoding of files that are not UTF-8 and have no byte order mark, as windows-1252, latin-1 or utf-16.")
    var encoding: String?

    @Option(
        name: .customLong("skip-rows"),
        help: ArgumentHelp(
            "Lines above the header that are no part of the table; 0 says that the first line is the header.",
            valueName: "COUNT"))
    var skippedRows: Int?

    @Option(
        name: .customLong("null-values"),
        help: ArgumentHelp(
            "Strings that mean null in columns of any type. (default: NULL, n/a and the like, where no text is expected)",
            valueName: "TEXT[,TEXT…]"))
    var nullValues: String?

    @Option(
        name: .customLong("date-format"),
        help: ArgumentHelp(
            "Form of dates that are not 2024-02-29, as DD/MM/YYYY or \"D MMM YYYY\"; serial for a spreadsheet's numbers.",
            valueName: "FORM"))
    var dateFormat: String?

    @Option(
        name: .customLong("number-format"),
        help: ArgumentHelp("How the files would have the number 1234.5, as 1.234,5.", valueName: "EXAMPLE"))
    var numberFormat: String?

    @Option(
        name: .customLong("max-memory"),
        help:
            "Memory that the import may take, as 512M or 4G; at least 128M. It takes at most 3/4 of the system's limit."
    )
    var maxMemory = "1G"

    @Option(name: .customLong("bad-rows"), help: ArgumentHelp("Report bad rows here as CSV.", valueName: "FILE"))
    var badRows: String?

    @Option(
        name: .customLong("bad-tolerance"),
        help:
            "More bad rows than this end the import. Repeated ids do not count toward the tenth. (default: 1000, and no more than a tenth of ten rows or more)"
    )
    var badTolerance: Int?

    @OptionGroup(title: "As for neo4j-admin")
    var admin: Neo4jAdminOptions

    @OptionGroup(title: "From Neo4j")
    var neo4j: Neo4jOptions

    @Flag(help: "Print the statistics as JSON.")
    var json = false

    func validate() throws {
        if let badTolerance, badTolerance < 0 {
            throw ValidationError("--bad-tolerance \(badTolerance): expected 0 or more")
        }
        if admin.needsNewStore, into == nil {
            throw ValidationError(
                "--skip-bad-relationships, --skip-duplicate-nodes=false and --skip-bad-entries-logging go with --into")
        }
        if admin.overwrites, into == nil { throw ValidationError("--overwrite-destination goes with --into") }
        if let skippedRows, !(0...1_000_000).contains(skippedRows) {
            throw ValidationError("--skip-rows \(skippedRows): expected 0 to 1000000")
        }
        if [into, upsert, compare, neo4j.target].count(where: { $0 != nil }) != 1 {
            throw ValidationError("expected one of --into, --upsert and --compare, or --to")
        }
        if neo4j.isGiven, into ?? neo4j.target == nil || !(nodes + relationships + jsonLines + documents).isEmpty {
            throw ValidationError("--neo4j and --from-bolt go with --into or --to, and with no other files")
        }
        if neo4j.database != nil, into != nil, !neo4j.isGiven {
            throw ValidationError("--database goes with --neo4j, --from-bolt, --upsert or --compare")
        }
        if trust.caPath != nil, into != nil, neo4j.address == nil {
            throw ValidationError("--tls-ca goes with --from-bolt, --upsert or --compare")
        }
        if !(1...1_000_000).contains(batch) { throw ValidationError("--batch \(batch): expected 1 to 1000000") }
        if !["string", "integer"].contains(idType.lowercased()) {
            throw ValidationError("--id-type \(idType): expected string or integer")
        }
        if retrySeconds < 0 { throw ValidationError("--retry-for \(retrySeconds): expected 0 or more") }
    }

    func run() async throws {
        for note in admin.notes { StandardStream.error.writeLine("martlet: note: \(note)") }
        if let upsert {
            return try await UpsertTool.run(upsertOptions(upsert), progress: ProgressDisplay()) {
                StandardStream.output.writeLine($0)
            }
        }
        if let compare {
            let status = try await CompareTool.run(upsertOptions(compare), progress: ProgressDisplay()) {
                StandardStream.output.writeLine($0)
            }
            if status != .success { throw status }
            return
        }
        if let target = neo4j.target {
            let patience = Milliseconds(UInt64(retrySeconds) * 1000)
            return try neo4j.run(to: target, patience: patience, caPath: trust.caPath, asJSON: json)
        }
        if let into { try makeStore(at: into) }
    }

    private func makeStore(at location: String) throws {
        let replacement = admin.overwrites ? try StoreReplacement(of: location) : nil
        try Configuration.noteNewStore(at: location, environment: processEnvironment())
        let directory = replacement?.directory ?? location
        var isComplete = true
        if neo4j.isGiven {
            isComplete = try neo4j.run(into: directory, memory: maxMemory, caPath: trust.caPath, asJSON: json)
        } else {
            try importFiles(into: directory)
        }
        for note in try replacement?.putInPlace() ?? [] { StandardStream.error.writeLine("martlet: note: \(note)") }
        if !isComplete { throw ExitStatus.inconsistent }
        if replacement == nil { noteRefusalOfDatabases() }
    }

    private func importFiles(into directory: String) throws {
        var options = ImportTool.Options()
        options.directory = directory
        options.files = files
        options.idsAreIntegers = idsAreIntegers
        options.memory = maxMemory
        options.badRowsPath = badRows ?? admin.reportFile
        if let badTolerance { (options.badRowCountMaximum, options.badRowShareMaximum) = (badTolerance, 1) }
        options.asJSON = json
        admin.apply(to: &options)
        try ImportTool.run(options, progress: ProgressDisplay()) { StandardStream.output.writeLine($0) }
    }

    private func noteRefusalOfDatabases() {
        StandardStream.error.writeLine(
            "martlet: note: a server with this store as its default database refuses CREATE DATABASE, unless martlet.databases.allow_commands=true"
        )
    }

    private var files: SourceFiles {
        var files = SourceFiles()
        files.nodes = nodes
        files.relationships = relationships
        files.jsonLines = jsonLines
        files.documents = documents
        files.references = references
        files.delimiter = delimiter
        files.arrayDelimiter = arrayDelimiter
        files.quote = quote
        files.encoding = encoding
        files.skippedRowCount = skippedRows
        files.nullValues = nullValues
        files.dateFormat = dateFormat
        files.numberFormat = numberFormat
        admin.apply(to: &files)
        return files
    }

    private func upsertOptions(_ addresses: String) throws(GraphError) -> UpsertTool.Options {
        var options = UpsertTool.Options()
        options.database = try DatabasePath(neo4j.database)
        options.addresses = addresses.split(separator: ",").map(String.init)
        options.files = files
        options.caPath = trust.caPath
        options.key = key
        options.idsAreIntegers = idsAreIntegers
        options.batchRowCount = batch
        options.patience = Milliseconds(UInt64(retrySeconds) * 1000)
        options.badRowsPath = badRows ?? admin.reportFile
        if let badTolerance { (options.badRowCountMaximum, options.badRowShareMaximum) = (badTolerance, 1) }
        options.asJSON = json
        return options
    }
}
