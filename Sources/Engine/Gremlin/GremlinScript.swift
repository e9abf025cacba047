package import GraphModel
package import Storage

/// A script in the part of Gremlin-Groovy that `docs/using/gremlin.md` describes.
///
/// No code of a client is executed. The text is parsed into a tree, and the tree is evaluated over vertices, edges,
/// indexes, pipes and plain values. Everything else is refused with its name and position.
package struct GremlinScript: Sendable {
    private let tree: ScriptTree
    private let body: ScriptTree.Index

    /// - Throws: `.scriptSyntax` when the text is longer than 262144 characters, cannot be parsed, or uses something
    ///   that is not supported.
    package init(_ text: String) throws(GraphError) { (tree, body) = try Parser.parse(text) }

    /// Whether the script calls anything that may change the graph. Such a script should run in a write transaction
    /// from the start. Another script may still turn out to write. Then it throws `.readOnly` in a read transaction.
    package var mayWrite: Bool {
        tree.parts.contains { part in
            guard case .call(_, let name, _, _) = part else { return false }
            guard case .literal(.string(let text)) = tree.parts[name] else { return true }
            return Self.writingMethods.contains(text)
        }
    }

    /// The addresses of the documents that the script loads, if they are constants in its text.
    package var documents: Set<String> {
        var addresses: Set<String> = []
        for case .call(_, let name, let arguments, _) in tree.parts {
            guard case .literal(.string("loadGraphML")) = tree.parts[name], let first = arguments.first,
                case .literal(.string(let address)) = tree.parts[first]
            else { continue }
            addresses.insert(address)
        }
        return addresses
    }

    private static let writingMethods: Set<String> = [
        "addVertex", "addEdge", "removeVertex", "removeEdge", "clear", "createNode", "createRelationshipTo",
        "setProperty",
        "putAt", "removeProperty", "delete", "forNodes", "forRelationships", "createIndex", "createManualIndex",
        "dropIndex",
        "putIfAbsent", "beginTx", "startTransaction", "rollback", "loadGraphML",
    ]

    /// Runs the script and hands its result to `output`. Its changes are part of the transaction.
    ///
    /// - Parameters:
    ///   - parameters: variables that the script has from the start.
    ///   - documents: the documents that `loadGraphML` may load, by their addresses.
    ///   - byteCountMaximum: the most memory that the script may use, in bytes; 0 for no limit. It is estimated.
    ///   - check: called every few thousand steps. It throws to end the script.
    /// - Throws: `.scriptFailure` and `.scriptSyntax` for errors in the script, `.readOnly` when it writes in a read
    ///   transaction, `.queryMemory`, `.executionLimit`, and errors of the graph. The transaction may then have a part
    ///   of the changes, so the caller must roll it back.
    package func run<Output: GremlinOutput>(
        in transaction: Transaction, parameters: [(key: String, value: Value)] = [],
        documents: [String: [UInt8]] = [:], byteCountMaximum: Int = 0,
        into output: inout Output, check: (() throws(GraphError) -> Void)? = nil
    ) throws(GraphError) {
        let memory = Memory(byteCountMaximum: byteCountMaximum, in: transaction.memory)
        defer { memory.clear() }
        let interpreter = try Interpreter(tree, in: transaction, memory, documents: documents, check: check)
        try interpreter.globals.declare("g", .object(.graph))
        for (key, value) in parameters { try interpreter.globals.declare(key, try Item(value, memory)) }
        let result = try interpreter.run(body, interpreter.globals)
        if case .object(.error(let error)) = result { throw error }
        try interpreter.write(result, into: &output)
        if let failure = transaction.failure { throw failure }
    }
}

/// Receives the result of a script, part by part.
package protocol GremlinOutput {
    mutating func value(_ value: Value) throws(GraphError)
    mutating func node(_ id: NodeID) throws(GraphError)
    mutating func relationship(_ id: RelationshipID) throws(GraphError)
    mutating func beginList() throws(GraphError)
    mutating func endList() throws(GraphError)
    mutating func beginObject() throws(GraphError)
    mutating func key(_ key: String) throws(GraphError)
    mutating func endObject() throws(GraphError)
}

extension Interpreter {
    func write<Output: GremlinOutput>(_ item: Item, into output: inout Output, depth: Int = 0) throws(GraphError) {
        try step()
        if depth > 64 { throw fail("the result has more than 64 lists and maps one inside the other") }
        switch item {
        case .null: try output.value(.null)
        case .boolean(let flag): try output.value(.boolean(flag))
        case .integer(let number): try output.value(.integer(number))
        case .float(let number): try output.value(.float(number))
        case .string(let text): try output.value(.string(text))
        case .stored(let value): try output.value(value)
        case .vertex(let id):
            try requireExists(item)
            try output.node(id)
        case .edge(let id):
            try requireExists(item)
            try output.relationship(id)
        case .table(let table):
            // Inside another value a table is written as a list of tables, as in Neo4j 1.8.
            if depth > 0 { try output.beginList() }
            try write(table, into: &output, depth: depth)
            if depth > 0 { try output.endList() }
        case .map(let map):
            try output.beginObject()
            for (key, value) in map.all {
                try output.key(try text(key))
                try write(value, into: &output, depth: depth + 1)
            }
            try output.endObject()
        case .list, .range, .pipe:
            try output.beginList()
            try forEach(item) { element throws(GraphError) in
                try write(element, into: &output, depth: depth + 1)
                return true
            }
            try output.endList()
        case .object(.entry(let entry)):
            try output.beginObject()
            try output.key(try text(entry.key))
            try write(entry.value, into: &output, depth: depth + 1)
            try output.endObject()
        case .closure, .type, .object: try output.value(.string(try text(item)))
        }
    }

    private func write<Output: GremlinOutput>(_ table: TableItem, into output: inout Output, depth: Int)
        throws(GraphError)
    {
        try output.beginObject()
        try output.key("columns")
        try output.beginList()
        for column in table.columns { try output.value(.string(column)) }
        try output.endList()
        try output.key("data")
        try output.beginList()
        for row in table.rows {
            try output.beginList()
            for item in row { try write(item, into: &output, depth: depth + 1) }
            try output.endList()
        }
        try output.endList()
        try output.endObject()
    }
}
