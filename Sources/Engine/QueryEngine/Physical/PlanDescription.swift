public import GraphModel

/// Describes a plan for people and tools. After PROFILE it also has the figures of each operator.
public struct PlanDescription: Sendable, Equatable {
    public struct Operator: Sendable, Equatable {
        public let name: String
        public let details: String
        /// The plans that it runs for its rows.
        public let inside: [[Operator]]
        /// The number of rows that the planner expects it to pass on.
        public let estimatedRowCount: Double
        /// The number of rows that it passed on; nil when the query was not profiled.
        public let rowCount: Int?
        /// The number of records that were read: entities found and properties looked up.
        public let hitCount: Int?
        /// The time spent in it, in nanoseconds, including the plans inside it.
        public let nanoseconds: UInt64?

        /// What such an operator does, in one sentence.
        public var summary: String { OperatorCatalog.summary(of: name) ?? "" }
    }

    /// In the order in which rows pass through them.
    public let operators: [Operator]
    public let columns: [String]
    /// The rules that have changed the plan, with how often each has.
    public let rules: [String: Int]
    let isCypher25: Bool
    /// Whether its tree has the root that Neo4j's plans have.
    let answersAsNeo4j: Bool

    /// - Parameter hidesEstimates: then all are 1. They are made from counts of the whole graph.
    init(_ plan: Plan, _ profile: Profile? = nil, hidesEstimates: Bool) {
        operators = Self.operators(plan.recorded, profile, hidesEstimates)
        columns = plan.columns.map(\.name)
        (isCypher25, answersAsNeo4j) = (plan.isCypher25, plan.answersAsNeo4j)
        rules = Dictionary(uniqueKeysWithValues: plan.firedRules.map { ($0.rawValue, $1) })
    }

    private static func operators(_ recorded: [PlanRecorder.Node], _ profile: Profile?, _ hidesEstimates: Bool)
        -> [Operator]
    {
        recorded.map { node in
            let name = node.text.prefix { $0 != " " }
            invariant(OperatorCatalog.summary(of: String(name)) != nil, "the catalog lacks the operator \(name)")
            let entry = profile.flatMap { node.number < $0.entries.count ? $0.entries[node.number] : nil }
            // Of the plans of subqueries, a profile shows those that have run.
            let run = node.subqueries.filter {
                $0.operators.contains { profile?.entries[$0.number].nanoseconds ?? 0 != 0 }
            }
            let subqueries = run.isEmpty ? node.subqueries.filter { !$0.isAlternative } : run
            return Operator(
                name: String(name), details: String(node.text.dropFirst(name.count + 1)),
                inside: (node.inside + subqueries.map(\.operators)).map { operators($0, profile, hidesEstimates) },
                estimatedRowCount: hidesEstimates ? 1 : node.estimatedRowCount, rowCount: entry?.rowCount,
                hitCount: entry?.hitCount, nanoseconds: entry?.nanoseconds)
        }
    }

    /// The plan as text. Each operator has a line, and the first one works first.
    public var text: String {
        var lines: [String] = []
        Self.describe(operators, "", &lines)
        if !columns.isEmpty { lines.append("Result: \(columns.joined(separator: ", "))") }
        return lines.joined(separator: "\n")
    }

    private static func describe(_ operators: [Operator], _ indentation: String, _ lines: inout [String]) {
        for item in operators {
            var line = indentation + item.name + (item.details.isEmpty ? "" : " " + item.details)
            line += "  [estimated \(Int64(item.estimatedRowCount.rounded(.up)))]"
            if let rows = item.rowCount, let hits = item.hitCount, let nanoseconds = item.nanoseconds {
                line += "  [rows \(rows), hits \(hits), \(nanoseconds / 1000) us]"
            }
            lines.append(line)
            for plan in item.inside { describe(plan, indentation + "  ", &lines) }
        }
    }

    /// The plan as a map, for JSON.
    public var value: Value {
        let counts = rules.sorted { $0.key < $1.key }.map { (key: $0, value: Value.integer(Int64($1))) }
        return .map(
            MapValue([
                ("operators", Self.value(operators)), ("columns", .list(columns.map { .string($0) })),
                ("rules", .map(MapValue(counts))),
            ]))
    }

    private static func value(_ operators: [Operator]) -> Value {
        .list(
            operators.map { item in
                var entries: [(key: String, value: Value)] = [
                    ("operator", .string(item.name)), ("details", .string(item.details)),
                    ("description", .string(item.summary)), ("estimatedRows", .float(item.estimatedRowCount)),
                ]
                if let rows = item.rowCount { entries.append(("rows", .integer(Int64(rows)))) }
                if let hits = item.hitCount { entries.append(("dbHits", .integer(Int64(hits)))) }
                if let time = item.nanoseconds { entries.append(("timeMicros", .integer(Int64(time / 1000)))) }
                if !item.inside.isEmpty { entries.append(("inside", .list(item.inside.map { value($0) }))) }
                return .map(MapValue(entries))
            })
    }
}
