internal import GraphModel
internal import ProcedureAPI

/// The part of `apoc.map.*` that makes or changes maps within maps.
enum NestedMapFunctions {
    static let all: [UserFunction] = [
        UserFunction(
            "apoc.map.unflatten", [.map("map"), .string("delimiter", ".")], .map,
            "A map with inner maps in the place of joined keys."
        ) { context, arguments throws(GraphError) in
            let given = try arguments.stringOrEmpty(1)
            let delimiter = Array((given.isEmpty ? "." : given).utf8)
            var meter = context.makeMeter()
            var entries: [SplitEntry] = []
            for (key, value) in try arguments.map(0).entries {
                try context.step(key.utf8.count * delimiter.count)
                let parts = Array(key.utf8).split(
                    separator: delimiter, maxSplits: levelCountMaximum, omittingEmptySubsequences: false)
                guard parts.count <= levelCountMaximum else {
                    throw arguments.invalid("a key has more than \(levelCountMaximum) parts: use another delimiter")
                }
                try meter.add(parts.count * (ValueFootprint.container + 2 * ValueFootprint.entry) + key.utf8.count)
                entries.append((parts.map { String(decoding: $0, as: UTF8.self) }[...], value))
            }
            return try nested(entries, arguments)
        },
        UserFunction(
            "apoc.map.updateTree", [.map("tree"), .string("key"), .list("data")], .map,
            "Nested maps with further entries. `data` has pairs of a value of the key, and the entries for maps with it."
        ) { context, arguments throws(GraphError) in
            var updates: [Value: MapValue] = [:]
            for pair in try arguments.list(2).map(\.asList) {
                guard pair.count == 2, case .map(let entries) = pair[1] else {
                    throw arguments.invalid("`data` takes pairs of a value and a map, as in [[7, {name: 'a'}]]")
                }
                updates[pair[0]] = entries
            }
            var meter = context.makeMeter()
            return try updated(.map(arguments.map(0)), arguments.string(1), updates, &meter)
        },
    ]

    private typealias SplitEntry = (parts: ArraySlice<String>, value: Value)

    private static let levelCountMaximum: Int = 100

    private static func nested(_ entries: [SplitEntry], _ arguments: Arguments) throws(GraphError) -> Value {
        let groups = Dictionary(grouping: entries) { CodeUnitKey($0.parts.first ?? "") }
        var result: [MapEntry] = []
        for key in entries.map({ CodeUnitKey($0.parts.first ?? "") }).distinct {
            let inner: [SplitEntry] = (groups[key] ?? []).map { ($0.parts.dropFirst(), $0.value) }
            guard let leaf = inner.first(where: \.parts.isEmpty) else {
                result.append((key.text, try nested(inner, arguments)))
                continue
            }
            guard inner.count == 1 else {
                throw arguments.invalid("'\(key.text.prefix(100))' has a value, and further keys below it: rename one")
            }
            result.append((key.text, leaf.value))
        }
        return .map(MapValue(result))
    }

    /// The entries that are added are not searched themselves.
    private static func updated(_ value: Value, _ key: String, _ updates: [Value: MapValue], _ meter: inout GrowthMeter)
        throws(GraphError) -> Value
    {
        switch value {
        case .list(let list):
            var elements: [Value] = []
            for element in list.elements { elements.append(try updated(element, key, updates, &meter)) }
            return .list(elements)
        case .map(let map):
            let added = map[key].flatMap { updates[$0] }
            try meter.add(ValueFootprint.container + (added?.byteCount ?? 0))
            var entries: [MapEntry] = []
            for entry in map.entries { entries.append((entry.key, try updated(entry.value, key, updates, &meter))) }
            return .merged(entries + (added?.entries ?? []))
        default: return value
        }
    }
}
