internal import GraphModel
internal import ProcedureAPI

/// `apoc.coll.sort*`
enum SortFunctions {
    /// A key of maps or entities. They are sorted in descending order of it, or in ascending order if `^` stands before it.
    private struct SortKey {
        let name: String
        let isAscending: Bool

        init(_ written: String) {
            isAscending = written.unicodeScalars.first == "^"
            name = String(scalars: written.unicodeScalars.dropFirst(isAscending ? 1 : 0))
        }

        /// Negative if `a` comes first. Unlike in ORDER BY, null is the least value.
        func order(_ a: Value, _ b: Value) -> Int {
            let ascending = a.isNull || b.isNull ? (a.isNull ? 0 : 1) - (b.isNull ? 0 : 1) : a.order(b)
            return isAscending ? ascending : -ascending
        }
    }

    static let all: [UserFunction] = [
        UserFunction("apoc.coll.sort", [.list("coll")], .list, traits: .takesNull, "A list in ascending order.") {
            context, arguments throws(GraphError) in .list(try sorted(arguments.list(0), context, by: Value.ascending))
        },
        byOneKey("sortMaps"), byOneKey("sortNodes"),
        UserFunction(
            "apoc.coll.sortMulti",
            [.list("coll"), .strings("orderFields", .list([])), .integer("limit", -1), .integer("skip", 0)],
            .list, traits: .readsEntities,
            "A part of a list in descending order of several keys; ascending by those with `^` before them."
        ) { context, arguments throws(GraphError) in
            let ordered = try sorted(arguments.list(0), by: arguments.strings(1).map(SortKey.init), context)
            let limit = try arguments.integer(2)
            return .list(Array(try ordered.dropFirst(arguments.count(3)).prefix(limit < 0 ? .max : Int(limit))))
        },
    ]

    /// The query may end between two comparisons.
    static func sorted<Element>(
        _ list: [Element], _ context: any ProcedureContext, by isLess: (Element, Element) -> Bool
    ) throws(GraphError) -> [Element] {
        do {
            return try list.sorted { a, b in
                try context.step(1)
                return isLess(a, b)
            }
        } catch {
            throw error as? GraphError ?? GraphError(.executionLimit, "\(error)")
        }
    }

    private static func byOneKey(_ name: String) -> UserFunction {
        UserFunction(
            "apoc.coll.\(name)", [.list("coll"), .string("prop")], .list, traits: [.takesNull, .readsEntities],
            "A list in descending order of a key; ascending with `^` before it."
        ) { context, arguments throws(GraphError) in
            .list(try sorted(arguments.list(0), by: [SortKey(arguments.string(1))], context))
        }
    }

    private static func sorted(_ list: [Value], by keys: [SortKey], _ context: any ProcedureContext) throws(GraphError)
        -> [Value]
    {
        var meter = context.makeMeter()
        // For each element, the value of each key.
        var values: [Value] = []
        for element in list {
            let properties = MapValue(try context.properties(of: element))
            context.releaseReads()
            for key in keys {
                let value = properties[key.name] ?? .null
                try meter.add(value.byteCount + ValueFootprint.element)
                values.append(value)
            }
        }
        let order = try sorted(Array(list.indices), context) { a, b in
            for (index, key) in keys.enumerated() {
                let order = key.order(values[a * keys.count + index], values[b * keys.count + index])
                if order != 0 { return order < 0 }
            }
            return false
        }
        return order.map { list[$0] }
    }
}
