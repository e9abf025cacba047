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
        ) { context, arguments throws(GraphError) in try text(of: arguments[0], context) },
        UserFunction(
            "apoc.convert.toSortedJsonMap", [.any("value"), .boolean("ignoreCase", true)], .string,
            traits: .readsEntities, "The properties of an entity or map as JSON, in the order of their keys."
        ) { context, arguments throws(GraphError) in
            try text(of: sortedByKey(context.properties(of: arguments[0]), ignoresCase: arguments.boolean(1)), context)
        },
        parsingProperty("apoc.convert.getJsonProperty", .any, "The value that the JSON in a property stands for."),
        parsingProperty("apoc.convert.getJsonPropertyMap", .map, "The map that the JSON in a property stands for."),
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
            "apoc.convert.setJsonProperty", [.node("node"), .string("key"), .any("value")], gives: [:], mode: .write,
            "Stores a value as JSON in a property."
        ) { context, arguments throws(GraphError) in
            try context.set(arguments.string(1), text(of: arguments[2], context), of: .node(arguments.node(0)))
            return []
        },
        UserProcedure(
            "apoc.load.json", loadParameters, Field.list(["value": .map]),
            .read, "The objects of a JSON or JSON Lines document, from where LOAD CSV may read.",
            .stream { context, arguments, emit throws(GraphError) in
                try load(arguments, context, emit) { .map(["result": $0]) }
            }),
        UserProcedure(
            "apoc.load.jsonParams",
            [.string("urlOrKeyOrBinary"), .map("headers"), .string("payload"), .string("path", ""), .config],
            Field.list(["value": .map]), .read, "As `apoc.load.json`. Headers and a payload are refused.",
            .stream { context, arguments, emit throws(GraphError) in
                guard try arguments.map(1).entries.isEmpty, arguments[2].isNull else {
                    throw arguments.invalid(
                        "a server sends no headers or payload for a statement: fetch this in your program")
                }
                let plain = Arguments(arguments.name, loadParameters, [arguments[0], arguments[3], arguments[4]])
                try load(plain, context, emit) { .map(["result": $0]) }
            }),
        UserProcedure(
            "apoc.load.jsonArray", [.string("url"), .string("path", ""), .config], Field.list(["value": .any]), .read,
            "As `apoc.load.json`, but a value that is no object is given as it is.",
            .stream { context, arguments, emit throws(GraphError) in try load(arguments, context, emit) { $0 } }),
    ]

    private static let loadParameters: [Parameter] = [.string("urlOrKeyOrBinary"), .string("path", ""), .config]

    /// - Parameter otherCell: for what is neither a map nor a list of maps.
    private static func load(
        _ arguments: Arguments, _ context: any ProcedureContext, _ emit: ([Value]) throws(GraphError) -> Bool,
        otherCell: (Value) -> Value
    ) throws(GraphError) {
        if arguments[0].isNull { return }
        let address = try arguments.string(0)
        let path = try JSONPath(arguments)
        let failsOnError = try arguments.options(2, context) { options throws(GraphError) in
            options.acceptCompression()
            return try options.boolean("failOnError") ?? true
        }
        let source: Document
        do throws(GraphError) { source = try Document(at: address, context) } catch {
            if failsOnError { throw error }
            return
        }
        var document = JSONSequence(read: source.read, name: source.name, splitsArray: path.isRoot, context: context)
        while let value = try document.next() {
            let found = try path.select(in: value, context)
            let cells = found.asList.allSatisfy(\.isMap) ? found.asList : [otherCell(found)]
            for cell in cells where try !emit([cell]) { return }
        }
    }

    /// Whether the `pathOptions` ask for a list even where the path finds one value.
    private static func wantsList(_ arguments: Arguments, _ context: any ProcedureContext) throws(GraphError) -> Bool {
        let options = try arguments.strings(2)
        let obeyed = ["ALWAYS_RETURN_LIST", "DEFAULT_PATH_LEAF_TO_NULL", "SUPPRESS_EXCEPTIONS"]
        for option in options where !obeyed.contains(option) {
            if option == "AS_PATH_LIST" {
                throw arguments.invalid("the option AS_PATH_LIST is missing: only values are found")
            }
            context.warn("\(arguments.name) ignores the option `\(option.prefix(100))`.")
        }
        return options.contains("ALWAYS_RETURN_LIST")
    }

    private static func parsing(_ name: String, _ result: SignatureType, _ summary: String) -> UserFunction {
        UserFunction(name, [.string("json"), .string("path", ""), .strings("pathOptions", .null)], result, summary) {
            context, arguments throws(GraphError) in
            let text = try arguments.string(0)
            let path = try JSONPath(arguments)
            if text.isEmpty { return .null }
            let document = try parse(text, arguments, context)
            // Options that are given replace those of the default.
            let keepsLeaves = try arguments.strings(2).contains("DEFAULT_PATH_LEAF_TO_NULL")
            let dropsLeaves = context.answersAsNeo4j && !arguments[2].isNull && !keepsLeaves
            let value = try path.select(
                in: document, asList: wantsList(arguments, context), leavesAreNull: !dropsLeaves, context)
            switch (result, value) {
            case (.any, _), (_, .null), (.map, .map), (.list, .list): return value
            default: throw arguments.invalid("the JSON is a \(value.kindName)")
            }
        }
    }

    /// The same for the text in a property of a node.
    private static func parsingProperty(_ name: String, _ result: SignatureType, _ summary: String) -> UserFunction {
        let ofText = parsing(name, result, summary)
        let parameters = [.node("node"), .string("key")] + ofText.parameters.dropFirst()
        return UserFunction(name, parameters, result, traits: .readsEntities, summary) {
            context, arguments throws(GraphError) in
            let properties = MapValue(try context.properties(of: .node(arguments.node(0))))
            guard let text = properties[try arguments.string(1)] else { return .null }
            return try ofText.body(context, Arguments(name, ofText.parameters, [text, arguments[2], arguments[3]]))
        }
    }

    static func parse(_ text: String, _ arguments: Arguments, _ context: any ProcedureContext) throws(GraphError)
        -> Value
    {
        do throws(JSONError) {
            return try JSONParser.parse(Array(text.utf8), limits: .lenient, meter: context.makeMeter())
        } catch {
            throw error.refusal ?? arguments.invalid("\(error)")
        }
    }

    private static func text(of value: Value, _ context: any ProcedureContext) throws(GraphError) -> Value {
        var meter = context.makeMeter()
        return .string(text(ofPlain: try plain(value, context, &meter)))
    }

    /// As in APOC, maps within lists stay as they are.
    private static func sortedByKey(_ entries: [MapEntry], ignoresCase: Bool) -> Value {
        let keyed = entries.map { (order: ignoresCase ? $0.key.lowercased() : $0.key, entry: $0) }
        let sorted: [MapEntry] = keyed.sorted { codeUnitOrder($0.order, $1.order) < 0 }.map { _, entry in
            guard case .map(let inner) = entry.value else { return entry }
            return (entry.key, sortedByKey(inner.entries, ignoresCase: ignoresCase))
        }
        return .map(MapValue(sorted))
    }

    static func text(ofPlain value: Value) -> String {
        var json = JSONWriter(.compact)
        write(value, to: &json)
        return json.text
    }

    /// Programs store such texts and their digests, so floats are written as Java does.
    private static func write(_ value: Value, to json: inout JSONWriter) {
        switch value {
        case .map(let map):
            json.beginObject()
            for entry in map.entries {
                json.key(entry.key)
                write(entry.value, to: &json)
            }
            json.endObject()
        case .list(let list):
            json.beginList()
            for element in list.elements { write(element, to: &json) }
            json.endList()
        case .float(let number) where number.isFinite: json.embed(Array(number.javaString.utf8))
        default: json.plainValue(value)
        }
    }

    /// The value with only what JSON has.
    static func plain(_ value: Value, _ context: any ProcedureContext, _ meter: inout GrowthMeter)
        throws(GraphError) -> Value
    {
        func entity(_ id: UInt64, _ entries: [MapEntry]) throws(GraphError) -> Value {
            let properties = try context.properties(of: value)
            let head: [MapEntry] = [("id", .string(String(id))), ("type", .string(value.kindName.lowercased()))]
            return try plain(
                .map(
                    MapValue(head + entries + (properties.isEmpty ? [] : [("properties", .map(MapValue(properties)))]))),
                context, &meter)
        }
        // As a value and as text.
        let copyCount = 2
        try meter.add(value.depth == 0 ? copyCount * value.byteCount : ValueFootprint.container)
        switch value {
        case .list(let list):
            return .list(try list.elements.map { element throws(GraphError) in try plain(element, context, &meter) })
        case .map(let map):
            return .map(
                MapValue(
                    try map.entries.map { key, value throws(GraphError) in (key, try plain(value, context, &meter)) }))
        case .node(let id):
            let labels = context.labels(of: id)
            return try entity(id.rawValue, labels.isEmpty ? [] : [("labels", .strings(labels))])
        case .relationship(let id):
            let record = try context.record(id)
            return try entity(
                id.rawValue,
                [
                    ("label", .string(context.type(of: record))), ("start", .node(record.start)),
                    ("end", .node(record.end)),
                ])
        case .path(let path): return try plain(.list(path.elements), context, &meter)
        case .temporal: return .string(value.javaText)
        case .bytes(let bytes): return .string(Base64.encode(bytes.bytes))
        case .point(let point): return plain(point)
        case .null, .boolean, .integer, .float, .string: return value
        }
    }

    static func plain(_ point: PointValue) -> Value {
        let system = Value.string(point.system.name)
        let numbers = point.coordinates.map(Value.float) + [.null]
        guard point.system.isGeographic else {
            return .map(["crs": system, "x": numbers[0], "y": numbers[1], "z": numbers[2]])
        }
        return .map(["crs": system, "latitude": numbers[1], "longitude": numbers[0], "height": numbers[2]])
    }
}

extension JSONParser.Limits {
    /// APOC reads what Python and JavaScript print, too.
    static var lenient: Self {
        var limits = Self()
        limits.isLenient = true
        return limits
    }
}
