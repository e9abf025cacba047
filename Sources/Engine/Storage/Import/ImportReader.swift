internal import FileSystem
internal import GraphModel

/// Reads the files of one group on its own thread. So reading, decompressing and splitting into rows go on while the
/// importer builds the store.
///
/// When ``waitingBatchCountMaximum`` batches wait for the importer, the thread pauses.
final class ImportReader: Sendable {
    struct Options: Sendable {
        let paths: [String]
        /// The user's settings for the layout of the tables. With nil the files have no columns, only lines.
        let table: CSVDialect.Wishes?
        /// The encoding of the files. With nil it is worked out from each file.
        let encoding: TextEncoding?
        /// How many bytes are read at a time. A longer row takes more.
        let blockByteCount: Int
        /// The size of the files that were read before this group, in bytes; for the progress.
        let earlierByteCount: UInt64
    }
    private struct State {
        var batches: [CSVBatch] = []
        var failure: GraphError?
        var isAtEnd = false
        var isStopped = false
        var notes: [String] = []
        var prepare: (@Sendable (inout CSVBatch) -> Void)?
    }
    private enum Next {
        case rows(CSVBatch)
        case failure(GraphError)
        case end
    }
    private static let waitingBatchCountMaximum = 3
    /// The longest row, in bytes. Without a limit a missing closing quote would make the rest of the file one row.
    private static let rowByteCountMaximum = 256 << 20
    /// A row that takes more than this many blocks probably has an open quote.
    private static let usualRowBlockCountMaximum = 16

    private let state: Monitor<State>
    private let thread: DedicatedThread
    private let options: Options
    private let fileSystem: any FileSystem

    init(_ options: Options, _ fileSystem: any FileSystem) {
        let state = Monitor(State())
        (self.state, self.options, self.fileSystem) = (state, options, fileSystem)
        thread = DedicatedThread(name: "import-read") {
            let failure = Self.read(options, fileSystem, state)
            state.withLock { state in
                state.isAtEnd = true
                state.failure = failure
            }
            state.signal()
        }
    }

    /// The next rows; nil after the last ones.
    func next() throws(GraphError) -> CSVBatch? {
        let next: Next? = state.wait { state -> Next? in
            if !state.batches.isEmpty { return .rows(state.batches.removeFirst()) }
            return state.isAtEnd ? state.failure.map(Next.failure) ?? .end : nil
        }
        state.signal()
        switch next {
        case .rows(let batch): return batch
        case .failure(let error): throw error
        case .end, nil: return nil
        }
    }

    /// Lets the reading thread do some of the importer's work. Batches that it has read already stay as they are.
    func prepareBatches(by prepare: @escaping @Sendable (inout CSVBatch) -> Void) {
        state.withLock { $0.prepare = prepare }
    }

    /// Messages for the user about the way in which the files were read so far.
    var notes: [String] { state.withLock { $0.notes } }

    /// Reads the header. Returns its columns, and the batch of rows that was read with it; the header is row 0 there.
    func header(_ path: String, _ settings: BulkImporter.Options) throws(GraphError) -> (
        first: CSVBatch, columns: [ImportColumn]
    ) {
        guard let first = try next() else {
            throw GraphError(.argumentError, "\(path): the file is empty, a header is expected")
        }
        let line = first.lines[0]
        if let problem = first.malformed.first, problem.row == 0 {
            throw GraphError(.argumentError, "\(path):\(line): \(problem.what)")
        }
        var names: [(text: String, isQuoted: Bool)] = []
        first.withBytes { bytes in
            for column in 0..<first.fieldCount(0) {
                let field = first.field(0, column, bytes)
                names.append((field.text, field.isQuoted))
            }
        }
        var columns = try names.map { name throws(GraphError) in
            try ImportColumn(
                name.text, isQuoted: name.isQuoted, idsAreIntegers: settings.format.idsAreIntegers, path: path)
        }
        let note: @Sendable (String) -> Void = { [state] text in state.withLock { $0.notes.append("\(path): \(text)") }
        }
        for option in columns.flatMap(\.ignoredOptions) { note("{\(option)} in the header has no effect") }
        if settings.format.dateFormat == nil {
            let inference = DateInference(
                columns, arraySeparator: settings.arraySeparator, ImportValueRules(settings.format),
                scan: rescan(first), note: note)
            for index in columns.indices where columns[index].hasDates { columns[index].dates = (inference, index) }
        }
        let nameless = columns.indices.filter { columns[$0].isNameless }.map { "\($0 + 1)" }
        if nameless.count == columns.count {
            throw GraphError(
                .argumentError,
                "\(path):\(line): the header names no column; is there something above it? --skip-rows leaves lines out"
            )
        }
        if !nameless.isEmpty {
            note("column \(nameless.joined(separator: ", ")) has no name in the header and is left out")
        }
        if settings.format.dropsRowNumbers, columns[0].isNameless { columns[0].isNameless = false }
        return (first, columns)
    }

    /// A second pass over the files. Of a pipe only the first batch can be seen again.
    private func rescan(_ first: CSVBatch) -> DateInference.Scan {
        { [options, fileSystem] body in
            if options.paths.contains(where: { isReadOnce($0, fileSystem) }) { return body(first) }
            let reader = ImportReader(options, fileSystem)
            defer { reader.stop() }
            // The first pass meets the same error, and reports it.
            while let batch = try? reader.next() { body(batch) }
        }
    }

    /// Ends the thread, even if not all rows were taken.
    func stop() {
        state.withLock { $0.isStopped = true }
        state.signal()
        thread.join()
    }

    private static func read(
        _ options: Options, _ fileSystem: any FileSystem, _ state: Monitor<State>
    ) -> GraphError? {
        var earlier = options.earlierByteCount
        // The first file, whose layout the later ones share.
        var table: (path: String, dialect: CSVDialect, tokenizer: CSVTokenizer)?
        do throws(GraphError) {
            for (file, path) in options.paths.enumerated() {
                var text = try ImportText(
                    path, fileSystem, blockByteCount: options.blockByteCount, encoding: options.encoding,
                    quote: options.table?.quote, rewriter: options.table?.rewriter)
                var tokenizer = CSVTokenizer(lineSeparator: 0)
                var notes = text.note.map { [$0] } ?? []
                var layout: CSVDialect?
                if let wishes = options.table {
                    let dialect: CSVDialect
                    if let table {
                        dialect = try CSVDialect(
                            partOf: table.dialect, first: table.path, text.head, wishes, path: path)
                    } else {
                        dialect = try CSVDialect(text.head, wishes, path: path)
                    }
                    notes += dialect.notes
                    text.skip(dialect.skippedByteCount)
                    tokenizer = CSVTokenizer(dialect, quote: wishes.quote, after: table?.tokenizer)
                    layout = dialect
                }
                let new = notes
                if !new.isEmpty { state.withLock { $0.notes += new } }
                guard try read(&text, &tokenizer, file, path, earlier, options, state) else { return nil }
                earlier += text.byteCount
                if table == nil, let layout, tokenizer.columnCount > 0 { table = (path, layout, tokenizer) }
                if tokenizer.repeatedHeaderCount > 0 {
                    let count = tokenizer.repeatedHeaderCount
                    let note =
                        "\(path): \(count == 1 ? "a row repeats" : "\(count) rows repeat") the header and \(count == 1 ? "is" : "are") left out"
                    state.withLock { $0.notes.append(note) }
                }
            }
        } catch { return error }
        return nil
    }

    /// Reads one file and hands its rows over. Returns false when the importer has stopped the reader.
    private static func read(
        _ text: inout ImportText, _ tokenizer: inout CSVTokenizer, _ file: Int, _ path: String, _ earlier: UInt64,
        _ options: Options, _ state: Monitor<State>
    ) throws(GraphError) -> Bool {
        var check = EncodingCheck(isSettled: text.isDeclared)
        var bytes: [UInt8] = []
        var isAtEnd = false
        while !isAtEnd {
            // While a row does not fit a block, each step reads twice as much. So a long row is not searched for its
            // end too often.
            let wanted = max(options.blockByteCount, bytes.count)
            let old = bytes.count
            guard old <= rowByteCountMaximum else {
                throw GraphError(
                    .argumentError,
                    "\(path):\(tokenizer.line): the row that begins here is longer than 256 MiB; is a closing quote missing?"
                )
            }
            bytes.reserveCapacity(old + wanted)
            bytes.append(contentsOf: repeatElement(0, count: wanted))
            var outcome: Result<Int, GraphError> = .success(0)
            bytes.withUnsafeMutableBytes { buffer in
                do throws(GraphError) {
                    outcome = .success(try text.read(into: UnsafeMutableRawBufferPointer(rebasing: buffer[old...])))
                } catch { outcome = .failure(error) }
            }
            let count = try outcome.get()
            bytes.removeLast(wanted - count)
            isAtEnd = count < wanted
            if !check.isSettled {
                let foreign = bytes.withUnsafeBufferPointer { buffer -> Int? in
                    let new = UnsafeBufferPointer(rebasing: buffer[old...])
                    return isAtEnd ? check.firstForeign(lastOf: new) : check.firstForeign(new)
                }
                if let foreign {
                    let line = tokenizer.line + UInt64(bytes[..<(old + foreign)].count { $0 == 0x0A })
                    throw GraphError(.argumentError, EncodingCheck.message(path, line: line, bytes[...], old + foreign))
                }
            }
            tokenizer.givesUpQuotes = old > usualRowBlockCountMaximum * options.blockByteCount
            var batch = tokenizer.rows(of: &bytes, file: file, isAtEnd: isAtEnd)
            batch.consumedByteCount = earlier + text.consumedByteCount
            if batch.rowCount == 0 { continue }
            options.table?.cleanup.apply(to: &batch, columnCount: tokenizer.columnCount)
            state.withLock { $0.prepare }?(&batch)
            let isWanted: Bool? = state.wait { state -> Bool? in
                if state.isStopped { return false }
                if state.batches.count >= waitingBatchCountMaximum { return nil }
                state.batches.append(batch)
                return true
            }
            state.signal()
            if isWanted != true { return false }
        }
        return true
    }
}
