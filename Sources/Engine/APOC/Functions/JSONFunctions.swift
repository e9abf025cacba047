internal import GraphModel
internal import JSON
internal import ProcedureAPI
internal import Storage

/// `apoc.convert.*` and `apoc.load.json`.
enum JSONFunctions {
    static let all: [UserFunction] = [
        parsing("apoc.convert.fromJsonMap", .map, "The map that a JSON object stands for."),
        parsing("apoc.convert.fromJsonList", .list, "The list that a JSON array stands for."),
        parsing("apoc.json.path", .any, "The part of a JSON text at a path."),
        UserFunction(
            "apoc.convert.toJson", [.any("value")], .string, traits: [.takesNull, .readsEntities], "A value as JSON."
        ) { context, arguments throws(GraphError) in
            var json = JSONWriter(.compact)
            json.plainValue(try plain(arguments[0], context))
            return .string(json.text)
        },
        UserFunction(
            "apoc.convert.toMap", [.any("map")], .map, traits: .readsEntities,
            "The properties of an entity or map; null for other values."
        ) { context, arguments throws(GraphError) in
            (try? context.properties(of: arguments[0])).map { .map(MapValue($0)) } ?? .null
        },
        UserFunction("apoc.convert.toList", [.any("value")], .list, "A list as it is; any other value in a list.") {
            _, arguments throws(GraphError) in .list(arguments[0].asList)
        },
    ]

    static let procedures = [
        UserProcedure(
            "apoc.load.json", [.string("urlOrKeyOrBinary"), .string("path", ""), .config], Field.list(["value": .map]),
            .read, "The objects of a JSON or JSON Lines document, from where LOAD CSV may read.",
            .stream { context, arguments, emit throws(GraphError) in
                let (address, path) = (try arguments.string(0), try JSONPath(arguments))
                let read: DocumentBytes
                do throws(GraphError) { read = try context.open(address) } catch {
                    if try arguments.map(2).boolean("failOnError") == false { return }
                    throw error
                }
                // The query of an address often holds a signature.
                var document = JSONSequence(
                    read: read, name: String(address.prefix { $0 != "?" }), splitsArray: path.isRoot, context: context)
                while let value = try document.next() {
                    let found = path.select(in: value)
                    let areMaps = found.asList.allSatisfy { if case .map = $0 { true } else { false } }
                    for row in areMaps ? found.asList : [.map(["result": found])] where try !emit([row]) { return }
                }
            })
    ]

    private static func parsing(_ name: String, _ result: SignatureType, _ summary: String) -> UserFunction {
        UserFunction(name, [.string("json"), .string("path", ""), .strings("pathOptions", .null)], result, summary) {
            _, arguments throws(GraphError) in
            let (text, path, value): (String, JSONPath, Value)
            (text, path) = (try arguments.string(0), try JSONPath(arguments))
            if text.isEmpty { return .null }
            do throws(JSONError) { value = path.select(in: try JSONParser.parse(Array(text.utf8))) } catch {
                throw arguments.invalid("\(error)")
            }
            switch (result, value) {
            case (.any, _), (_, .null), (.map, .map), (.list, .list): return value
            default: throw arguments.invalid("the JSON is a \(value.kindName)")
            }
        }
    }

    /// The value with only what JSON has.
    private static func plain(_ value: Value, _ context: any ProcedureContext) throws(GraphError) -> Value {
        func entity(_ id: UInt64, _ entries: [MapEntry]) throws(GraphError) -> Value {
            let properties = try context.properties(of: value)
            let head: [MapEntry] = [("id", .string(String(id))), ("type", .string(value.kindName.lowercased()))]
            return try plain(
                .map(
                    MapValue(head + entries + (properties.isEmpty ? [] : [("properties", .map(MapValue(properties)))]))),
                context)
        }
        switch value {
        case .list(let list):
            return .list(try list.elements.map { element throws(GraphError) in try plain(element, context) })
        case .map(let map):
            return .map(
                MapValue(try map.entries.map { key, value throws(GraphError) in (key, try plain(value, context)) }))
        case .node(let id): return try entity(id.rawValue, [("labels", .strings(context.labels(of: id)))])
        case .relationship(let id):
            let record = try context.record(id)
            return try entity(
                id.rawValue,
                [
                    ("label", .string(context.type(of: record))), ("start", .node(record.start)),
                    ("end", .node(record.end)),
                ])
        case .path(let path): return try plain(.list(path.elements), context)
        case .temporal: return .string(value.javaText)
        case .bytes(let bytes): return .string(Base64.encode(bytes.bytes))
        case .point(let point):
            let names = point.system.isGeographic ? ["longitude", "latitude", "height"] : ["x", "y", "z"]
            return .map(
                MapValue(
                    [("crs", .string(point.system.name))]
                        + zip(names, point.coordinates.map(Value.float) + [.null]).map { ($0, $1) }))
        case .null, .boolean, .integer, .float, .string: return value
        }
    }
}

/// JSONPath with members, indexes and wildcards: `$.items[*].name`.
private struct JSONPath {
    private let steps: [String]

    var isRoot: Bool { steps.isEmpty }

    /// From the second argument.
    init(_ arguments: Arguments) throws(GraphError) {
        let text = arguments[1].isNull ? "" : try arguments.string(1)
        guard !text.contains(".."), !text.contains(where: "?(,:".contains) else {
            throw arguments.invalid("a path has only names, indexes and *, unlike \(text): filter with WHERE")
        }
        // Every second piece is in quotes.
        steps = text.trimmingPrefix("$").split(separator: "'", omittingEmptySubsequences: false).enumerated().flatMap {
            $0 % 2 == 1 ? [$1] : $1.split(whereSeparator: ".[]".contains)
        }.map(String.init)
    }

    func select(in root: Value) -> Value {
        let found = steps.reduce([root]) { values, step in
            values.flatMap { value -> [Value] in
                if case .map(let map) = value { return step == "*" ? map.entries.map(\.value) : [map[step] ?? .null] }
                guard case .list(let list) = value else { return [] }
                guard let number = Int(step) else { return step == "*" ? list.elements : [] }
                let index = number < 0 ? number + list.elements.count : number
                return list.elements.indices.contains(index) ? [list.elements[index]] : []
            }
        }
        return steps.contains("*") ? .list(found) : found.first ?? .null
    }
}
