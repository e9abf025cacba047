internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.agg.*`. Each leaves out the rows whose first argument is null.
enum AggregateFunctions {
    static let all =
        positions + [items("maxItems", wantsLargest: true), items("minItems", wantsLargest: false), graph]
        + NumberAggregates.all

    private static let positions: [UserAggregate] = [
        UserAggregate("apoc.agg.first", [.any("value")], .any, "The first value.") { _, rows in
            rows.values.first ?? .null
        },
        UserAggregate("apoc.agg.last", [.any("value")], .any, "The last value.") { _, rows in
            rows.values.last ?? .null
        },
        UserAggregate(
            "apoc.agg.nth", [.any("value"), .integer("offset")], .any, "The value at an index from 0; the last for -1."
        ) { _, rows throws(GraphError) in
            if rows.isEmpty { return .null }
            let index = Int(try rows.constants.integer(1))
            if index < 0 { return index == -1 ? rows.values.last ?? .null : .null }
            return rows.values.dropFirst(index).first ?? .null
        },
        UserAggregate(
            "apoc.agg.slice", [.any("value"), .integer("from", 0), .integer("to", -1)], .list,
            "The values from an index on: as many as `to` says, or all for -1."
        ) { _, rows throws(GraphError) in
            let start = try rows.constants.count(1)
            let count = try rows.constants.integer(2) == -1 ? Int.max : rows.constants.count(2)
            return .list(Array(rows.values.dropFirst(start).prefix(count)))
        },
    ]

    private static func items(_ name: String, wantsLargest: Bool) -> UserAggregate {
        UserAggregate(
            "apoc.agg.\(name)", [.any("items"), .any("value"), .integer("groupLimit", -1)], .map,
            "A map of the \(wantsLargest ? "greatest" : "least") `value` and of the `items` that have it."
        ) { _, rows throws(GraphError) in
            let limit = try rows.constants.integer(2)
            var best = Value.null
            var items: [Value] = []
            for row in rows where !row[0].isNull && !row[1].isNull {
                let order = best.isNull ? nil : row[1].order(best, by: .codePoint)
                if order == 0 {
                    if limit < 0 || items.count < limit { items.append(row[0]) }
                } else if order.map({ ($0 > 0) == wantsLargest }) ?? true {
                    best = row[1]
                    items = [row[0]]
                }
            }
            return .map(["items": .list(items), "value": best])
        }
    }

    private static let graph = UserAggregate(
        "apoc.agg.graph", [.any("path")], .map,
        "A map of the distinct `nodes` and `relationships` in paths, lists and maps, with the ends of the relationships."
    ) { context, rows throws(GraphError) in
        var found = EntitySet(searchesMaps: true)
        for value in rows.values { found.add(value) }
        for id in found.relationships {
            let record = try context.record(id)
            found.add(.node(record.start))
            found.add(.node(record.end))
        }
        return .map([
            "nodes": .list(found.nodes.sorted().map(Value.node)),
            "relationships": .list(found.relationships.sorted().map(Value.relationship)),
        ])
    }
}

extension UserAggregate.Rows {
    /// The first arguments that are not null.
    var values: [Value] { lazy.map { $0[0] }.filter { !$0.isNull }.map(\.self) }
}
