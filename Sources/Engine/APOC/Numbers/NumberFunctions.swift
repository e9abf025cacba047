internal import GraphModel
internal import ProcedureAPI

/// `apoc.number.*`
enum NumberFunctions {
    static let all = [
        UserFunction(
            "apoc.number.format", [.any("number"), .string("pattern", ""), .string("language", "")], .string,
            "A number by a pattern such as `#,##0.00`; null for other values."
        ) { context, arguments throws(GraphError) in
            let written = arguments[1].isNull ? "" : try arguments.string(1)
            guard let pattern = DecimalPattern(written.isEmpty ? DecimalPattern.standard : written) else {
                throw arguments.invalid(
                    "'\(written.prefix(60))' is no pattern like #,##0.00: put text in single quotes")
            }
            let symbols = try NumberSymbols.of(arguments, 2, context)
            switch arguments[0] {
            case .integer(let number): return .string(pattern.format(number, symbols))
            case .float(let number): return .string(pattern.format(number, symbols))
            default: return .null
            }
        }
    ]
}
