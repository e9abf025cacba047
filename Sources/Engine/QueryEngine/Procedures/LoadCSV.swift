internal import ProcedureAPI
package import GraphModel
internal import Security
package import Storage

/// Surroundings that give LOAD CSV its files.
package protocol DocumentOpening: QuerySurroundings {
    /// - Throws: `.externalResource` when the address is not allowed or cannot be read.
    func open(_ address: String, _ control: ExecutionControl) throws(GraphError) -> DocumentBytes
}

extension Procedure {
    /// What the clause LOAD CSV runs. CALL does not know it.
    static let loadCSV = Procedure(
        "LOAD CSV", [Parameter("address", .string), Parameter("headers", .boolean), Parameter("separator", .string)],
        Field.list(["row": .any, "line": .integer, "file": .string]), .read, "The rows of a CSV file.",
        .stream { frame, arguments, emit throws(GraphError) in
            let (address, hasHeaders) = (try arguments.string(0), try arguments.boolean(1))
            // The query of an address often holds a signature.
            let name = String(address.prefix { $0 != "?" })
            var records = try CSVRecords(
                try frame.open(address), name: name,
                separator: try arguments.string(2).unicodeScalars.first ?? ",",
                hasBackslashEscapes: frame.operations?.csvHasBackslashEscapes ?? false)
            var header: CSVHeader?
            let file = Value.string(name)
            while let (line, fields) = try records.next() {
                if hasHeaders, header == nil {
                    header = CSVHeader(fields)
                } else if try !emit([header?.map(of: fields) ?? .list(fields), .integer(Int64(line)), file]) {
                    return
                }
            }
        })
}

/// The names of a file's columns. Of two columns with one name the later one counts.
private struct CSVHeader {
    private var columns: [(name: String, index: Int)] = []

    init(_ fields: [Value]) {
        var seen: Set<CodeUnitKey> = []
        for case (let index, .string(let name)) in fields.enumerated().reversed()
        where seen.insert(CodeUnitKey(name.text)).inserted {
            columns.append((name.text, index))
        }
        columns.reverse()
    }

    func map(of fields: [Value]) -> Value {
        .map(MapValue(columns.map { ($0.name, $0.index < fields.count ? fields[$0.index] : .null) }))
    }
}

extension Function {
    /// Behind LOAD CSV the planner has their results in slots. Elsewhere they are null.
    static let loadingFunctions = [
        Function(
            "linenumber", .scalar, [:], .integer, "The line at which the row of LOAD CSV begins.",
            .values { _, _ in .null }),
        Function("file", .scalar, [:], .string, "The address that LOAD CSV reads.", .values { _, _ in .null }),
    ]
}
