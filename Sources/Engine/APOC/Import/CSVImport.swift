internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// Reads CSV files whose headers say what each column is, as those of `martlet import` do.
struct CSVImport {
    struct File {
        let address: String
        /// The labels of all its nodes, or the type of the relationships that name none.
        let names: [String]
    }

    /// What one row says.
    private struct Row {
        var id: GraphLoader.DocumentID?
        var start: GraphLoader.DocumentID?
        var end: GraphLoader.DocumentID?
        var labels: [String] = []
        var type: String?
        var properties: [MapEntry] = []
    }

    let batchSize: Int
    private let separator: Unicode.Scalar
    private let arraySeparator: Unicode.Scalar
    private let idsAreIntegers: Bool
    /// Beside the header.
    private let skippedRowCount: Int
    private let skipsDuplicates: Bool
    private let skipsBlankStrings: Bool
    private let skipsEmptyLists: Bool
    private let texts: ImportTextReader
    private let context: any ProcedureContext

    /// The property for the ids of a column without a name.
    private static let idKey = "__csv_id"

    init(_ options: inout ProcedureOptions, _ context: any ProcedureContext) throws(GraphError) {
        self.context = context
        batchSize = try options.integer("batchSize") ?? 2000
        separator = try options.character("delimiter") ?? ","
        arraySeparator = try options.character("arrayDelimiter") ?? ";"
        guard arraySeparator.isASCII else { throw options.invalid("arrayDelimiter", "must be a character of ASCII") }
        idsAreIntegers = try options.boolean("stringIds") == false
        skippedRowCount = max(1, try options.integer("skipLines") ?? 1) - 1
        skipsDuplicates = try options.boolean("ignoreDuplicateNodes") ?? false
        skipsBlankStrings = try options.boolean("ignoreBlankString") ?? false
        skipsEmptyLists = try options.boolean("ignoreEmptyCellArray") ?? !context.answersAsNeo4j
        if let quote = try options.character("quotationCharacter"), quote != "\"" {
            throw options.invalid("quotationCharacter", "can only be the double quote: `martlet import` takes others")
        }
        options.acceptCompression()
        texts = ImportTextReader(arraySeparator: UInt8(ascii: arraySeparator))
    }

    /// The files of an argument such as `[{fileName: 'people.csv', labels: ['Person']}]`. The first argument has nodes.
    static func files(_ arguments: Arguments, _ index: Int, _ context: any ProcedureContext) throws(GraphError)
        -> [File]
    {
        try arguments.list(index).map { element throws(GraphError) in
            guard case .map(let map) = element else { throw arguments.wrong(index, "a list of maps", element) }
            return try ProcedureOptions.read(map, of: arguments.name, context) { options throws(GraphError) in
                guard let address = try options.string("fileName") else {
                    throw options.invalid("fileName", "is missing")
                }
                return File(address: address, names: try options.strings(index == 0 ? "labels" : "type") ?? [])
            }
        }
    }

    func load(nodes file: File, into loader: inout GraphLoader) throws(GraphError) {
        try forEachRow(of: file) { row, fail throws(GraphError) in
            if let id = row.id, loader.place(of: id) != nil {
                if skipsDuplicates { return }
                throw fail("the id \(id.text.text.prefix(60)) is there twice: ignoreDuplicateNodes keeps the first")
            }
            try loader.addNode(row.id, labels: file.names + row.labels, properties: row.properties)
        }
    }

    func load(relationships file: File, into loader: inout GraphLoader) throws(GraphError) {
        try forEachRow(of: file) { row, fail throws(GraphError) in
            func place(of id: GraphLoader.DocumentID?, _ column: String) throws(GraphError) -> GraphLoader.Place {
                guard let id else { throw fail("the row has no \(column)") }
                if let place = loader.place(of: id) { return place }
                throw fail("no node of this import has the \(column) \(id.text.text.prefix(60))")
            }
            guard let type = row.type ?? file.names.first else {
                throw fail("the row has no :TYPE, and the file no `type`")
            }
            try loader.addRelationship(
                type, from: place(of: row.start, ":START_ID"), to: place(of: row.end, ":END_ID"),
                properties: row.properties)
        }
    }

    private func forEachRow(of file: File, _ body: (Row, _ fail: (String) -> GraphError) throws(GraphError) -> Void)
        throws(GraphError)
    {
        let document = try Document(at: file.address, context)
        var records = try CSVRecords(document.read, name: document.name, separator: separator)
        let columns = try (records.next()?.fields ?? []).map { title throws(GraphError) in
            try texts.column(title.scalarText, idsAreIntegers: idsAreIntegers, file: document.name)
        }
        var rowCount = 0
        while let (line, fields) = try records.next() {
            rowCount += 1
            if rowCount <= skippedRowCount { continue }
            func fail(_ problem: String) -> GraphError {
                GraphError(.externalResource, "\(document.name), line \(line): \(problem)")
            }
            guard fields.count <= columns.count else {
                throw fail("the row has \(fields.count) fields, the header \(columns.count)")
            }
            var row = Row()
            for (column, field) in zip(columns, fields) {
                do throws(BadField) { try read(field, in: column, into: &row) } catch { throw fail(error.text) }
            }
            try body(row, fail)
        }
    }

    private func read(_ field: Value, in column: ImportColumn, into row: inout Row) throws(BadField) {
        let text = field.scalarText
        func id(in space: String) throws(BadField) -> (id: GraphLoader.DocumentID, value: Value)? {
            guard !text.isEmpty, let value = try texts.value(of: text, in: column) else { return nil }
            return (GraphLoader.DocumentID(space: CodeUnitKey(space), text: CodeUnitKey(value.scalarText)), value)
        }
        switch column.role {
        case .id(let space):
            guard let found = try id(in: space) else { throw BadField(text: "the row has no :ID") }
            row.id = found.id
            row.properties.append((column.name.isEmpty ? Self.idKey : column.name, found.value))
            if let label = column.label { row.labels.append(label) }
        case .startID(let space): row.start = try id(in: space)?.id
        case .endID(let space): row.end = try id(in: space)?.id
        case .label: row.labels += text.parts(separatedBy: arraySeparator)
        case .type: row.type = text.isEmpty ? nil : text
        case .ignore: break
        case .property:
            guard let value = try texts.value(of: text, in: column) else { return }
            if case .string = value, skipsBlankStrings, text.javaTrimmed.isEmpty { return }
            if case .list = value, field.isNull {
                // As in APOC, an empty field is one empty string, whatever the type of the list.
                if !skipsEmptyLists { row.properties.append((column.name, .strings([""]))) }
                return
            }
            row.properties.append((column.name, value))
        }
    }
}
