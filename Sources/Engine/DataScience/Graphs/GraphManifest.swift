internal import GraphModel

/// What names a graph within a database.
struct GraphKey: Sendable, Hashable {
    private let userKey: CodeUnitKey
    private let nameKey: CodeUnitKey

    init(user: String, name: String) {
        userKey = CodeUnitKey(user)
        nameKey = CodeUnitKey(name)
    }

    var user: String { userKey.text }
    var name: String { nameKey.text }
}

/// All that is known of a named graph without its data.
struct GraphManifest: Sendable {
    /// The label of nodes without one, and the type of such relationships.
    static let noName: String = "__ALL__"
    /// For the parts of a graph, and for the properties of a type.
    static let nameCountMaximum: Int = 4096
    private static let nameByteCountMaximum: Int = 1024

    /// Random, so no other projection has had it.
    let id: UInt64
    let key: GraphKey
    /// In milliseconds since 1970.
    let createdAt: Int64
    var modifiedAt: Int64
    /// The last transaction that the projection has seen.
    let transaction: TransactionID
    /// False where a projection has given plain integers.
    let hasStoredNodes: Bool
    /// The encoded privileges that have filtered the projection; empty if nothing was hidden.
    let filter: [UInt8]
    let configuration: Value
    /// The nodes come first.
    var parts: [PartForm]

    var nodeCount: Int { parts.first?.nodeCount ?? 0 }
    var relationshipCount: Int { parts.reduce(0) { $0 + $1.relationshipCount } }
    var byteCount: Int { parts.reduce(0) { $0 + $1.byteCount } }

    func parts(_ kind: PartForm.Kind) -> [PartForm] { parts.filter { $0.kind == kind } }

    func part(_ kind: PartForm.Kind, named name: String) throws(GraphError) -> PartForm {
        if let part = parts.first(where: { $0.isNamed(name, as: kind) }) { return part }
        throw GraphError(
            .argumentError,
            "the graph `\(key.name)` has no \(kind.rawValue) `\(name)`: it has \(parts(kind).map(\.name).listed)")
    }

    /// - Parameter names: `*` stands for all.
    func parts(_ kind: PartForm.Kind, named names: [String]) throws(GraphError) -> [PartForm] {
        if names.contains("*") { return parts(kind) }
        let wanted = Set(try names.map { name throws(GraphError) in try part(kind, named: name).id })
        return parts.filter { wanted.contains($0.id) }
    }

    func requireNone(_ kind: PartForm.Kind, named name: String) throws(GraphError) {
        guard parts.contains(where: { $0.isNamed(name, as: kind) }) else { return }
        throw GraphError(
            .argumentError,
            "the \(kind.rawValue) `\(name)` already exists in the graph `\(key.name)`: drop it, or choose another name")
    }

    /// Throws `.argumentError` for a name that is blank or long, or one too many.
    static func requireRoom(forName name: String, after count: Int = 0) throws(GraphError) {
        guard name.contains(where: { !$0.isWhitespace }), name.utf8.count <= nameByteCountMaximum else {
            throw GraphError(
                .argumentError,
                "`\(name.prefix(60))` is no name: one is not blank, and has at most \(nameByteCountMaximum) bytes")
        }
        guard count < nameCountMaximum else {
            throw GraphError(
                .argumentError,
                "with `\(name)`, a graph has more than \(nameCountMaximum) labels, types and properties: project fewer")
        }
    }
}

extension [String] {
    /// For a message.
    var listed: String {
        let shownCount = 20
        if isEmpty { return "none" }
        return prefix(shownCount).map { "`\($0)`" }.joined(separator: ", ") + (count > shownCount ? ", …" : "")
    }

    func has(_ name: String) -> Bool { contains { codeUnitsEqual($0, name) } }
}
