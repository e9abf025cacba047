internal import GraphModel
internal import ProcedureAPI

/// The separators with which a language writes numbers.
struct NumberSymbols {
    let decimal: String
    let grouping: String

    static let english = NumberSymbols(decimal: ".", grouping: ",")

    private static let languages: [(codes: [String], symbols: NumberSymbols)] = [
        (["", "en", "he", "hi", "ja", "ko", "ms", "th", "zh"], english),
        (
            ["ca", "da", "de", "el", "es", "hr", "id", "it", "nl", "pt", "ro", "sl", "sr", "tr", "vi"],
            NumberSymbols(decimal: ",", grouping: ".")
        ),
        (
            ["bg", "cs", "et", "fi", "hu", "lt", "lv", "nb", "no", "pl", "ru", "sk", "sv", "uk"],
            NumberSymbols(decimal: ",", grouping: "\u{A0}")
        ),
        (["fr"], NumberSymbols(decimal: ",", grouping: "\u{202F}")),
    ]

    /// For an argument with a code of ISO 639. An unknown language counts as English, and the client is told so.
    static func of(_ arguments: Arguments, _ index: Int, _ context: any ProcedureContext) throws(GraphError) -> Self {
        let code = arguments[index].isNull ? "" : try arguments.string(index).lowercased()
        if let known = languages.first(where: { $0.codes.contains(code) }) { return known.symbols }
        context.warn(
            "\(arguments.name) does not know the language `\(code.prefix(20))`, and writes numbers as in English.")
        return english
    }

    /// - Parameters:
    ///   - groupSize: how many digits stand between two separators; 0 for no separators.
    func text(whole: String, fraction: String, groupSize: Int) -> String {
        var text = ""
        let count = whole.utf8.count
        for (index, digit) in whole.unicodeScalars.enumerated() {
            if groupSize > 0, index > 0, (count - index).isMultiple(of: groupSize) { text += grouping }
            text.unicodeScalars.append(digit)
        }
        return fraction.isEmpty ? text : text + decimal + fraction
    }
}
