internal import GraphModel
internal import Storage

/// The functions of APOC that Neo4j's tools call.
extension Function {
    static let apocFunctions: [Function] = [
        Function(
            "apoc.coll.toSet", .added, ["coll": .list], .list, "A list without its repetitions.",
            .reading { frame, value throws(GraphError) in
                var known: Set<Value> = []
                return try frame.list(try list("apoc.coll.toSet", value).filter { known.insert($0).inserted })
            }),
        Function(
            "apoc.coll.sort", .added, ["coll": .list], .list, "A list in ascending order.",
            .reading { frame, value throws(GraphError) in
                let unit = frame.textUnit
                return try frame.list(try list("apoc.coll.sort", value).sorted { $0.order($1, by: unit) < 0 })
            }),
        Function(
            "apoc.map.clean", .added, ["map": .map, "keys": .list, "values": .list], .map,
            "A map without nulls, without these keys and without these values.",
            .values { frame, values throws(GraphError) in
                guard case .map(let map) = values[0] else {
                    if values[0].isNull { return .null }
                    throw wrong("apoc.map.clean", "a map", values[0])
                }
                let keys = values[1].isNull ? [] : try list("apoc.map.clean", values[1])
                let unwanted = values[2].isNull ? [] : Set(try list("apoc.map.clean", values[2]))
                return try frame.map(
                    of: map.entries.filter { key, value in
                        !value.isNull && !keys.contains(.string(key)) && !unwanted.contains(value)
                    })
            }),
        Function(
            "apoc.any.property", .added, ["entity": [.node, .relationship, .map], "key": .string], .any,
            "A property of a node or relationship, or the value of a map's key.",
            .values { frame, values throws(GraphError) in
                if values[0].isNull || values[1].isNull { return .null }
                let key = try text("apoc.any.property", values[1])
                let all = try properties("apoc.any.property", frame, values[0])
                return all.first { codeUnitsEqual($0.key, key) }?.value ?? .null
            }),
    ]
}
