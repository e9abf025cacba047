internal import FileSystem
internal import GraphModel
internal import Storage

/// One file of rows for neo4j-admin. Each name has one column there, and so one type. The header is written last, into a file
/// of its own, and earlier rows lack the later columns.
final class AdminTable {
    typealias Row = [(name: String, cell: AdminCell)]

    let isOfNodes: Bool
    let file: ExportFile
    let headerPath: String
    private var columns: [(name: String, type: String)] = []
    private var places: [CodeUnitKey: Int] = [:]

    /// - Parameter path: without an ending.
    init(_ path: String, isOfNodes: Bool, isPacked: Bool) throws(GraphError) {
        self.isOfNodes = isOfNodes
        headerPath = path + "-header.csv"
        file = try ExportFile(path + (isPacked ? ".csv.gz" : ".csv"), isPacked: isPacked)
    }

    /// As neo4j-admin is told of it, in its directory.
    var argument: String {
        "--\(isOfNodes ? "nodes" : "relationships")=\(lastPathComponent(of: headerPath)),\(lastPathComponent(of: file.path))"
    }

    func fits(_ row: Row) -> Bool {
        row.allSatisfy { name, cell in places[CodeUnitKey(name)].map { columns[$0].type == cell.type } ?? true }
    }

    /// - Parameter leading: the id and the labels, or both nodes and the type.
    func add(_ leading: [String], _ row: Row) throws(GraphError) {
        invariant(fits(row), "a name would have two columns")
        var fields = leading.map { $0.isEmpty ? "" : Self.quoted($0) }
        for (name, cell) in row {
            let place = leading.count + self.place(of: name, cell.type)
            if place >= fields.count { fields += repeatElement("", count: place + 1 - fields.count) }
            fields[place] = Self.quoted(cell.text)
        }
        try file.write(Array((fields.joined(separator: ",") + "\n").utf8))
    }

    private func place(of name: String, _ type: String) -> Int {
        if let known = places[CodeUnitKey(name)] { return known }
        places[CodeUnitKey(name)] = columns.count
        columns.append((name, type))
        return columns.count - 1
    }

    func finish() throws(GraphError) {
        let leading = isOfNodes ? [":ID", ":LABEL"] : [":START_ID", ":END_ID", ":TYPE"]
        let header = (leading + columns.map { "\($0.name):\($0.type)" }).joined(separator: ",") + "\n"
        try file.finish()
        try translatingErrors(of: POSIXFileSystem().replace(headerPath, with: Array(header.utf8)))
    }

    private static func quoted(_ text: String) -> String { "\"" + text.replacingScalar("\"", with: "\"\"") + "\"" }
}
