extension QueryGenerator {
    /// FILTER or LET.
    mutating func shortClause() -> String {
        if chance(50) { return "FILTER \(boolean(2))" }
        let first = integer(2)
        let name = declare("v", .integer)
        let second = integer(1)
        return "LET \(name) = \(first), \(declare("v", .integer)) = \(second)"
    }

    /// NEXT and a UNION or WHEN that takes the variables in scope, and NEXT again.
    mutating func composition() -> String {
        let passed = scope
        let column = chance(40) ? names(.integer).first ?? freshName("v") : freshName("v")
        let kept = scope.filter { $0.name != column && chance(40) }
        func branch(_ generator: inout QueryGenerator) -> String {
            generator.scope = passed
            let reading = generator.chance(40) ? generator.match() + " " : ""
            let value = generator.integer(1)
            let item = generator.pick([value, value, "count(*)", "sum(\(value))"])
            let distinct = generator.chance(15) ? "DISTINCT " : ""
            generator.retired += generator.scope.map(\.name).filter { name in !passed.contains { $0.name == name } }
            generator.scope = passed
            return
                "\(reading)RETURN \(distinct)\((kept.map(\.name) + ["\(item) AS \(column)"]).joined(separator: ", "))"
        }
        var text: String
        if chance(50) {
            text = "\(branch(&self)) UNION \(chance(60) ? "ALL " : "")\(branch(&self))"
            if chance(30) { text = "{ \(text) }" }
        } else {
            text = "WHEN \(boolean(1)) THEN \(branch(&self)) WHEN \(boolean(1)) THEN \(branch(&self))"
            if chance(60) { text += " ELSE \(branch(&self))" }
        }
        retired += passed.map(\.name).filter { name in name != column && !kept.contains { $0.name == name } }
        scope = kept + [(column, .integer)]
        return "RETURN \(passed.map(\.name).joined(separator: ", ")) NEXT \(text) NEXT"
    }

    /// A chain of comparisons or an extended CASE. Deep operands are evaluated once, and shallow ones copied.
    mutating func sharedOperand(_ depth: Int) -> String {
        let operand =
            chance(30) ? (0..<6).map { _ in integer(0) }.joined(separator: " + ") + " + 0 * 0 * 0" : integer(depth)
        if chance(50) {
            let chain = "\(integer(0)) \(pick(["<", "<=", "<>"])) (\(operand)) \(pick(["<", ">=", "="])) \(integer(0))"
            return "CASE WHEN \(chain) THEN 1 ELSE 0 END"
        }
        return "CASE \(operand) WHEN \(integer(0)), > \(integer(0)) THEN \(integer(0)) WHEN IS NULL THEN 7 ELSE 0 END"
    }
}
