internal import GraphModel
internal import Storage
internal import Transfer

/// All sources of an upsert, read one after the other: nodes first.
struct UpsertSource {
    private let csv: [CSVGroup]
    private let lines: [JSONLinesSource]
    private let documents: DocumentSource?

    /// - Throws: `.configuration`, `.argumentError` for what names no sources, or whose headers are wrong.
    init(_ files: SourceFiles, key: String?, idsAreIntegers: Bool) throws(GraphError) {
        if files.isEmpty {
            throw GraphError(
                .configuration,
                "--nodes and --relationships are missing, and --json-lines and --documents: name at least one file")
        }
        let keys = try UpsertKeys(key, idsAreIntegers: idsAreIntegers)
        csv = try CSVGroup.all(files, keys)
        lines = try files.jsonLines.map { text throws(GraphError) in
            try JSONLinesSource(
                try ImportTool.input(text, "--json-lines").paths, keys, encoding: try files.textEncoding())
        }
        documents = files.documents.isEmpty ? nil : try DocumentSource(files, keys)
        if documents == nil, let reference = files.references.first {
            throw GraphError(.configuration, "--relationship \(reference): only --documents have fields")
        }
    }

    /// Those that are known before anything is read.
    var keys: [UpsertRequest.Key] { Set(csv.flatMap(\.columns.keys)).sorted { "\($0)" < "\($1)" } }

    /// Looks at the beginning of each table before anything is done.
    func checkBeginnings(badRowShareMaximum: Double) throws(GraphError) {
        for group in csv { try group.checkBeginning(badRowShareMaximum: badRowShareMaximum) }
    }

    /// How files were read, where that is not as usual, for people.
    var notes: [String] { csv.flatMap(\.notes) }

    mutating func read(into sink: inout some UpsertSink) async throws(GraphError) {
        for group in csv { try await group.read(into: &sink) }
        for source in lines { try await source.read(into: &sink) }
        try await documents?.read(into: &sink)
    }
}

/// CSV files with the same columns.
struct CSVGroup {
    let columns: UpsertGroup
    private let input: BulkImporter.Input
    private let reader: ImportRowReader
    private let keys: UpsertKeys
    private let spaces: SharedIDSpaces

    static func all(_ files: SourceFiles, _ keys: UpsertKeys) throws(GraphError) -> [CSVGroup] {
        let options = try files.options()
        func open(_ input: BulkImporter.Input) throws(GraphError) -> ImportRowReader {
            try ImportRowReader(input.paths, options)
        }
        let spaces = SharedIDSpaces()
        var groups: [CSVGroup] = []
        for text in files.nodes {
            let input = try ImportTool.input(text, "--nodes")
            let reader = try open(input)
            let columns = try UpsertGroup.nodes(
                reader.columns, labels: input.names,
                keyProperty: input.names.first.flatMap { keys.key(label: $0)?.property } ?? keys.idProperty,
                path: input.paths[0])
            spaces.add(columns.key, to: columns.space, hasIntegers: reader.columns[columns.idColumn].hasIntegers)
            groups.append(CSVGroup(columns: .nodes(columns), input: input, reader: reader, keys: keys, spaces: spaces))
        }
        for text in files.relationships {
            let input = try ImportTool.relationships(text)
            let reader = try open(input)
            let columns = try UpsertGroup.relationships(
                reader.columns, type: input.names.first, spaces: spaces, path: input.paths[0])
            groups.append(
                CSVGroup(columns: .relationships(columns), input: input, reader: reader, keys: keys, spaces: spaces))
        }
        return groups
    }

    private init(
        columns: UpsertGroup, input: BulkImporter.Input, reader: ImportRowReader, keys: UpsertKeys,
        spaces: SharedIDSpaces
    ) {
        self.columns = columns
        self.input = input
        self.reader = reader
        self.keys = keys
        self.spaces = spaces
    }

    func read(into sink: inout some UpsertSink) async throws(GraphError) {
        let isNodes = if case .nodes = columns { true } else { false }
        while let rows = try reader.next() {
            for row in rows {
                let origin = RowOrigin(path: input.paths[row.file], line: row.line)
                let made = self.made(row)
                switch made {
                case .failure(let problem):
                    if problem.endsImport {
                        throw GraphError(.argumentError, "\(origin.path):\(origin.line): \(problem.text)")
                    }
                    try sink.bad(origin, problem.text, isNodes: isNodes, rowCount: 1 + row.lostRowCount)
                case .success(let made): try await sink.add(made.target, made.keys, made.properties, origin)
                }
            }
            sink.show(
                isNodes ? "nodes" : "relationships", Double(reader.consumedByteCount) / Double(max(1, reader.byteCount))
            )
        }
    }

    private func made(_ row: ImportRowReader.Row) -> Result<Made, BadField> {
        Result { () throws(BadField) -> Made in
            if let problem = row.problem { throw problem }
            return try self.row(row)
        }
    }

    /// How the files were read, where that is not as usual.
    var notes: [String] { reader.notes + nullNote }
    private var nullNote: [String] {
        ImportTool.nullNote(reader.nullFieldCount).map { ["\(input.paths[0]): \($0)"] } ?? []
    }

    /// Looks at the first rows, a mebibyte of them, before anything is done with any.
    ///
    /// - Throws: `.argumentError` when more of them are bad than may be, or when they show that the file is written in a form
    ///   that has to be named.
    func checkBeginning(badRowShareMaximum: Double) throws(GraphError) {
        var tally = BadRowTally()
        let rows = try reader.firstRows()
        for row in rows {
            // What becomes of good values may depend on rows that were not read yet.
            guard let problem = row.problem else { continue }
            let bad = BulkImporter.BadRow(path: input.paths[row.file], line: row.line, reason: problem.text)
            if problem.endsImport { throw GraphError(.argumentError, "\(bad)") }
            tally.add(bad, rowCount: 1 + row.lostRowCount)
        }
        let total = rows.reduce(0) { $0 + 1 + $1.lostRowCount }
        if let problem = tally.failure(among: total, shareMaximum: badRowShareMaximum) {
            throw GraphError(
                .argumentError,
                "\(input.paths[0]): \(problem); nothing was done. --bad-tolerance takes files with many bad rows")
        }
    }

    private typealias Made = (target: UpsertRequest.Target, keys: [Value], properties: [(name: String, value: Value)])

    private func row(_ row: ImportRowReader.Row) throws(BadField) -> Made {
        func properties(_ list: [(column: Int, name: String)]) throws(BadField) -> [(name: String, value: Value)] {
            var result: [(name: String, value: Value)] = []
            result.reserveCapacity(list.count)
            for (column, name) in list {
                guard column < row.values.count, let value = row.values[column] else { continue }
                // Columns of one name stand side by side.
                if let last = result.last, codeUnitsEqual(last.name, name) {
                    throw BadField(text: "two columns have a value for the property \"\(name)\"")
                }
                result.append((name, value))
            }
            return result
        }
        switch columns {
        case .nodes(let nodes):
            var labels = nodes.labels
            for column in nodes.labelColumns {
                guard case .list(let list)? = row.values[column] else { continue }
                for case .string(let label) in list.elements
                where !labels.contains(where: { codeUnitsEqual($0, label.text) }) {
                    labels.append(label.text)
                }
            }
            let (text, id) = try id(row.values[nodes.idColumn], ":ID")
            spaces.record(text, nodes.key, in: nodes.space)
            return (.nodes(nodes.key, labels: labels), [id], try properties(nodes.properties))
        case .relationships(let relationships):
            var type = relationships.type
            if let column = relationships.typeColumn, case .string(let text)? = row.values[column], !text.text.isEmpty {
                type = text.text
            }
            guard let type else { throw BadField(text: "the :TYPE field is empty") }
            let start = try end(relationships.start, row, relationships.startColumn, ":START_ID")
            let end = try end(relationships.end, row, relationships.endColumn, ":END_ID")
            return (
                .relationships(type: type, start: start.key, end: end.key), [start.id, end.id],
                try properties(relationships.properties)
            )
        }
    }

    private func end(
        _ nodes: UpsertGroup.End, _ row: ImportRowReader.Row, _ column: Int, _ role: String
    ) throws(BadField) -> (key: UpsertRequest.Key, id: Value) {
        var value = row.values[column]
        if !row.hasQuotedEnds, case .string(let text)? = value {
            value = .string(spaces.id(meantBy: text.text, among: nodes))
        }
        let (text, id) = try id(value, role)
        func typed(_ key: UpsertRequest.Key) -> (UpsertRequest.Key, Value) {
            (key, spaces.integerKeys.contains(key) ? Int64(text).map(Value.integer) ?? id : id)
        }
        switch nodes {
        case .of(let key): return typed(key)
        case .shared(let space, let keys):
            if let key = spaces.key(of: text, in: space) { return typed(key) }
            let groups = keys.map(\.label).joined(separator: ", ")
            throw BadField(text: "the \(role) field is \"\(text)\", which no file of nodes has as its id (\(groups))")
        }
    }

    private func id(_ value: Value?, _ role: String) throws(BadField) -> (text: String, id: Value) {
        if case .integer(let number)? = value { return ("\(number)", .integer(number)) }
        guard case .string(let text)? = value, !text.text.withoutBlanks.isEmpty else {
            throw BadField(text: "the \(role) field is empty")
        }
        let exact = keys.idsAreIntegers ? text.text.withoutBlanks : text.text
        guard let id = keys.id(exact) else {
            throw BadField(text: "the \(role) field is \"\(text.text)\", which is no integer")
        }
        return (exact, id)
    }
}
