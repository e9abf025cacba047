package import FileSystem
package import GraphModel

/// Reads the rows of a group of CSV files as values, in order. For callers that do not build a store from them.
package final class ImportRowReader {
    package struct Row: Sendable {
        /// The index of the file in its group.
        package let file: Int
        package let line: UInt64
        /// One value for each column; nil where the field has none. A column of labels gives a list of strings.
        package let values: [Value?]
        /// Why the row cannot be used; nil when it can.
        package let problem: BadField?
        /// The number of other rows that an open quote made part of this one.
        package let lostRowCount: Int
        /// Whether the ids of a relationship's ends are in quotes, so that blanks surely belong to them.
        package let hasQuotedEnds: Bool
    }

    package let columns: [ImportColumn]
    private let nameless: [Int]
    /// The size of all files on disk, in bytes. Standard input counts as 0.
    package let byteCount: UInt64
    /// How many of these bytes have been read.
    package private(set) var consumedByteCount: UInt64 = 0
    private let reader: ImportReader
    /// Rows that were read but not handed out yet, and the index of the first one.
    private var first: (batch: CSVBatch, firstRow: Int)?
    private let arraySeparator: UInt8
    private let rules: ImportValueRules
    /// How many fields had a text that stands for a missing value.
    package private(set) var nullFieldCount = 0
    /// Messages for the user about the way in which the files were read so far.
    package var notes: [String] { reader.notes + rules.notes }

    /// Reads the header.
    ///
    /// - Parameters:
    ///   - paths: the files. Only the first one needs a header.
    ///   - options: how the files are written. Options for building a store are ignored.
    /// - Throws: `.argumentError` when a file does not exist or is empty, or when the header is wrong.
    package init(
        _ paths: [String], _ options: BulkImporter.Options, fileSystem: any FileSystem = POSIXFileSystem()
    ) throws(GraphError) {
        do throws(FileError) { byteCount = try ImportSource.byteCount(paths, fileSystem) } catch {
            throw GraphError(.argumentError, error.description)
        }
        arraySeparator = options.arraySeparator
        rules = ImportValueRules(options.format)
        let reader = ImportReader(
            .init(
                paths: paths, table: options.wishes, encoding: options.format.encoding, blockByteCount: 1 << 20,
                earlierByteCount: 0), fileSystem)
        self.reader = reader
        do throws(GraphError) {
            let (batch, columns) = try reader.header(paths.first ?? "", options)
            self.columns = columns
            nameless = columns.indices.filter { columns[$0].isNameless }
            first = (batch, 1)
        } catch {
            reader.stop()
            throw error
        }
    }

    deinit { reader.stop() }

    /// Returns the first rows, up to 1 MiB of them; ``next()`` will return them again. Empty once rows have been taken.
    package func firstRows() throws(GraphError) -> [Row] {
        // The header may be alone in its file.
        if let (batch, firstRow) = first, firstRow == batch.rowCount { first = try reader.next().map { ($0, 0) } }
        guard let (batch, firstRow) = first else { return [] }
        let count = nullFieldCount
        defer { nullFieldCount = count }
        return rows(of: batch, from: firstRow)
    }

    /// The next rows; nil after the last ones.
    package func next() throws(GraphError) -> [Row]? {
        var waiting = first
        first = nil
        if waiting == nil { waiting = try reader.next().map { ($0, 0) } }
        guard let (batch, firstRow) = waiting else { return nil }
        consumedByteCount = batch.consumedByteCount
        return rows(of: batch, from: firstRow)
    }

    private func rows(of batch: CSVBatch, from firstRow: Int) -> [Row] {
        var rows: [Row] = []
        rows.reserveCapacity(batch.rowCount - firstRow)
        var malformed = batch.malformed[...]
        let ends = columns.indices.filter {
            switch columns[$0].role {
            case .startID, .endID: true
            default: false
            }
        }
        batch.withBytes { bytes in
            for row in firstRow..<batch.rowCount {
                var problem: BadField?
                var lostRowCount = 0
                while let next = malformed.first, next.row <= row {
                    malformed.removeFirst()
                    if next.row == row { (problem, lostRowCount) = (BadField(text: next.what), next.lostLineCount) }
                }
                var values: [Value?] = []
                if problem == nil,
                    let text = batch.surplus(row, bytes, columnCount: columns.count, nameless: nameless)
                {
                    problem = BadField(text: text)
                }
                if problem == nil {
                    do throws(BadField) { values = try self.values(row, of: batch, bytes) } catch { problem = error }
                }
                rows.append(
                    Row(
                        file: batch.file, line: batch.lines[row], values: values, problem: problem,
                        lostRowCount: lostRowCount,
                        hasQuotedEnds: ends.contains { batch.field(row, $0, bytes).isQuoted }))
            }
        }
        return rows
    }

    private func values(
        _ row: Int, of batch: CSVBatch, _ bytes: UnsafeBufferPointer<UInt8>
    ) throws(BadField) -> [Value?] {
        var values: [Value?] = []
        values.reserveCapacity(columns.count)
        for (index, column) in columns.enumerated() {
            let field = batch.field(row, index, bytes)
            switch column.role {
            case .ignore: values.append(nil)
            case .label where column.isJSON:
                values.append(.list(try ImportColumn.labels(inJSON: field.name).map { .string($0) }))
            case .label:
                var labels: [Value] = []
                for part in rules.elements(of: field.name, arraySeparator) {
                    let text = String(decoding: part, as: UTF8.self)
                    let label = field.isQuoted ? text : text.withoutBlanks
                    if !label.isEmpty { labels.append(.string(StringValue(label))) }
                }
                values.append(.list(ListValue(labels)))
            case .id, .startID, .endID, .type, .property:
                let value = try column.value(field, arraySeparator: arraySeparator, rules)
                if value == nil, !field.name.isEmpty { nullFieldCount += 1 }
                values.append(value)
            }
        }
        return values
    }
}
