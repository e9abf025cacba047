internal import ProcedureAPI
package import QueryEngine
package import Security

/// What a client needs where it has to log in. Each permission includes those before it.
public struct Permission: Sendable {
    package let privilege: Privilege

    /// No login. Procedures and functions need one nevertheless.
    public static let anybody = Permission(privilege: .anybody)
    public static let anyUser = Permission(privilege: .anyUser)
    public static let read = Permission(privilege: .read)
    public static let write = Permission(privilege: .write)
    public static let changeSchema = Permission(privilege: .changeSchema)
    public static let administer = Permission(privilege: .operate)
}

/// A program's own procedures and functions. Give every member of a cluster the same ones.
///
/// Names need a namespace, as in `app.greet`. A body may run again after a conflict, so it must have no effects outside the graph.
public struct CypherExtensions: Sendable {
    private var procedures: [UserProcedure] = []
    private var functions: [UserFunction] = []
    /// Thrown when the database is opened.
    private var mistake: GraphError?

    public init() {}

    /// Adds a procedure for `CALL`. Optional parameters at the end may be left out.
    ///
    /// - Parameter body: returns rows with a value for each name in `yields`.
    public mutating func addProcedure<each Argument: ValueDecodable & SendableMetatype>(
        _ name: String, parameters: [String] = [], yields: [String] = [], writes: Bool = false,
        needs permission: Permission, summary: String = "",
        _ body: @escaping @Sendable (CallContext, repeat each Argument) throws -> [[Value]]
    ) {
        var types: [any ValueDecodable.Type] = []
        repeat types.append((each Argument).self)
        let run = UserProcedure.Body.rows { context, arguments throws(GraphError) in
            var reader = ArgumentReader(arguments)
            let rows = try CallContext(context, mayWrite: writes).run(name) {
                try body($0, repeat reader.next((each Argument).self))
            }
            guard let wrong = rows.first(where: { $0.count != yields.count }) else { return rows }
            throw GraphError(
                .procedureCallFailed, "\(name) yields \(yields.count) columns, and returned a row of \(wrong.count)")
        }
        let (signature, fields) = (
            signature(name, parameters, types), yields.map { Field(name: $0, type: .any, visibility: .always) }
        )
        procedures.append(
            UserProcedure(
                name, signature, fields, writes ? .write : .read,
                needs: max(permission.privilege, writes ? .write : .anyUser), summary, run))
    }

    /// Adds a function. Its result may depend only on the arguments and the graph. A null argument gives null, unless its type is optional.
    public mutating func addFunction<each Argument: ValueDecodable & SendableMetatype>(
        _ name: String, parameters: [String] = [], needs permission: Permission = .read, summary: String = "",
        _ body: @escaping @Sendable (CallContext, repeat each Argument) throws -> Value
    ) {
        var types: [any ValueDecodable.Type] = []
        repeat types.append((each Argument).self)
        let (signature, strict) = (
            signature(name, parameters, types), types.indices.filter { types[$0].decode(.null) == nil }
        )
        functions.append(
            UserFunction(name, signature, .any, traits: .takesNull, summary) { context, arguments throws(GraphError) in
                try context.require(permission.privilege)
                if strict.contains(where: { arguments[$0].isNull }) { return .null }
                var reader = ArgumentReader(arguments)
                return try CallContext(context, mayWrite: false).run(name) {
                    try body($0, repeat reader.next((each Argument).self))
                }
            })
    }

    package func makeCatalog() throws(GraphError) -> ExtensionCatalog {
        if let mistake { throw mistake }
        return try ExtensionCatalog(procedures, functions)
    }

    private mutating func signature(_ name: String, _ names: [String], _ types: [any ValueDecodable.Type])
        -> [Parameter]
    {
        if names.count != types.count {
            mistake = GraphError(
                .argumentError, "\(name) names \(names.count) parameters, and its body takes \(types.count)")
            return []
        }
        let known: [(Any.Type, SignatureType)] = [
            (Bool.self, .boolean), (Int.self, .integer), (Int64.self, .integer), (Double.self, .float),
            (String.self, .string), (NodeID.self, .node), (RelationshipID.self, .relationship), (Path.self, .path),
            ([String].self, .strings),
        ]
        let lastRequired = types.lastIndex { !($0 is any ExpressibleByNilLiteral.Type) } ?? -1
        return types.enumerated().map { index, type in
            Parameter(
                names[index], known.first { $0.0 == type }?.1 ?? .any, byDefault: index > lastRequired ? .null : nil)
        }
    }
}

private struct ArgumentReader {
    private let arguments: Arguments
    private var index = 0

    init(_ arguments: Arguments) { self.arguments = arguments }

    mutating func next<T: ValueDecodable>(_ type: T.Type) throws -> T {
        defer { index += 1 }
        guard let value = T.decode(arguments[index]) else { throw arguments.wrong(index, "\(type)", arguments[index]) }
        return value
    }
}
