internal import FileSystem
internal import GraphModel

/// A group of files that is being read as one table, with its columns.
struct ImportGroup {
    let paths: [String]
    let reader: ImportReader
    let columns: [ImportColumn]
    /// Indices of columns without a name. Their fields must be empty.
    let nameless: [Int]
    /// The columns with properties, sorted by key. Several columns may have the same key when their types differ; each
    /// row may have a value in only one of them.
    let properties: [(column: Int, key: TokenID)]
    /// For each column of single numbers their usual form.
    let plainNumbers: [ImportColumn.PlainNumber?]
    /// For each column whether a field of ASCII is its value as it stands.
    let arePlainTexts: [Bool]
    /// The first rows. They were read together with the header, which is row 0.
    let first: CSVBatch
}

extension BulkImporter {
    /// Starts reading a group of files, up to the header. The caller must stop the group's reader.
    func open(_ input: Input) throws(GraphError) -> ImportGroup {
        let block = min(max(options.memoryByteCountMaximum / 64, 64 << 10), 1 << 20)
        let reader = ImportReader(
            .init(
                paths: input.paths, table: options.wishes, encoding: options.format.encoding, blockByteCount: block,
                earlierByteCount: stageDoneByteCount), fileSystem)
        do throws(GraphError) {
            let path = input.paths.first ?? ""
            let (first, columns) = try reader.header(path, options)
            var properties: [(column: Int, key: TokenID)] = []
            for (index, column) in columns.enumerated() {
                switch column.role {
                case .property: break
                case .id where !column.name.isEmpty: break
                case .id, .startID, .endID, .label, .type, .ignore: continue
                }
                let key = token(.propertyKey, column.name)
                guard !properties.contains(where: { $0.key == key && columns[$0.column].typeName == column.typeName })
                else {
                    throw GraphError(
                        .argumentError, "\(path): two columns have the name \"\(column.name)\" and one type")
                }
                properties.append((index, key))
            }
            properties.sort { $0.key < $1.key }
            return ImportGroup(
                paths: input.paths, reader: reader, columns: columns,
                nameless: columns.indices.filter { columns[$0].isNameless }, properties: properties,
                plainNumbers: columns.map { $0.plainNumber(rules) },
                arePlainTexts: columns.map { $0.kind == .string && !$0.isArray && !rules.hasOwnNullValues },
                first: first)
        } catch {
            reader.stop()
            throw error
        }
    }

    /// Calls `body` with each batch of rows, and with the index of the first row to import in it. Reports rows with
    /// wrong quotes; `body` must skip them.
    func forEachBatch(
        _ group: ImportGroup, stage: String, rowCount: () -> Int,
        _ body: (CSVBatch, Int) throws(GraphError) -> Void
    ) throws(GraphError) {
        var batch = group.first
        var firstRow = 1
        var last = stageDoneByteCount
        var groupRowCount = 0
        tally = BadRowTally()
        while true {
            groupRowCount += batch.rowCount - firstRow
            for problem in batch.malformed {
                groupRowCount += problem.lostLineCount
                try bad(
                    group.paths[batch.file], batch.lines[problem.row], problem.what, rowCount: 1 + problem.lostLineCount
                )
            }
            try body(batch, firstRow)
            last = batch.consumedByteCount
            report(stage, last, rowCount())
            guard let next = try group.reader.next() else { break }
            batch = next
            firstRow = 0
        }
        stageDoneByteCount = last
        report(stage, last, rowCount())
        statistics.notes += group.reader.notes
        if tally.rowCount > 0 { lastProblems = tally.summary }
        // With a share of 1 all rows of an input may be bad. The import then fails only if no input has good ones.
        if options.badRowShareMaximum < 1,
            let problem = tally.failure(among: groupRowCount, shareMaximum: options.badRowShareMaximum)
        {
            throw GraphError(
                .argumentError,
                "\(group.paths[0]): \(problem); nothing was imported. --bad-tolerance takes files with many bad rows")
        }
    }

    /// Returns the reason for leaving out a row. Throws instead when the field shows that the whole file is written in
    /// another way than expected.
    func requireRowsOnly(_ problem: BadField, _ row: Int, _ batch: CSVBatch, _ group: ImportGroup) throws(GraphError)
        -> String
    {
        if problem.endsImport {
            throw GraphError(.argumentError, "\(group.paths[batch.file]):\(batch.lines[row]): \(problem.text)")
        }
        return problem.text
    }
}
