internal import MartletTime
internal import GraphModel
internal import Storage

/// What the command line names as sources of an import.
package struct SourceFiles: Sendable {
    /// `FILES`, `Label=FILES` or `Label1:Label2=FILES`, where `FILES` is one file or several with commas between; the
    /// first begins with the header. For an upsert a label is needed.
    package var nodes: [String] = []
    /// `FILES` or `TYPE=FILES`.
    package var relationships: [String] = []
    /// Files as `martlet export --format jsonl` writes them; `-` is standard input.
    package var jsonLines: [String] = []
    /// `FILES` or `Label=FILES`: exports of documents, a JSON object with `_id` and `_source` in each line.
    package var documents: [String] = []
    /// `field:TYPE:Label` or `field:TYPE:Label.property`: a field of documents has keys of other nodes.
    package var references: [String] = []
    /// One character, `TAB`, or `U+` and the hexadecimal number of one; nil: told from the header, a comma where that fits.
    package var delimiter: String?
    package var arrayDelimiter = ";"
    /// As `delimiter`, or `NONE`.
    package var quote = "\""
    /// Lines above the header that are no part of the table, 0 to 1,000,000; nil: see `ImportFormat`.
    package var skippedRowCount: Int?
    /// As `windows-1252`; nil: UTF-8, or UTF-16 where a file shows it.
    package var encoding: String?
    /// Texts that stand for no value, with commas between; nil: `NULL`, `n/a` and the like, where no text is expected.
    package var nullValues: String?
    /// As `DD/MM/YYYY`, of dates that are not `2024-02-29`.
    package var dateFormat: String?
    /// 1234.5 as the files have it, as `1.234,5`.
    package var numberFormat: String?
    /// See `FieldCleanup` and `ImportFormat`.
    package var trimsBlanks: Bool = false
    package var dropsEmptyStrings: Bool = false
    package var dropsExtraFields: Bool = false
    package var hasBackslashEscapes: Bool = false
    package init() {}

    var isEmpty: Bool { nodes.isEmpty && relationships.isEmpty && jsonLines.isEmpty && documents.isEmpty }

    /// What these words mean.
    ///
    /// - Throws: `.configuration` for one that means nothing, with what is expected.
    func options() throws(GraphError) -> BulkImporter.Options {
        var options = BulkImporter.Options()
        let characters = try ImportTool.characters(delimiter, arrayDelimiter, quote)
        options.format.separator = characters.separator
        options.format.arraySeparator = characters.arraySeparator
        options.quote = characters.quote
        options.format.hasBackslashEscapes = hasBackslashEscapes
        options.format.cleanup.trimsBlanks = trimsBlanks
        options.format.cleanup.dropsEmptyStrings = dropsEmptyStrings
        options.format.cleanup.dropsExtraFields = dropsExtraFields
        options.format.dropsRowNumbers = true
        options.separatorIsGiven = delimiter != nil
        options.format.encoding = try textEncoding()
        options.format.skippedLineCount = skippedRowCount
        options.format.nullValues = nullValues?.split(separator: ",", omittingEmptySubsequences: false).map {
            String($0)
        }
        if let dateFormat {
            guard let format = ImportDateFormat(dateFormat) else {
                throw GraphError(
                    .configuration,
                    "--date-format \(dateFormat): expected day, month and year, as in DD/MM/YYYY, M/D/YY or \"D MMM YYYY\", or serial"
                )
            }
            options.format.dateFormat = format
        }
        if let numberFormat {
            guard let format = ImportNumberFormat(numberFormat) else {
                throw GraphError(
                    .configuration,
                    "--number-format \(numberFormat): expected the number 1234.5 as the files would have it, as in 1.234,5"
                )
            }
            options.format.numberFormat = format
        }
        options.format.zoneOffset = TimeZoneRules.offset(in:atLocal:)
        options.format.readTemporal = { text, sort, zone in try? ISOText.parse(text, sort, Zone(zone)) }
        return options
    }

    /// - Throws: `.configuration` for an encoding that is unknown here.
    func textEncoding() throws(GraphError) -> TextEncoding? {
        guard let encoding else { return nil }
        guard let known = TextEncoding(anyOf: encoding) else {
            throw GraphError(
                .configuration,
                "--encoding \(encoding): expected one of \(TextEncoding.names.joined(separator: ", ")), or another one that this machine knows, as gbk"
            )
        }
        return known
    }
}
