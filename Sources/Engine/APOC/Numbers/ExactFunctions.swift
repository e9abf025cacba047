internal import GraphModel
internal import ProcedureAPI

/// `apoc.number.exact.*`: arithmetic on decimal numbers in strings. An empty string gives null.
enum ExactFunctions {
    private static let operands: [Parameter] = [.string("stringA"), .string("stringB")]
    private static let rounding: [Parameter] = [.integer("precision", 0), .string("roundingMode", "HALF_UP")]

    static let all: [UserFunction] = [
        calculating("add", "sum") { a, b, _ in a.adding(b) },
        calculating("sub", "difference") { a, b, _ in a.adding(b.negated) },
        calculating("mul", "product", rounding) { a, b, arguments throws(GraphError) in
            try a.multiplied(by: b).rounded(to: precision(arguments, 2), mode(arguments, 3))
        },
        calculating("div", "quotient", rounding) { a, b, arguments throws(GraphError) in
            if b.isZero { throw arguments.invalid("`stringB` is zero") }
            return try a.divided(by: b, precision: precision(arguments, 2), mode(arguments, 3))
        },
        converting("toFloat", .float, "a float") { Double($0.text).map(Value.float) },
        converting("toInteger", .integer, "an integer, without its fraction") { $0.wholePart.map(Value.integer) },
        UserFunction("apoc.number.exact.toExact", [.integer("number")], .integer, "An integer as it is.") {
            _, arguments throws(GraphError) in .integer(try arguments.integer(0))
        },
    ]

    private static func calculating(
        _ name: String, _ noun: String, _ others: [Parameter] = [],
        _ body: @escaping @Sendable (ExactDecimal, ExactDecimal, Arguments) throws(GraphError) -> ExactDecimal?
    ) -> UserFunction {
        let summary =
            "The \(noun) of two decimal numbers" + (others.isEmpty ? "." : ", to some significant digits; 0 for all.")
        return UserFunction("apoc.number.exact.\(name)", operands + others, .string, summary) {
            context, arguments throws(GraphError) in
            guard let a = try number(arguments, 0), let b = try number(arguments, 1) else { return .null }
            try context.step(a.text.utf8.count * b.text.utf8.count)
            guard let result = try body(a, b, arguments) else { throw inexact(arguments) }
            return .string(result.text)
        }
    }

    private static func converting(
        _ name: String, _ result: SignatureType, _ noun: String, _ value: @escaping @Sendable (ExactDecimal) -> Value?
    ) -> UserFunction {
        UserFunction(
            "apoc.number.exact.\(name)", [.string("string")] + rounding, result, "A decimal number as \(noun)."
        ) {
            _, arguments throws(GraphError) in
            guard let given = try number(arguments, 0) else { return .null }
            guard let rounded = try given.rounded(to: precision(arguments, 1), mode(arguments, 2)) else {
                throw inexact(arguments)
            }
            guard let converted = value(rounded) else {
                throw arguments.invalid("\(rounded.text.prefix(60)) is out of range")
            }
            return converted
        }
    }

    private static func number(_ arguments: Arguments, _ index: Int) throws(GraphError) -> ExactDecimal? {
        let text = arguments[index].isNull ? "" : try arguments.string(index)
        if text.isEmpty { return nil }
        if let number = ExactDecimal(text) { return number }
        throw arguments.invalid(
            "'\(text.prefix(60))' is no decimal number of up to \(ExactDecimal.digitCountMaximum) digits")
    }

    private static func precision(_ arguments: Arguments, _ index: Int) throws(GraphError) -> Int {
        let count = arguments[index].isNull ? 0 : try arguments.count(index)
        if count <= ExactDecimal.digitCountMaximum { return count }
        throw arguments.invalid("`precision` is \(count), and may be \(ExactDecimal.digitCountMaximum) at most")
    }

    /// nil when the result must be exact.
    private static func mode(_ arguments: Arguments, _ index: Int) throws(GraphError) -> RoundingMode? {
        if arguments[index].isNull { return .halfUp }
        let name = try arguments.string(index)
        let exact = "UNNECESSARY"
        if name == exact { return nil }
        if let mode = RoundingMode(rawValue: name) { return mode }
        let known = (RoundingMode.allCases.map(\.rawValue) + [exact]).joined(separator: ", ")
        throw arguments.invalid("`roundingMode` is one of \(known), not '\(name.prefix(60))'")
    }

    private static func inexact(_ arguments: Arguments) -> GraphError {
        arguments.invalid(
            "the result has to be rounded: give a `precision`, and another `roundingMode` than UNNECESSARY")
    }
}
