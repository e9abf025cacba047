internal import ProcedureAPI
internal import GraphModel

// `coll.*` of Cypher 25.
extension Function {
    static let collectionFunctions: [Function] = [
        UserFunction("coll.distinct", [.list("list")], .list, "A list without its repetitions.") {
            _, arguments throws(GraphError) in
            var seen: Set<Value> = []
            return .list(try arguments.list(0).filter { seen.insert($0).inserted })
        },
        UserFunction(
            "coll.flatten", [.list("list"), .integer("depth", 1)], .list,
            "A list with the elements of inner lists in their place."
        ) { _, arguments throws(GraphError) in
            arguments[1].isNull ? .null : .list(try arguments.list(0).flattened(depth: position(in: arguments)))
        },
        UserFunction("coll.indexOf", [.list("list"), .any("value")], .integer, "The first index of a value, or -1.") {
            _, arguments throws(GraphError) in
            arguments[1].isNull ? .null : .integer(Int64(try arguments.list(0).firstIndex(of: arguments[1]) ?? -1))
        },
        UserFunction(
            "coll.insert", [.list("list"), .integer("index"), .any("value")], .list,
            "A list with another value at an index."
        ) { _, arguments throws(GraphError) in try splice(arguments, removing: 0, [arguments[2]]) },
        UserFunction("coll.remove", [.list("list"), .integer("index")], .list, "A list without the value at an index.")
        { _, arguments throws(GraphError) in try splice(arguments, removing: 1, []) },
        UserFunction("coll.max", [.list("list")], .any, "The last value in the order of ORDER BY.") {
            _, arguments throws(GraphError) in try arguments.list(0).max(by: Value.ascending) ?? .null
        },
        UserFunction("coll.min", [.list("list")], .any, "The first value in the order of ORDER BY.") {
            _, arguments throws(GraphError) in try arguments.list(0).min(by: Value.ascending) ?? .null
        },
        UserFunction("coll.sort", [.list("list")], .list, "A list in ascending order.") {
            _, arguments throws(GraphError) in .list(try arguments.list(0).sorted(by: Value.ascending))
        },
    ].map { Function($0, .list) }

    /// As in Neo4j, these functions take no float.
    private static func position(in arguments: Arguments) throws(GraphError) -> Int {
        guard case .integer = arguments[1] else { throw arguments.wrong(1, "an integer", arguments[1]) }
        return try arguments.count(1)
    }

    private static func splice(_ arguments: Arguments, removing count: Int, _ new: [Value]) throws(GraphError) -> Value
    {
        if arguments[1].isNull { return .null }
        let (list, index) = (try arguments.list(0), try position(in: arguments))
        guard index <= list.count - count else {
            throw arguments.invalid("index \(index) is beyond a list of \(list.count)")
        }
        return .list(Array(list[..<index]) + new + Array(list[(index + count)...]))
    }
}
