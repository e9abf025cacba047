internal import GraphModel
internal import ProcedureAPI

/// `apoc.coll.*`. Where APOC returns a set in any order, these keep the order of the input.
enum CollectionFunctions {
    static let all = sets + searches + shapes + numbers + [isEqualCollection, sumLongs]

    private static let isEqualCollection = UserFunction(
        "apoc.coll.isEqualCollection", [.list("coll"), .list("values")], .boolean, traits: .takesNull,
        "Whether two lists have the same elements equally often, in any order."
    ) { context, arguments throws(GraphError) in
        if arguments[0].isNull || arguments[1].isNull { return .boolean(arguments[0].isNull && arguments[1].isNull) }
        let first = try SortFunctions.sorted(arguments.list(0), context, by: Value.ascending)
        let second = try SortFunctions.sorted(arguments.list(1), context, by: Value.ascending)
        return .boolean(first.elementsEqual(second) { $0.order($1, by: .codePoint) == 0 })
    }

    private static let sumLongs = UserFunction(
        "apoc.coll.sumLongs", [.list("coll")], .integer, "The sum of the whole parts of some numbers."
    ) { _, arguments throws(GraphError) in
        var sum: Int128 = 0
        for element in try arguments.list(0) {
            let whole =
                if case .integer(let number) = element { number } else {
                    element.asDouble.flatMap { Int64(exactly: $0.rounded(.towardZero)) }
                }
            guard let whole else { throw arguments.wrong(0, "a list of numbers in the range of integers", element) }
            sum += Int128(whole)
        }
        guard let result = Int64(exactly: sum) else {
            throw arguments.invalid("the sum is too large for an integer: use apoc.coll.sum")
        }
        return .integer(result)
    }

    private static let toSet =
        UserFunction("apoc.coll.toSet", [.list("coll")], .list, "A list without its repetitions.") {
            context, arguments throws(GraphError) in .list(try ListSets(context).distinct(arguments.list(0)))
        }

    private static let sets: [UserFunction] = [
        toSet, toSet.named("apoc.convert.toSet"),
        joining("union", "The distinct elements of two lists.") { sets, first, second throws(GraphError) in
            try sets.distinct(first + second)
        },
        joining("unionAll", "Two lists, one after the other.") { _, first, second in first + second },
        combining("intersection", "The distinct elements that both lists have.") {
            sets, first, second throws(GraphError) in
            try sets.elements(of: sets.distinct(first), in: second, arePresent: true)
        },
        combining("subtract", "The distinct elements that only the first list has.") {
            sets, first, second throws(GraphError) in
            try sets.elements(of: sets.distinct(first), in: second, arePresent: false)
        },
        combining("removeAll", "The elements that only the first list has.") { sets, first, second throws(GraphError) in
            try sets.elements(of: first, in: second, arePresent: false)
        },
        joining("disjunction", "The distinct elements that only one list has.") {
            sets, first, second throws(GraphError) in
            let onlyFirst = try sets.elements(of: first, in: second, arePresent: false)
            let onlySecond = try sets.elements(of: second, in: first, arePresent: false)
            return try sets.distinct(onlyFirst + onlySecond)
        },
        UserFunction(
            "apoc.coll.duplicates", [.list("coll")], .list, traits: .takesNull,
            "The elements that occur more than once."
        ) { context, arguments throws(GraphError) in
            .list(try ListSets(context).frequencies(arguments.list(0)).filter { $0.count > 1 }.map(\.item))
        },
        counting("frequencies", countMinimum: 1, "Each distinct `item` with its `count`."),
        counting("duplicatesWithCount", countMinimum: 2, "Each `item` that occurs more than once, with its `count`."),
        UserFunction(
            "apoc.coll.frequenciesAsMap", [.list("coll")], .map, traits: .takesNull, "How often each element occurs."
        ) { context, arguments throws(GraphError) in
            .merged(try ListSets(context).frequencies(arguments.list(0)).map { ($0.javaText, .count($1)) })
        },
    ]

    private static let searches: [UserFunction] = [
        UserFunction(
            "apoc.coll.contains", [.list("coll"), .any("value")], .boolean, traits: .takesNull,
            "Whether a list has a value."
        ) { _, arguments throws(GraphError) in .boolean(try arguments.list(0).contains(where: arguments[1].isFound)) },
        UserFunction(
            "apoc.coll.containsAll", [.list("coll1"), .list("coll2")], .boolean, traits: .takesNull,
            "Whether a list has all elements of another."
        ) { context, arguments throws(GraphError) in
            let list = try arguments.list(0)
            let missing = try ListSets(context).elements(of: arguments.list(1), in: list, arePresent: false)
            let wantsNull = try arguments.list(1).contains(where: \.isNull)
            return .boolean(!list.isEmpty && !arguments[1].isNull && missing.isEmpty && !wantsNull)
        },
        UserFunction(
            "apoc.coll.containsDuplicates", [.list("coll")], .boolean, traits: .takesNull,
            "Whether an element occurs more than once."
        ) { context, arguments throws(GraphError) in
            let list = try arguments.list(0)
            return .boolean(try ListSets(context).distinct(list).count < list.count)
        },
        UserFunction(
            "apoc.coll.different", [.list("coll")], .boolean, traits: .takesNull, "Whether no element occurs twice."
        ) { context, arguments throws(GraphError) in
            let list = try arguments.list(0)
            let distinctCount = try ListSets(context).distinct(list).count
            return .boolean(!arguments[0].isNull && distinctCount == list.count)
        },
        UserFunction(
            "apoc.coll.indexOf", [.list("coll"), .any("value")], .integer, traits: .takesNull,
            "The first index of a value, or -1."
        ) { _, arguments throws(GraphError) in
            .count(try arguments.list(0).firstIndex(where: arguments[1].isFound) ?? -1)
        },
        UserFunction(
            "apoc.coll.occurrences", [.list("coll"), .any("item")], .integer, traits: .takesNull,
            "How often a value occurs."
        ) { _, arguments throws(GraphError) in .count(try arguments.list(0).count(where: arguments[1].isFound)) },
        UserFunction("apoc.coll.randomItem", [.list("coll")], .any, traits: .volatile, "A random element.") {
            _, arguments throws(GraphError) in try arguments.list(0).randomElement() ?? .null
        },
    ]

    private static let shapes: [UserFunction] = [
        UserFunction(
            "apoc.coll.shuffle", [.list("coll")], .list, traits: [.volatile, .takesNull], "A list in random order."
        ) { context, arguments throws(GraphError) in .list(try shuffled(arguments.list(0), context)) },
        UserFunction(
            "apoc.coll.randomItems", [.list("coll"), .integer("itemCount"), .boolean("allowRepick", false)], .list,
            traits: [.volatile, .takesNull], "Some random elements; with `allowRepick` one may come several times."
        ) { context, arguments throws(GraphError) in
            let list = try arguments.list(0)
            let count = list.isEmpty ? 0 : max(0, Int(try arguments.integer(1)))
            guard try arguments.boolean(2) else { return .list(Array(try shuffled(list, context).prefix(count))) }
            return try context.list(count: bounded(count, arguments)) { _ in list[.random(in: list.indices)] }
        },
        UserFunction(
            "apoc.coll.fill", [.string("item"), .integer("count")], .list, traits: .takesNull,
            "A list with one value several times."
        ) { context, arguments throws(GraphError) in
            try context.list(count: bounded(arguments.count(1), arguments)) { _ in arguments[0] }
        },
        UserFunction(
            "apoc.coll.insertAll", [.list("coll"), .integer("index"), .list("values")], .list,
            "A list with further elements at an index."
        ) { _, arguments throws(GraphError) in
            var list = try arguments.list(0)
            let index = Int(try arguments.integer(1))
            if (0...list.count).contains(index) { list.insert(contentsOf: try arguments.list(2), at: index) }
            return .list(list)
        },
        UserFunction(
            "apoc.coll.flatten", [.list("coll"), .boolean("recursive", false)], .list, traits: .takesNull,
            "A list with the elements of inner lists in their place."
        ) { _, arguments throws(GraphError) in
            .list(try arguments.list(0).flattened(depth: arguments.boolean(1) ? .max : 1))
        },
        UserFunction(
            "apoc.coll.zip", [.list("list1"), .list("list2")], .list,
            "Pairs of the elements at each index of the first list."
        ) { context, arguments throws(GraphError) in
            arguments[1].isNull ? .null : try pairs(arguments.list(0)[...], arguments.list(1)[...], context)
        },
        UserFunction("apoc.coll.pairs", [.list("list")], .list, "Each element with the next one; the last with null.") {
            context, arguments throws(GraphError) in
            try pairs(arguments.list(0)[...], arguments.list(0).dropFirst(), context)
        },
        UserFunction("apoc.coll.pairsMin", [.list("list")], .list, "Each element but the last with the next one.") {
            context, arguments throws(GraphError) in
            try pairs(arguments.list(0).dropLast(), arguments.list(0).dropFirst(), context)
        },
        UserFunction(
            "apoc.coll.partition", [.list("coll"), .integer("batchSize")], .list, traits: .takesNull,
            "A list cut into lists of a size."
        ) { context, arguments throws(GraphError) in try partition(arguments, context) },
        UserFunction(
            "apoc.coll.set", [.list("coll"), .integer("index"), .any("value")], .list,
            "A list with one element replaced."
        ) { _, arguments throws(GraphError) in try splice(arguments, removing: 1, [arguments[2]]) },
        UserFunction(
            "apoc.coll.insert", [.list("coll"), .integer("index"), .any("value")], .list,
            "A list with another element at an index."
        ) { _, arguments throws(GraphError) in try splice(arguments, removing: 0, [arguments[2]]) },
        UserFunction(
            "apoc.coll.remove", [.list("coll"), .integer("index"), .integer("length", 1)], .list,
            "A list without the elements from an index."
        ) { _, arguments throws(GraphError) in try splice(arguments, removing: max(0, Int(arguments.integer(2))), []) },
        UserFunction(
            "apoc.coll.combinations", [.list("coll"), .integer("minSelect"), .integer("maxSelect", -1)], .list,
            traits: .takesNull, "All ways to choose from `minSelect` to `maxSelect` elements."
        ) { context, arguments throws(GraphError) in
            let list = try arguments.list(0)
            let least = Int(try arguments.integer(1))
            let most = try arguments.integer(2) == -1 ? least : Int(arguments.integer(2))
            guard least >= 1, least <= most, most <= list.count else { return .list([]) }
            return .list(try combinations(of: list, sizes: least...most, context))
        },
    ]

    private static let numbers: [UserFunction] = [
        UserFunction("apoc.coll.min", [.list("values")], .any, "The least element.") {
            _, arguments throws(GraphError) in
            try arguments.list(0).filter { !$0.isNull }.min(by: Value.ascending) ?? .null
        },
        UserFunction("apoc.coll.max", [.list("values")], .any, "The greatest element.") {
            _, arguments throws(GraphError) in
            try arguments.list(0).filter { !$0.isNull }.max(by: Value.ascending) ?? .null
        },
        summing("sum", "The sum of numbers, as a float.") { sum, _ in sum }, summing("avg", "The mean of numbers.", /),
        UserFunction(
            "apoc.coll.stdev", [.list("list"), .boolean("isBiasCorrected", true)], .any,
            "The standard deviation of numbers, as a sample or as a whole population; an integer if it is whole."
        ) { _, arguments throws(GraphError) in
            let numbers = try arguments.numbers(0)
            if numbers.isEmpty { return .null }
            let mean = numbers.reduce(0, +) / Double(numbers.count)
            let squares = numbers.reduce(0) { $0 + ($1 - mean) * ($1 - mean) }
            let divisor = try arguments.boolean(1) ? max(1, numbers.count - 1) : numbers.count
            return Value.float((squares / Double(divisor)).squareRoot()).asIntegerIfWhole
        },
    ]

    static let procedures = [
        UserProcedure(
            "apoc.coll.partition", [.list("coll"), .integer("batchSize")], gives: ["value": .list],
            "A list cut into lists of a size."
        ) { context, arguments throws(GraphError) in try partition(arguments, context).asList.map { [$0] } },
        UserProcedure(
            "apoc.coll.split", [.list("coll"), .any("value")], gives: ["value": .list],
            "The parts of a list between the occurrences of a value. Empty ones are left out."
        ) { _, arguments throws(GraphError) in
            try arguments.list(0).split(whereSeparator: arguments[1].isFound).map { [.list(Array($0))] }
        },
    ]

    private typealias Combination = @Sendable (ListSets, [Value], [Value]) throws(GraphError) -> [Value]

    private static func combining(
        _ name: String, _ summary: String, _ body: @escaping Combination
    ) -> UserFunction {
        UserFunction(
            "apoc.coll.\(name)", [.list("list1"), .list("list2")], .list,
            traits: ["subtract", "removeAll"].contains(name) ? [] : .takesNull, summary
        ) { context, arguments throws(GraphError) in
            .list(try body(ListSets(context), arguments.list(0), arguments.list(1)))
        }
    }

    /// Where one list is null, the result is the other argument as it is.
    private static func joining(
        _ name: String, _ summary: String, _ body: @escaping Combination
    ) -> UserFunction {
        UserFunction("apoc.coll.\(name)", [.list("list1"), .list("list2")], .list, traits: .takesNull, summary) {
            context, arguments throws(GraphError) in
            let first = try arguments.list(0)
            let second = try arguments.list(1)
            if arguments[0].isNull { return arguments[1] }
            return arguments[1].isNull ? arguments[0] : .list(try body(ListSets(context), first, second))
        }
    }

    private static func counting(_ name: String, countMinimum: Int, _ summary: String) -> UserFunction {
        UserFunction("apoc.coll.\(name)", [.list("coll")], .list, traits: .takesNull, summary) {
            context, arguments throws(GraphError) in
            let found = try ListSets(context).frequencies(arguments.list(0)).filter { $0.count >= countMinimum }
            return try context.list(count: found.count) {
                .map(["item": found[$0].item, "count": .count(found[$0].count)])
            }
        }
    }

    private static func summing(
        _ name: String, _ summary: String, _ body: @escaping @Sendable (Double, Double) -> Double
    ) -> UserFunction {
        UserFunction("apoc.coll.\(name)", [.list("coll")], .float, summary) { _, arguments throws(GraphError) in
            let numbers = try arguments.numbers(0)
            return numbers.isEmpty ? .null : .float(body(numbers.reduce(0, +), Double(numbers.count)))
        }
    }

    /// The length that an argument asks for. One that is far too great is refused before any memory is taken.
    private static func bounded(_ count: Int, _ arguments: Arguments) throws(GraphError) -> Int {
        let countMaximum = (256 << 20) / ValueFootprint.element
        guard count <= countMaximum else {
            throw arguments.invalid("a count of \(count) makes more than 256 MiB: ask for \(countMaximum) at most")
        }
        return count
    }

    /// Fisher–Yates.
    private static func shuffled(_ list: [Value], _ context: any ProcedureContext) throws(GraphError) -> [Value] {
        var list = list
        for index in list.indices {
            try context.step(1)
            list.swapAt(index, .random(in: index..<list.count))
        }
        return list
    }

    /// For each size in colexicographic order, as in APOC: all without the last element come before those with it.
    private static func combinations(of list: [Value], sizes: ClosedRange<Int>, _ context: any ProcedureContext)
        throws(GraphError) -> [Value]
    {
        var found: [Value] = []
        var byteCount = 0
        for size in sizes {
            var indexes = Array(0..<size)
            while indexes[size - 1] < list.count {
                let combination = Value.list(indexes.map { list[$0] })
                byteCount = addSaturating(byteCount, combination.byteCount)
                try context.step(size)
                try context.requireRoom(forValueOf: byteCount)
                found.append(combination)
                // Advances the first index that has room, and resets those before it.
                let moved = indexes.indices.dropLast().first { indexes[$0] + 1 < indexes[$0 + 1] } ?? size - 1
                indexes[moved] += 1
                for position in 0..<moved { indexes[position] = position }
            }
        }
        return found
    }

    private static func partition(_ arguments: Arguments, _ context: any ProcedureContext) throws(GraphError) -> Value {
        let (list, size) = (try arguments.list(0), try arguments.count(1))
        guard size > 0 else { throw arguments.invalid("`batchSize` must be 1 or more") }
        let partCount = list.isEmpty ? 0 : (list.count - 1) / size + 1
        return try context.list(count: partCount) { .list(Array(list[($0 * size)...].prefix(size))) }
    }

    /// None when there are no second elements.
    private static func pairs(
        _ firsts: ArraySlice<Value>, _ seconds: ArraySlice<Value>, _ context: any ProcedureContext
    ) throws(GraphError) -> Value {
        try context.list(count: seconds.isEmpty ? 0 : firsts.count) { place in
            .list([firsts[firsts.startIndex + place], seconds.dropFirst(place).first ?? .null])
        }
    }

    /// An index outside of the list, or a null to put in, changes nothing.
    private static func splice(_ arguments: Arguments, removing count: Int, _ new: [Value]) throws(GraphError) -> Value
    {
        let (list, index) = (try arguments.list(0), Int(try arguments.integer(1)))
        guard index >= 0, index <= list.count - min(count, 1), !new.contains(where: \.isNull) else {
            return arguments[0]
        }
        let rest: ArraySlice<Value> = list[index...].dropFirst(count)
        return .list(Array(list[..<index]) + new + Array(rest))
    }
}

extension Value {
    /// Whether a search for this value finds the element. Null is never found.
    fileprivate func isFound(in element: Value) -> Bool { !isNull && self == element }
}
