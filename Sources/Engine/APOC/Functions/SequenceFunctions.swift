internal import GraphModel
internal import ProcedureAPI

/// The part of `apoc.coll.*` that depends on the places of the elements.
enum SequenceFunctions {
    static let all: [UserFunction] = [
        UserFunction("apoc.coll.runningTotal", [.list("list")], .list, "The sum of the numbers up to each place.") {
            _, arguments throws(GraphError) in try runningTotals(arguments)
        },
        UserFunction(
            "apoc.coll.dropDuplicateNeighbors", [.list("list")], .list,
            "A list without the elements that equal the one before them."
        ) { _, arguments throws(GraphError) in
            var kept: [Value] = []
            for element in try arguments.list(0) where element != kept.last { kept.append(element) }
            return .list(kept)
        },
        UserFunction("apoc.coll.pairWithOffset", offsetParameters, .list, offsetSummary) {
            context, arguments throws(GraphError) in try pairsWithOffset(context, arguments)
        },
        UserFunction(
            "apoc.coll.containsSorted", [.list("coll"), .any("value")], .boolean, traits: .takesNull,
            "Whether a list in ascending order has a value."
        ) { _, arguments throws(GraphError) in .boolean(try isFound(arguments[1], inSorted: arguments.list(0))) },
        UserFunction(
            "apoc.coll.containsAllSorted", [.list("coll1"), .list("coll2")], .boolean, traits: .takesNull,
            "Whether a list in ascending order has all elements of another."
        ) { context, arguments throws(GraphError) in
            if arguments[0].isNull || arguments[1].isNull { return .boolean(false) }
            let sorted = try arguments.list(0)
            for wanted in try arguments.list(1) {
                try context.step(1)
                if !isFound(wanted, inSorted: sorted) { return .boolean(false) }
            }
            return .boolean(true)
        },
    ]

    static let procedures: [UserProcedure] = [
        UserProcedure("apoc.coll.pairWithOffset", offsetParameters, gives: ["value": .list], offsetSummary) {
            context, arguments throws(GraphError) in try pairsWithOffset(context, arguments).asList.map { [$0] }
        },
        UserProcedure(
            "apoc.coll.zipToRows", [.list("list1"), .list("list2")], Field.list(["value": .list]), .read,
            "A row with a pair of elements for each index of the first list.",
            .stream { _, arguments, emit throws(GraphError) in
                var seconds = try arguments.list(1)[...]
                for first in try arguments.list(0) {
                    guard try emit([.list([first, seconds.popFirst() ?? .null])]) else { return }
                }
            }),
        elements,
    ]

    private static let offsetParameters: [Parameter] = [.list("coll"), .integer("offset")]
    private static let offsetSummary: String = "Each element with the one that stands so many places later, or null."

    /// The endings of the columns of `apoc.coll.elements`, with their types.
    private static let columnKinds: [(suffix: String, type: SignatureType)] = [
        ("", .any), ("s", .string), ("i", .integer), ("f", .float), ("b", .boolean), ("l", .list), ("m", .map),
        ("n", .node), ("r", .relationship), ("p", .path),
    ]
    private static let columnCountOfKind: Int = 10

    private static let elements: UserProcedure = UserProcedure(
        "apoc.coll.elements", [.list("coll"), .integer("limit", -1), .integer("offset", 0)],
        columnKinds.flatMap { suffix, type in
            (1...columnCountOfKind).map { Field(name: "_\($0)\(suffix)", type: type, visibility: .always) }
        } + Field.list(["elements": .integer]), .read,
        "Up to ten elements of a list as columns, and again in columns of their types.",
        .rows { _, arguments throws(GraphError) in
            let limit = Int(try arguments.integer(1))
            let count = limit < 0 ? columnCountOfKind : min(limit, columnCountOfKind)
            let chosen = Array(try arguments.list(0).dropFirst(arguments.count(2)).prefix(count))
            let padded = chosen + repeatElement(.null, count: columnCountOfKind - chosen.count)
            return [columnKinds.flatMap { kind in padded.map { value($0, as: kind.type) } } + [.count(chosen.count)]]
        })

    /// Null for a value of another type.
    private static func value(_ value: Value, as type: SignatureType) -> Value {
        switch (type, value) {
        case (.integer, _): value.coercedInteger.map(Value.integer) ?? .null
        case (.float, _): value.asDouble.map(Value.float) ?? .null
        case (.any, _), (.string, .string), (.boolean, .boolean), (.list, .list), (.map, .map), (.node, .node),
            (.relationship, .relationship), (.path, .path):
            value
        default: .null
        }
    }

    /// A whole sum is an integer. Null for an empty list.
    private static func runningTotals(_ arguments: Arguments) throws(GraphError) -> Value {
        var totals: [Value] = []
        for element in try arguments.list(0) {
            guard let number = element.asDouble else { throw arguments.wrong(0, "a list of numbers", element) }
            let total = totals.last ?? .integer(0)
            if case .integer(let sum) = total, case .integer(let addend) = element,
                let exact = Int64(exactly: Int128(sum) + Int128(addend))
            {
                totals.append(.integer(exact))
            } else {
                totals.append(Value.float((total.asDouble ?? 0) + number).asIntegerIfWhole)
            }
        }
        return totals.isEmpty ? .null : .list(totals)
    }

    private static func pairsWithOffset(_ context: any ProcedureContext, _ arguments: Arguments) throws(GraphError)
        -> Value
    {
        let list = try arguments.list(0)
        let offset = min(Int(try arguments.integer(1)), list.count)
        return try context.list(count: list.count) { place in
            let other = place + offset
            return .list([list[place], list.indices.contains(other) ? list[other] : .null])
        }
    }

    /// By binary search. Null is never found.
    private static func isFound(_ wanted: Value, inSorted list: [Value]) -> Bool {
        var range = list.indices
        while !range.isEmpty, !wanted.isNull {
            let middle = (range.lowerBound + range.upperBound - 1) / 2
            let order = list[middle].order(wanted, by: .codePoint)
            if order == 0 { return true }
            range = order < 0 ? middle + 1..<range.upperBound : range.lowerBound..<middle
        }
        return false
    }
}
