package import GraphModel

/// A plan in the form that Neo4j's clients read: the operator that gives the rows has those before it as its children.
package struct PlanTree {
    private let operators: ArraySlice<PlanDescription.Operator>
    /// Set for the root.
    private let whole: PlanDescription?

    package init(_ plan: PlanDescription) { self.init(plan.operators[...], whole: plan) }

    private init(_ operators: ArraySlice<PlanDescription.Operator>, whole: PlanDescription? = nil) {
        self.operators = operators
        self.whole = whole
    }

    /// Whether it stands for the result, above the last operator.
    private var producesResults: Bool { whole?.answersAsNeo4j ?? false }

    /// A plan without operators begins with a row that nobody gives.
    package var operatorType: String { producesResults ? "ProduceResults@neo4j" : operators.last?.name ?? "Argument" }

    package var identifiers: [String] { whole?.columns ?? [] }

    /// nil unless the query was profiled.
    package var counts: (rows: Int64, hits: Int64, nanoseconds: Int64)? {
        guard let last = operators.last, let rowCount = last.rowCount else { return nil }
        if producesResults { return (Int64(rowCount), 0, 0) }
        return (Int64(rowCount), Int64(last.hitCount ?? 0), Int64(clamping: last.nanoseconds ?? 0))
    }

    /// Numbers and strings.
    package var arguments: [(key: String, value: Value)] {
        let details = producesResults ? identifiers.joined(separator: ", ") : operators.last?.details ?? ""
        var arguments: [(key: String, value: Value)] = [
            ("EstimatedRows", .float(operators.last?.estimatedRowCount ?? 1)), ("Details", .string(details)),
        ]
        if let counts {
            arguments += [("Rows", .integer(counts.rows)), ("DbHits", .integer(counts.hits))]
            arguments.append(("Time", .integer(counts.nanoseconds)))
        }
        if let whole {
            arguments += [("planner", .string("COST")), ("runtime", .string("PIPELINED"))]
            arguments.append(("version", .string(whole.isCypher25 ? "25" : "5")))
            arguments.append(("string-representation", .string(whole.text)))
        }
        return arguments
    }

    package var children: [PlanTree] {
        if producesResults { return operators.isEmpty ? [] : [PlanTree(operators)] }
        let inside = operators.last?.inside.map { $0[...] } ?? []
        return ([operators.dropLast()] + inside).filter { !$0.isEmpty }.map { PlanTree($0) }
    }
}
