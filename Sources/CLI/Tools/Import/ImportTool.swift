internal import FileSystem
package import GraphModel
internal import JSON
internal import Storage

/// `martlet import`: loads CSV files, or JSON Lines, into a new store.
package enum ImportTool {
    package struct Options: Sendable {
        package var directory = ""
        package var files = SourceFiles()
        /// Bytes with an optional suffix `K`, `M`, `G`, in powers of 1024.
        package var memory = "1G"
        /// Where to report bad rows instead of on the display.
        package var badRowsPath: String?
        package var badRowCountMaximum = 1000
        /// A larger part than this of ten or more rows of an input being bad ends the import, too. 0 to 1.
        package var badRowShareMaximum = 0.1
        /// With false, bad rows are only counted.
        package var reportsBadRows: Bool = true
        /// See `BulkImporter.Options`.
        package var skipsMissingEnds: Bool?
        package var skipsRepeatedIDs: Bool = true
        package var idsAreIntegers = false
        package var asJSON = false
        package init() {}
    }

    static let leastMemoryByteCount = 128 << 20

    /// Runs the import, reports bad rows as they come, and prints the statistics.
    package static func run(
        _ options: Options, progress: ProgressDisplay, print: (String) -> Void
    ) throws(GraphError) {
        if !options.files.documents.isEmpty {
            throw GraphError(.configuration, "--documents: only --upsert and --compare read them")
        }
        var options = options
        let converted = try ConvertedLines(
            options.files.jsonLines, encoding: try options.files.textEncoding(), beside: options.directory, progress)
        defer { converted?.remove() }
        if let converted { try converted.add(to: &options.files) }
        let nodes = try options.files.nodes.map { text throws(GraphError) in try input(text, "--nodes") }
        let relationships = try options.files.relationships.map { text throws(GraphError) in
            try Self.relationships(text)
        }
        if nodes.isEmpty {
            throw GraphError(.configuration, "--nodes and --json-lines are missing: name at least one file of nodes")
        }
        let importOptions = try importerOptions(options)
        let badRows = try options.badRowsPath.map { path throws(GraphError) in try BadRowReport(path) }
        func importGraph(into directory: String) throws(GraphError) -> BulkImporter.Statistics {
            let importer = BulkImporter(
                into: directory, options: importOptions,
                onProgress: { progress.update(stage: $0.stage, part: $0.part, rowCount: $0.rowCount) },
                onBadRow: { row in
                    guard options.reportsBadRows else { return }
                    if let badRows { badRows.add(row) } else { progress.note("bad row: \(row)") }
                })
            return try importer.run(nodes: nodes, relationships: relationships)
        }
        let statistics: BulkImporter.Statistics
        var schema: [String] = []
        do throws(GraphError) {
            if let rules = converted?.rules, !rules.isEmpty {
                statistics = try StagingDirectory.build(options.directory) { work throws(GraphError) in
                    let statistics = try importGraph(into: work + "/store")
                    progress.update(stage: "indexes and constraints", part: 0, rowCount: nil)
                    schema = try ImportedSchema.add(rules, to: work + "/store")
                    return statistics
                }
            } else {
                statistics = try importGraph(into: options.directory)
            }
        } catch {
            progress.finish()
            // The first failure is the one to tell.
            if let failure = badRows?.close() { progress.note("bad rows could not be reported: \(failure)") }
            throw error
        }
        progress.finish()
        let failure = badRows?.close()
        print(options.asJSON ? json(statistics, schema) : text(statistics, schema))
        if let failure { throw GraphError(failure) }
    }

    private static func importerOptions(_ options: Options) throws(GraphError) -> BulkImporter.Options {
        var result = try options.files.options()
        result.memoryByteCountMaximum = try memory(options.memory)
        if result.memoryByteCountMaximum >= 1 << 30 { reuseLargeBlocks() }
        result.format.idsAreIntegers = options.idsAreIntegers
        result.badRowCountMaximum = options.badRowCountMaximum
        result.badRowShareMaximum = options.badRowShareMaximum
        result.skipsMissingEnds = options.skipsMissingEnds
        result.skipsRepeatedIDs = options.skipsRepeatedIDs
        result.takesEmptyIDs = true
        return result
    }

    /// The characters between fields, between elements of arrays, and around fields.
    ///
    /// - Parameter delimiter: nil: a comma, unless a header has another one.
    static func characters(
        _ delimiter: String?, _ arrayDelimiter: String, _ quote: String
    ) throws(GraphError) -> (separator: Unicode.Scalar, arraySeparator: Unicode.Scalar, quote: UInt8?) {
        let separator = try character(delimiter ?? ",", "--delimiter")
        let arraySeparator = try character(arrayDelimiter, "--array-delimiter")
        let mark = quote.uppercased() == "NONE" ? nil : try character(quote, "--quote")
        let all = [separator, arraySeparator] + (mark.map { [$0] } ?? [])
        guard Set(all).count == all.count else {
            throw GraphError(
                .configuration,
                "--delimiter \(delimiter ?? ","), --array-delimiter \(arrayDelimiter), --quote \(quote): expected three different characters"
            )
        }
        guard mark?.isASCII != false else { throw GraphError(.configuration, "--quote \(quote): expected ASCII") }
        return (separator, arraySeparator, mark.map(UInt8.init(ascii:)))
    }

    static func relationships(_ text: String) throws(GraphError) -> BulkImporter.Input {
        let input = try input(text, "--relationships")
        guard input.names.count <= 1 else {
            throw GraphError(
                .configuration, "--relationships \(text): a relationship has one type, not \(input.names.count)")
        }
        return input
    }

    static func memory(_ text: String) throws(GraphError) -> Int {
        var digits = text[...]
        var shift = 0
        if let suffix = digits.last?.uppercased(), let index = ["K", "M", "G"].firstIndex(of: suffix) {
            shift = 10 * (index + 1)
            digits.removeLast()
        }
        guard let number = Int(digits), number > 0, number < Int.max >> shift, number << shift >= leastMemoryByteCount
        else {
            throw GraphError(
                .configuration, "--max-memory \(text): expected bytes, as 512M or 4G, and no less than 128M")
        }
        // The rest is for the program itself, and for the pages of the files that it reads and writes.
        let allowed = MemoryLimits.current / 4 * 3
        return max(leastMemoryByteCount, min(number << shift, allowed))
    }

    /// The names before a `=` are labels or a type; a path with a `=` of its own begins with `./` or `/`.
    static func input(_ text: String, _ option: String) throws(GraphError) -> BulkImporter.Input {
        guard let equals = text.firstIndex(of: "="), !text[..<equals].contains("/") else {
            let paths = text.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
            guard !paths.contains("") else {
                throw GraphError(
                    .configuration,
                    "\(option) \(text): expected FILE, or NAME=FILE, or several files separated by commas")
            }
            return BulkImporter.Input(paths: paths.flatMap(expandFilePattern))
        }
        let names = text[..<equals].split(separator: ":", omittingEmptySubsequences: false).map(String.init)
        let paths = text[text.index(after: equals)...].split(separator: ",", omittingEmptySubsequences: false).map(
            String.init)
        guard !paths.contains(""), !names.contains("") else {
            throw GraphError(
                .configuration, "\(option) \(text): expected FILE, or NAME=FILE, or several files separated by commas")
        }
        return BulkImporter.Input(paths: paths.flatMap(expandFilePattern), names: names)
    }

    private static func character(_ text: String, _ option: String) throws(GraphError) -> Unicode.Scalar {
        if ["TAB", "tab", "\\t", "\t"].contains(text) { return "\t" }
        let number: UInt32? =
            if text.unicodeScalars.count == 1 {
                text.unicodeScalars.first?.value
            } else if text.hasPrefix("U+") {
                UInt32(text.dropFirst(2), radix: 16)
            } else {
                // neo4j-admin's form, in decimal.
                text.hasPrefix("\\") ? UInt32(text.dropFirst()) : nil
            }
        guard let character = number.flatMap(Unicode.Scalar.init), character != "\n", character != "\r" else {
            throw GraphError(.configuration, "\(option) \(text): expected one character, TAB, or its number as U+1F")
        }
        return character
    }

    /// What the new store holds, for people.
    static func countLines(_ statistics: BulkImporter.Statistics) -> [String] {
        var lines = [
            "store           \(statistics.storeID)",
            "nodes           \(ProgressDisplay.grouped(statistics.nodeCount))",
        ]
        for (name, count) in statistics.labels { lines.append("  \(name)  \(ProgressDisplay.grouped(count))") }
        lines.append("relationships   \(ProgressDisplay.grouped(statistics.relationshipCount))")
        for (name, count) in statistics.types { lines.append("  \(name)  \(ProgressDisplay.grouped(count))") }
        return lines + [
            "properties      \(ProgressDisplay.grouped(statistics.propertyCount)), \(statistics.propertyKeyCount) keys"
        ]
    }

    /// - Parameter schema: the names of the indexes and constraints.
    private static func text(_ statistics: BulkImporter.Statistics, _ schema: [String]) -> String {
        func size(_ byteCount: UInt64) -> String { "\(ProgressDisplay.grouped(Int(clamping: byteCount))) bytes" }
        var lines = countLines(statistics)
        if !schema.isEmpty { lines.append("schema          \(schema.joined(separator: ", "))") }
        lines += [
            "bad rows        \(ProgressDisplay.grouped(statistics.badRowCount))",
            "store size      \(size(statistics.storeByteCount))",
            "peak memory     \(size(statistics.peakMemoryByteCount))",
            "temporary files \(size(statistics.spilledByteCount))",
            "time            \(ProgressDisplay.oneDecimal(statistics.seconds)) s, \(ProgressDisplay.grouped(Int(statistics.rowsPerSecond))) rows/s",
        ]
        lines += notes(statistics).map { "note            \($0)" }
        return lines.joined(separator: "\n")
    }

    /// What people should know of how the files were read.
    private static func notes(_ statistics: BulkImporter.Statistics) -> [String] {
        statistics.notes + (nullNote(statistics.nullFieldCount).map { [$0] } ?? [])
    }

    /// Tells of fields that say that there is no value; nil when there are none.
    static func nullNote(_ count: Int) -> String? {
        count == 0
            ? nil
            : "\(ProgressDisplay.grouped(count)) \(count == 1 ? "field stands" : "fields stand") for no value, as NULL or n/a do (--null-values)"
    }

    /// The same as ``countLines(_:)``, as fields of an object.
    static func writeCounts(_ statistics: BulkImporter.Statistics, into json: inout JSONWriter) {
        func counts(_ key: String, _ list: [(name: String, count: Int)]) {
            json.key(key)
            json.beginObject()
            for (name, count) in list {
                json.field(name, count)
            }
            json.endObject()
        }
        json.field("store_id", statistics.storeID.description)
        for (key, count) in [
            ("nodes", statistics.nodeCount), ("relationships", statistics.relationshipCount),
            ("properties", statistics.propertyCount), ("property_keys", statistics.propertyKeyCount),
        ] {
            json.field(key, count)
        }
        counts("labels", statistics.labels.map { ($0.name, $0.nodeCount) })
        counts("types", statistics.types.map { ($0.name, $0.relationshipCount) })
    }

    private static func json(_ statistics: BulkImporter.Statistics, _ schema: [String]) -> String {
        var json = JSONWriter(.manual)
        json.beginObject()
        writeCounts(statistics, into: &json)
        for (key, count) in [
            ("bad_rows", statistics.badRowCount), ("store_bytes", Int(clamping: statistics.storeByteCount)),
            ("peak_memory_bytes", Int(clamping: statistics.peakMemoryByteCount)),
            ("temporary_bytes", Int(clamping: statistics.spilledByteCount)),
        ] {
            json.field(key, count)
        }
        if !schema.isEmpty { json.field("schema", schema) }
        json.field("notes", notes(statistics))
        json.field("seconds", statistics.seconds)
        json.field("rows_per_second", statistics.rowsPerSecond.rounded())
        json.endObject()
        return json.text
    }
}
