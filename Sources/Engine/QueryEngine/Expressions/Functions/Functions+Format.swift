internal import GraphModel
internal import MartletTime
internal import ProcedureAPI

// `format()` of Cypher 25.
extension Function {
    static let format = Function(
        UserFunction(
            "format", [.any("value"), .string("pattern", "")], .string,
            traits: .takesShortStrings,
            "A date, time or duration as a string: by the letters of Java's DateTimeFormatter, or else as in ISO 8601."
        ) { _, arguments throws(GraphError) in
            guard case .temporal(let temporal) = arguments[0] else {
                throw arguments.wrong(0, "a date, time or duration", arguments[0])
            }
            if arguments[1].isNull { return .null }
            let pattern = try arguments.string(1)
            if pattern.isEmpty { return .string(arguments[0].scalarText) }
            guard case .duration(let months, let days, let seconds, let nanoseconds) = temporal.content else {
                return .string(try DatePattern(pattern).format(temporal.content))
            }
            let time = Int128(seconds) * DurationPattern.nanosecondsPerSecond + Int128(nanoseconds)
            return .string(try DurationPattern(pattern).text(months: months, days: days, nanoseconds: time))
        }, .temporal)
}
