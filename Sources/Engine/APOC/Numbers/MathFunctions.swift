internal import Glibc
internal import GraphModel
internal import ProcedureAPI

/// `apoc.math.*`, `apoc.scoring.*` and `apoc.bitwise.op`.
enum MathFunctions {
    static let all: [UserFunction] = curves + limits + scores + [bitwise]

    private static let curves: [UserFunction] = [
        curve("sinh", "The hyperbolic sine.") { sinh($0) },
        curve("cosh", "The hyperbolic cosine.") { cosh($0) },
        curve("tanh", "The hyperbolic tangent.") { tanh($0) },
        curve("coth", "The hyperbolic cotangent; null for 0.") { $0 == 0 ? nil : 1 / tanh($0) },
        curve("sech", "The hyperbolic secant.") { 1 / cosh($0) },
        curve("csch", "The hyperbolic cosecant; null for 0.") { $0 == 0 ? nil : 1 / sinh($0) },
        curve("sigmoid", "The logistic function.") { sigmoid($0) },
        curve("sigmoidPrime", "The derivative of the logistic function.") { sigmoid($0) * (1 - sigmoid($0)) },
    ]

    private static let limits: [UserFunction] = [
        constant("maxLong", .integer(.max), "The greatest integer."),
        constant("minLong", .integer(.min), "The least integer."),
        constant("maxInt", .count(Int(Int32.max)), "The greatest integer of 32 bits."),
        constant("minInt", .count(Int(Int32.min)), "The least integer of 32 bits."),
        constant("maxByte", .count(Int(Int8.max)), "The greatest integer of 8 bits."),
        constant("minByte", .count(Int(Int8.min)), "The least integer of 8 bits."),
        constant("maxDouble", .float(.greatestFiniteMagnitude), "The greatest finite float."),
        constant("minDouble", .float(.leastNonzeroMagnitude), "The least float above 0."),
    ]

    private static let scores: [UserFunction] = [
        UserFunction(
            "apoc.scoring.existence", [.integer("score"), .boolean("exists")], .float, "The score, or 0 for false."
        ) { _, arguments throws(GraphError) in .float(try arguments.boolean(1) ? Double(arguments.integer(0)) : 0) },
        UserFunction(
            "apoc.scoring.pareto",
            ["minimumThreshold", "eightyPercentValue", "maximumValue", "score"].map { .integer($0) }, .float,
            "A score on a curve that approaches a maximum, and has 80 % of it at a given score; 0 below a threshold."
        ) { _, arguments throws(GraphError) in
            let score = try arguments.integer(3)
            if try score < arguments.integer(0) { return .float(0) }
            // A fifth of the maximum is missing at `eightyPercentValue`.
            let rate = log(5.0) / Double(try arguments.integer(1))
            return .float(Double(try arguments.integer(2)) * (1 - exp(-rate * Double(score))))
        },
    ]

    private static let bitwise: UserFunction = UserFunction(
        "apoc.bitwise.op", [.integer("a"), .string("operator"), .integer("b")], .integer,
        "One of &, |, ^, ~, <<, >> and >>> on 64 bits. A shift takes the last six bits of its distance."
    ) { _, arguments throws(GraphError) in
        if arguments[1].isNull { return .null }
        let left = try arguments.integer(0)
        let symbol = try arguments.string(1).lowercased()
        if symbol == "~" || symbol == "not" { return .integer(~left) }
        if arguments[2].isNull { return .null }
        let right = try arguments.integer(2)
        switch symbol {
        case "&", "and": return .integer(left & right)
        case "|", "or": return .integer(left | right)
        case "^", "xor": return .integer(left ^ right)
        case "<<", "left shift": return .integer(left &<< right)
        case ">>", "right shift": return .integer(left &>> right)
        case ">>>", "unsigned right shift":
            return .integer(Int64(bitPattern: UInt64(bitPattern: left) &>> UInt64(bitPattern: right)))
        default: throw arguments.invalid("'\(symbol.prefix(40))' is no operator: there are &, |, ^, ~, <<, >> and >>>")
        }
    }

    private static func sigmoid(_ number: Double) -> Double { 1 / (1 + exp(-number)) }

    private static func curve(_ name: String, _ summary: String, _ body: @escaping @Sendable (Double) -> Double?)
        -> UserFunction
    {
        UserFunction("apoc.math.\(name)", [Parameter("value", .float)], .float, summary) {
            _, arguments throws(GraphError) in
            guard let number = arguments[0].asDouble else { throw arguments.wrong(0, "a number", arguments[0]) }
            return body(number).map(Value.float) ?? .null
        }
    }

    private static func constant(_ name: String, _ value: Value, _ summary: String) -> UserFunction {
        let type: SignatureType = if case .float = value { .float } else { .integer }
        return UserFunction("apoc.math.\(name)", [], type, summary) { _, _ in value }
    }
}
