internal import FileSystem
internal import GraphModel
internal import Storage
internal import Transfer

/// A directory for `neo4j-admin database import full`: files of rows, its arguments, and a script for afterwards.
struct AdminExport: ExportFormat {
    static let argumentsName: String = "import.args"
    static let scriptName: String = "after-import.cypher"

    private struct Group: Hashable {
        let isOfNodes: Bool
        /// The first label, or the type. Empty for all that come when there are many groups.
        let name: CodeUnitKey
    }

    private let directory: String
    private let isPacked: Bool
    private var tables: [AdminTable] = []
    /// A group has several tables where a property has values of several types.
    private var groups: [Group: [AdminTable]] = [:]
    private var amendments: AdminAmendments
    private var rules: [GraphLine.Rule] = []
    private var losses: LossesInNeo4j = LossesInNeo4j()

    private static let groupCountMaximum: Int = 200
    /// Each is an open file.
    private static let tableCountMaximum: Int = 800

    init(_ directory: String, isPacked: Bool) throws(GraphError) {
        self.directory = directory
        self.isPacked = isPacked
        try ExportFile.requireEmpty(directory)
        amendments = try AdminAmendments(directory + "/" + Self.scriptName)
    }

    var notes: [String] { losses.notes }

    mutating func take(_ rule: GraphLine.Rule) { rules.append(rule) }

    mutating func take(_ node: GraphLine.Node) throws(GraphError) {
        // Blanks at the ends of labels are dropped by some readers.
        let isLate = { (label: String) in AdminCell.hasSeparator(label) || label.first == " " || label.last == " " }
        let lateLabels = node.labels.filter(isLate)
        var labels = node.labels.filter { !isLate($0) }
        var (row, rest) = split(node.properties)
        if !rest.isEmpty || !lateLabels.isEmpty {
            try amendments.amend(node: node.id, labels: lateLabels, rest)
            labels.append(AdminAmendments.labelName)
            row += Self.mark(node.id)
        }
        let table = try table(for: row, isOfNodes: true, named: node.labels.first ?? "")
        try table.add([node.id, labels.joined(separator: String(AdminCell.separator))], row)
    }

    mutating func take(_ relationship: GraphLine.Relationship) throws(GraphError) {
        var (row, rest) = split(relationship.properties)
        if !rest.isEmpty {
            try amendments.amend(relationship: relationship.id, type: relationship.type, rest)
            row += Self.mark(relationship.id)
        }
        let table = try table(for: row, isOfNodes: false, named: relationship.type)
        try table.add([relationship.start.id, relationship.end.id, relationship.type], row)
    }

    /// The properties that fields can hold, and the others.
    private mutating func split(_ properties: [(name: String, value: Value)])
        -> (row: AdminTable.Row, rest: [(name: String, value: Value)])
    {
        var row: AdminTable.Row = []
        var rest: [(name: String, value: Value)] = []
        for property in properties {
            let cell = AdminCell(property.value, named: property.name)
            if let cell { row.append((property.name, cell)) } else { rest.append(property) }
            losses.note([property], makesListsOfBytes: cell == nil)
        }
        return (row, rest)
    }

    private static func mark(_ id: String) -> AdminTable.Row {
        let name = AdminAmendments.propertyName
        return AdminCell(.string(id), named: name).map { [(name, $0)] } ?? []
    }

    private mutating func table(for row: AdminTable.Row, isOfNodes: Bool, named name: String) throws(GraphError)
        -> AdminTable
    {
        var group = Group(isOfNodes: isOfNodes, name: CodeUnitKey(name))
        if groups[group] == nil, groups.count >= Self.groupCountMaximum {
            group = Group(isOfNodes: isOfNodes, name: CodeUnitKey(""))
        }
        if let fitting = groups[group]?.first(where: { $0.fits(row) }) { return fitting }
        guard tables.count < Self.tableCountMaximum else {
            throw GraphError(
                .argumentError,
                "the types of the properties would take over \(Self.tableCountMaximum) files: use --format neo4j-cypher"
            )
        }
        let path = "\(directory)/\(isOfNodes ? "nodes" : "relationships")-\(tables.count + 1)"
        let table = try AdminTable(path, isOfNodes: isOfNodes, isPacked: isPacked)
        tables.append(table)
        groups[group, default: []].append(table)
        return table
    }

    mutating func finish() throws(GraphError) -> (paths: [String], byteCount: UInt64) {
        if tables.isEmpty { _ = try table(for: [], isOfNodes: true, named: "") }
        for table in tables { try table.finish() }
        try amendments.finish(with: rules.filter { !$0.needsEnterprise })
        let scripts = [amendments.file.path] + (try losses.setAside(rules, beside: amendments.file.path))
        let options = ["--array-delimiter=U+01C1", "--multiline-fields=true"]
        let arguments = (options + tables.map(\.argument)).map { $0 + "\n" }.joined()
        let argumentsPath = directory + "/" + Self.argumentsName
        try translatingErrors(of: POSIXFileSystem().replace(argumentsPath, with: Array(arguments.utf8)))
        let paths = tables.flatMap { [$0.headerPath, $0.file.path] } + [argumentsPath] + scripts
        return (paths, tables.reduce(amendments.file.byteCount) { $0 + $1.file.byteCount })
    }

    mutating func discard() {
        for table in tables { table.file.discard() }
        amendments.file.discard()
    }
}
