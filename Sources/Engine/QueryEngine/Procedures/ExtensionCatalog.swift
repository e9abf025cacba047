package import GraphModel
package import ProcedureAPI

/// The procedures and functions that a program adds to one engine. Their names have a namespace.
///
/// One with a built-in name replaces the built-in one, unless the name is among the ``ReservedNames``. So a program that has
/// filled a gap still starts when a release closes it.
package final class ExtensionCatalog: Sendable {
    package static let empty = ExtensionCatalog()

    /// By their names in lower case.
    let procedures: [String: Procedure]
    let functions: [String: Function]

    private init() { (procedures, functions) = ([:], [:]) }

    /// Throws `.argumentError` for a name that is taken or has no namespace.
    package init(_ procedures: [UserProcedure], _ functions: [UserFunction]) throws(GraphError) {
        self.procedures = try Self.table(procedures.map { ($0.name, Procedure($0)) }, ReservedNames.procedures)
        self.functions = try Self.table(functions.map { ($0.name, Function($0, .added)) }, ReservedNames.functions)
    }

    private static func table<T>(_ entries: [(String, T)], _ reserved: Set<Substring>) throws(GraphError) -> [String: T]
    {
        var table: [String: T] = [:]
        for (name, entry) in entries {
            guard name.contains(".") else {
                throw GraphError(.argumentError, "`\(name)` needs a namespace, as in app.\(name)")
            }
            let isFree = !reserved.contains(Substring(name.lowercased()))
            guard isFree, table.updateValue(entry, forKey: name.lowercased()) == nil else {
                throw GraphError(.argumentError, "`\(name)` is defined already: choose another name")
            }
        }
        return table
    }

    func procedure(named name: String) -> Procedure? { procedures[name.lowercased()] ?? Procedure.find(name) }

    /// With the built-in ones.
    var allProcedures: [Procedure] {
        let builtIn = Procedure.all.filter { procedures[$0.name.lowercased()] == nil }
        return (builtIn + procedures.values).sorted { $0.name < $1.name }
    }

    var allFunctions: [FunctionDescription] {
        let own = functions.values.map {
            FunctionDescription(name: $0.name, category: "", signature: $0.signature, summary: $0.summary)
        }
        let builtIn = FunctionDescription.all.filter { functions[$0.name.lowercased()] == nil }
        return (builtIn + own).sorted { $0.name.lowercased() < $1.name.lowercased() }
    }
}

extension Frame {
    var extensions: ExtensionCatalog {
        (control.surroundings as? any OperatedSurroundings)?.operations.extensions ?? .empty
    }
}
