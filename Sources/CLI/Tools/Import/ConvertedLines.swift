internal import FileSystem
internal import GraphModel
internal import Storage
internal import Transfer

/// JSON Lines as CSV files beside a new store, packed, for the time of its import.
struct ConvertedLines {
    private let directory: String
    private let export: CSVExport

    /// nil when there are none.
    ///
    /// - Throws: `.argumentError` for a line that is none, naming it, and for a file that is only a part.
    init?(
        _ inputs: [String], encoding: TextEncoding?, beside store: String, _ progress: ProgressDisplay
    ) throws(GraphError) {
        if inputs.isEmpty { return nil }
        var paths: [String] = []
        for text in inputs { paths += try ImportTool.input(text, "--json-lines").paths }
        let reader = try GraphObjectReader(paths, encoding: encoding)
        directory = store + ".json-lines"
        var export = try CSVExport(directory, isPacked: true)
        do throws(GraphError) {
            try Self.convert(reader, paths, &export, progress)
            _ = try export.finish()
        } catch {
            export.discard()
            Self.remove(directory)
            throw error
        }
        self.export = export
    }

    private static func convert(
        _ reader: GraphObjectReader, _ paths: [String], _ export: inout CSVExport, _ progress: ProgressDisplay
    ) throws(GraphError) {
        var ends = ExportEnds()
        var count = 0
        while let lines = try reader.next() {
            for line in lines {
                let parsed: GraphLine
                do throws(BadField) { parsed = try GraphLine(try JSONLinesSource.object(line.bytes)) } catch {
                    throw GraphError(.argumentError, "\(paths[line.file]):\(line.number): \(error.text)")
                }
                switch parsed {
                case .beginning: ends.begin(paths[line.file])
                case .ending: ends.end()
                case .schema(let rule): export.take(rule)
                case .node(let node): try export.take(node)
                case .relationship(let relationship): try export.take(relationship)
                }
            }
            count += lines.count
            progress.update(
                stage: "JSON Lines", part: reader.progress,
                rowCount: count)
        }
        try ends.require()
    }

    /// The indexes and constraints, which CSV files cannot hold.
    var rules: [GraphLine.Rule] { export.rules }

    /// Names the files as sources.
    func add(to files: inout SourceFiles) throws(GraphError) {
        guard files.delimiter ?? "," == ",", files.arrayDelimiter == ";", files.quote == "\"" else {
            throw GraphError(.configuration, "--json-lines goes without --delimiter, --array-delimiter and --quote")
        }
        guard files.skippedRowCount == nil, files.nullValues == nil, files.dateFormat == nil, files.numberFormat == nil
        else {
            throw GraphError(
                .configuration,
                "--json-lines goes without --skip-rows, --null-values, --date-format and --number-format: import it by itself"
            )
        }
        guard !files.trimsBlanks, !files.dropsEmptyStrings, !files.hasBackslashEscapes else {
            throw GraphError(
                .configuration,
                "--json-lines goes without --trim-strings, --ignore-empty-strings and --legacy-style-quoting")
        }
        guard files.encoding == nil || (files.nodes.isEmpty && files.relationships.isEmpty) else {
            throw GraphError(
                .configuration,
                "--json-lines with --encoding goes without --nodes and --relationships: import it by itself")
        }
        // What is read now was written here: nothing is to be guessed, as far as no other file is read with it.
        files.encoding = nil
        if files.nodes.isEmpty, files.relationships.isEmpty { files.skippedRowCount = 0 }
        files.nodes += export.importFiles(isNodes: true)
        files.relationships += export.importFiles(isNodes: false)
    }

    func remove() { Self.remove(directory) }

    private static func remove(_ directory: String) {
        let files = POSIXFileSystem()
        for name in (try? files.list(directory)) ?? [] { try? files.remove(directory + "/" + name) }
        try? files.remove(directory)
    }
}
