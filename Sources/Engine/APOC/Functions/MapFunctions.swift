internal import GraphModel
internal import ProcedureAPI

/// `apoc.map.*`. A node or relationship stands for its properties.
enum MapFunctions {
    static let all = making + changing + reading

    private static let making: [UserFunction] = [
        UserFunction(
            "apoc.map.fromPairs", [.list("pairs")], .map, traits: .takesNull,
            "The map of a list of keys with their values."
        ) { _, arguments throws(GraphError) in .merged(try pairs(arguments.list(0))) },
        UserFunction(
            "apoc.map.fromLists", [.strings("keys"), .list("values")], .map, traits: .takesNull,
            "The map of a list of keys and a list of values."
        ) { _, arguments throws(GraphError) in .merged(try arguments.entries(keys: 0)) },
        UserFunction(
            "apoc.map.fromValues", [.list("values")], .map, traits: .takesNull, "The map of keys and values in turn."
        ) { _, arguments throws(GraphError) in .merged(entries(inTurn: try arguments.list(0))) },
        UserFunction(
            "apoc.map.fromNodes", [.string("label"), .string("prop")], .map, traits: .searchesGraph,
            "The nodes with a label, by their values of a property."
        ) { context, arguments throws(GraphError) in
            let statement = "MATCH (n:$($label)) WHERE n[$key] IS NOT NULL RETURN n[$key] AS key, n"
            let names: [String: Value] = [
                "label": .string(try arguments.string(0)), "key": .string(try arguments.string(1)),
            ]
            var meter = context.makeMeter()
            var entries: [MapEntry] = []
            try context.run(statement, names, mayWrite: false) { row throws(GraphError) in
                try meter.add(row.byteCount)
                entries.append((row.entries[0].value.javaText, row.entries[1].value))
            }
            return .merged(entries)
        },
        UserFunction(
            "apoc.map.mergeList", [.list("maps")], .map, traits: [.takesNull, .readsEntities],
            "The entries of all maps; later ones win."
        ) { context, arguments throws(GraphError) in
            var meter = context.makeMeter()
            var entries: [MapEntry] = []
            for element in try arguments.list(0) {
                let more = try context.properties(of: element)
                try meter.add(more.reduce(0) { $0 + ValueFootprint.entry + $1.value.byteCount })
                entries += more
            }
            return .merged(entries)
        },
        grouping("groupBy", "For each value of a key, the last map that has it.") { $0.last ?? .null },
        grouping("groupByMulti", "For each value of a key, the maps that have it.") { .list($0) },
    ]

    private static let changing: [UserFunction] = [
        UserFunction(
            "apoc.map.merge", [.any("map1"), .any("map2")], .map, traits: [.takesNull, .readsEntities],
            "The entries of two maps; those of the second win."
        ) { context, arguments throws(GraphError) in
            .merged(try context.properties(of: arguments[0]) + context.properties(of: arguments[1]))
        },
        setKey, setKey.named("apoc.map.setEntry"),
        ofMap("setPairs", [.list("pairs")], takesNull: true, "A map with further entries.") {
            map, arguments throws(GraphError) in
            .merged(try map.entries + pairs(arguments.list(1)))
        },
        ofMap(
            "setLists", [.strings("keys"), .list("values")], takesNull: true,
            "A map with further keys and their values."
        ) {
            map, arguments throws(GraphError) in .merged(try map.entries + arguments.entries(keys: 1))
        },
        ofMap("setValues", [.list("pairs")], takesNull: true, "A map with further keys and values, given in turn.") {
            map, arguments throws(GraphError) in .merged(map.entries + entries(inTurn: try arguments.list(1)))
        },
        removing("removeKey", .string("key"), "A map without a key; `recursive` includes inner maps."),
        removing("removeKeys", .strings("keys"), "A map without some keys; `recursive` includes inner maps."),
        ofMap(
            "clean", [.strings("keys"), .list("values")],
            "A map without nulls, without these keys and without these values."
        ) { map, arguments throws(GraphError) in
            let keys = Set(try arguments.list(1))
            // By type, for 1 is not 1.0 here.
            let values = Dictionary(grouping: try arguments.list(2), by: \.kindName).mapValues(Set.init)
            func isListed(_ value: Value) -> Bool { values[value.kindName]?.contains(value) ?? false }
            // A value also goes when its text is listed, such as '0' or '[]'.
            let kept = map.entries.filter { key, value in
                !value.isNull && !keys.contains(.string(key))
                    && !isListed(value) && !isListed(.string(value.javaText))
            }
            return .map(MapValue(kept))
        },
        UserFunction(
            "apoc.map.flatten", [.map("map"), .string("delimiter", ".")], .map, traits: .readsEntities,
            "A map with the entries of inner maps under joined keys."
        ) { context, arguments throws(GraphError) in
            var meter = context.makeMeter()
            let delimiter = arguments[1].isNull ? "." : try arguments.string(1)
            return .merged(try flattened(context.properties(of: arguments[0]), delimiter, &meter))
        },
    ]

    private static let reading: [UserFunction] = [
        ofMap(
            "get", [.string("key"), .any("value", .null), .boolean("fail", true)], result: .any,
            "The value of a key, or a default."
        ) { map, arguments throws(GraphError) in try value(arguments.string(1), of: map, or: arguments[2], arguments) },
        ofMap(
            "submap", [.strings("keys"), .list("values", .list([])), .boolean("fail", true)],
            "The entries of some keys, with defaults."
        ) { map, arguments throws(GraphError) in
            .merged(
                try arguments.strings(1).enumerated().map { index, key throws(GraphError) in
                    (key, try value(key, of: map, or: arguments.list(2).dropFirst(index).first ?? .null, arguments))
                })
        },
        ofMap(
            "mget", [.strings("keys"), .list("values", .list([])), .boolean("fail", true)], result: .list,
            "The values of some keys, with defaults."
        ) { map, arguments throws(GraphError) in
            let defaults = try arguments.list(2)
            return .list(
                try arguments.strings(1).enumerated().map { index, key throws(GraphError) in
                    try value(key, of: map, or: defaults.dropFirst(index).first ?? .null, arguments)
                })
        },
        ofMap(
            "values", [.strings("keys", .list([])), .boolean("addNullsForMissing", false)], result: .list,
            "The values of some keys."
        ) { map, arguments throws(GraphError) in
            let missing: Value? = try arguments.boolean(2) ? .null : nil
            return .list(try arguments.strings(1).compactMap { map[$0] ?? missing })
        },
        ofMap(
            "sortedProperties", [.boolean("ignoreCase", true)], result: .list,
            "Pairs of key and value, in the order of the keys."
        ) { map, arguments throws(GraphError) in
            let fold: (String) -> String = try arguments.boolean(1) ? { $0.lowercased() } : { $0 }
            return .list(
                map.entries.sorted { codeUnitOrder(fold($0.key), fold($1.key)) < 0 }.map { .list([.string($0), $1]) })
        },
    ]

    private static let setKey = ofMap(
        "setKey", [.string("key"), .any("value")], takesNull: true, "A map with another entry."
    ) {
        map, arguments throws(GraphError) in
        arguments[1].isNull ? .map(map) : .merged(map.entries + [(try arguments.string(1), arguments[2])])
    }

    /// - Parameter takesNull: whether null stands for an empty map.
    private static func ofMap(
        _ name: String, _ others: [Parameter], result: SignatureType = .map, takesNull: Bool = false, _ summary: String,
        _ body: @escaping @Sendable (MapValue, Arguments) throws(GraphError) -> Value
    ) -> UserFunction {
        let traits: UserFunction.Traits = takesNull ? [.readsEntities, .takesNull] : .readsEntities
        return UserFunction("apoc.map.\(name)", [.map("map")] + others, result, traits: traits, summary) {
            context, arguments throws(GraphError) in
            // A map stays the same object, which keeps its hash table.
            if case .map(let map) = arguments[0] { return try body(map, arguments) }
            return try body(MapValue(context.properties(of: arguments[0])), arguments)
        }
    }

    private static func grouping(_ name: String, _ summary: String, _ result: @escaping @Sendable ([Value]) -> Value)
        -> UserFunction
    {
        UserFunction("apoc.map.\(name)", [.list("values"), .string("key")], .map, traits: .readsEntities, summary) {
            context, arguments throws(GraphError) in
            var (keys, groups) = ([CodeUnitKey](), [CodeUnitKey: [Value]]())
            var meter = context.makeMeter()
            for element in try arguments.list(0) where element.hasProperties && !arguments[1].isNull {
                defer { context.releaseReads() }
                guard let value = try MapValue(context.properties(of: element))[arguments.string(1)], !value.isNull
                else { continue }
                try meter.add(value.byteCount)
                keys.append(CodeUnitKey(value.javaText))
                groups[keys[keys.count - 1], default: []].append(element)
            }
            return .map(MapValue(keys.distinct.map { ($0.text, result(groups[$0] ?? [])) }))
        }
    }

    private static func pairs(_ list: [Value]) -> [MapEntry] {
        list.map(\.asList).compactMap { pair in
            guard let key = pair.first, !key.isNull else { return nil }
            return (key.javaText, pair.dropFirst().first ?? .null)
        }
    }

    private static func entries(inTurn list: [Value]) -> [MapEntry] {
        pairs(stride(from: 0, to: list.count, by: 2).map { .list(Array(list[$0...].prefix(2))) })
    }

    private static func value(_ key: String, of map: MapValue, or other: Value, _ arguments: Arguments)
        throws(GraphError) -> Value
    {
        if map[key] == nil, other.isNull, try arguments.boolean(3) {
            throw arguments.invalid("the map has no key '\(key)': give a default")
        }
        return map[key] ?? other
    }

    private static func removing(_ name: String, _ keys: Parameter, _ summary: String) -> UserFunction {
        UserFunction("apoc.map.\(name)", [.map("map"), keys, .config], .map, traits: .readsEntities, summary) {
            context, arguments throws(GraphError) in
            let isRecursive = try arguments.options(2, context) { options throws(GraphError) in
                try options.boolean("recursive") ?? false
            }
            let removed = Set(keys.type == .string ? [arguments[1]] : try arguments.list(1))
            let entries = try context.properties(of: arguments[0])
            return .map(
                MapValue(
                    isRecursive ? pruned(entries, of: removed) : entries.filter { !removed.contains(.string($0.key)) }))
        }
    }

    /// Without the keys at any depth. Inner maps and lists that are empty then go too.
    private static func pruned(_ entries: [MapEntry], of keys: Set<Value>) -> [MapEntry] {
        func prunedMap(_ value: Value) -> Value? {
            guard case .map(let map) = value else { return value }
            let rest = pruned(map.entries, of: keys)
            return rest.isEmpty ? nil : .map(MapValue(rest))
        }
        return entries.filter { !keys.contains(.string($0.key)) }.compactMap { key, value in
            guard case .list(let list) = value else { return prunedMap(value).map { (key, $0) } }
            let rest = list.elements.compactMap(prunedMap)
            return rest.isEmpty ? nil : (key, .list(rest))
        }
    }

    private static func flattened(_ entries: [MapEntry], _ delimiter: String, _ meter: inout GrowthMeter)
        throws(GraphError) -> [MapEntry]
    {
        var result: [MapEntry] = []
        for (key, value) in entries {
            guard case .map(let inner) = value else {
                result.append((key, value))
                continue
            }
            for (innerKey, innerValue) in try flattened(inner.entries, delimiter, &meter) {
                try meter.add(ValueFootprint.entry + key.utf8.count + delimiter.utf8.count + innerKey.utf8.count)
                result.append((key + delimiter + innerKey, innerValue))
            }
        }
        return result
    }
}

extension Arguments {
    /// A list of keys with the list of values behind it.
    func entries(keys index: Int) throws(GraphError) -> [MapEntry] {
        let (keys, values) = (try strings(index), try list(index + 1))
        guard keys.count == values.count else {
            throw invalid("\(keys.count) keys need as many values, not \(values.count)")
        }
        return zip(keys, values).map { ($0, $1) }
    }
}
