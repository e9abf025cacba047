internal import GraphModel
internal import ProcedureAPI

/// `apoc.number.*`
enum NumberFunctions {
    private static let notation: [Parameter] = [.string("pattern", ""), .string("language", "")]

    private static let romanNumerals: KeyValuePairs<String, Int64> = [
        "M": 1000, "CM": 900, "D": 500, "CD": 400, "C": 100, "XC": 90, "L": 50, "XL": 40, "X": 10, "IX": 9, "V": 5,
        "IV": 4, "I": 1,
    ]

    static let all: [UserFunction] = [
        UserFunction(
            "apoc.number.format", [.any("number")] + notation, .string,
            "A number by a pattern such as `#,##0.00`; null for other values."
        ) { context, arguments throws(GraphError) in
            let pattern = try pattern(arguments)
            let symbols = try NumberSymbols.of(arguments, 2, context)
            switch arguments[0] {
            case .integer(let number): return .string(pattern.format(number, symbols))
            case .float(let number): return .string(pattern.format(number, symbols))
            default: return .null
            }
        },
        parsing("parseFloat", .float, "The number") { Double($0).map(Value.float) },
        parsing("parseInt", .integer, "The whole part of the number") {
            ExactDecimal($0)?.wholePart.map(Value.integer)
        },
        UserFunction(
            "apoc.number.arabicToRoman", [.any("number")], .string,
            "An integer in Roman numerals; null for other values."
        ) {
            context, arguments throws(GraphError) in
            guard case .integer(var rest) = arguments[0], rest > 0 else { return .null }
            try TextFunctions.requireRoom(for: Int(rest / 1000), copiesOf: "M", context, arguments)
            var text = ""
            for (letters, value) in romanNumerals {
                text += String(repeating: letters, count: Int(rest / value))
                rest %= value
            }
            return .string(text)
        },
        UserFunction(
            "apoc.number.romanToArabic", [.string("romanNumber")], .integer, traits: .takesNull,
            "The integer of Roman numerals."
        ) {
            _, arguments throws(GraphError) in
            let values = try arguments[0].scalarText.uppercased().map { letter throws(GraphError) in
                if let numeral = romanNumerals.first(where: { $0.key == String(letter) }) { return numeral.value }
                throw arguments.invalid("'\(letter)' is no Roman numeral")
            }
            // A numeral before a greater one is subtracted.
            return .integer(
                zip(values, values.dropFirst() + [0]).reduce(0) { sum, pair in
                    pair.0 < pair.1 ? sum - pair.0 : sum + pair.0
                })
        },
    ]

    private static func parsing(
        _ name: String, _ result: SignatureType, _ subject: String, _ number: @escaping @Sendable (String) -> Value?
    ) -> UserFunction {
        UserFunction(
            "apoc.number.\(name)", [.string("text")] + notation, result,
            "\(subject) with which a text begins; null if it has none."
        ) {
            context, arguments throws(GraphError) in
            try pattern(arguments).parse(arguments.string(0), NumberSymbols.of(arguments, 2, context)).flatMap(number)
                ?? .null
        }
    }

    /// The second argument.
    private static func pattern(_ arguments: Arguments) throws(GraphError) -> DecimalPattern {
        let written = arguments[1].isNull ? "" : try arguments.string(1)
        if let pattern = DecimalPattern(written.isEmpty ? DecimalPattern.standard : written) { return pattern }
        throw arguments.invalid("'\(written.prefix(60))' is no pattern like #,##0.00: put text in single quotes")
    }
}
