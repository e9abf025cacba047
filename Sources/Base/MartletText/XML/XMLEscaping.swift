/// Escapes markup, and drops the characters that XML 1.0 forbids.
package func xmlEscaped(_ string: String, escapesQuotes: Bool = true) -> String {
    var result = ""
    for scalar in string.unicodeScalars {
        switch scalar {
        case "&": result += "&amp;"
        case "<": result += "&lt;"
        case ">": result += "&gt;"
        case "\"" where escapesQuotes: result += "&quot;"
        // A reader would make a line feed of it.
        case "\r": result += "&#xd;"
        case "\t", "\n": result.unicodeScalars.append(scalar)
        case "\u{0}"..<"\u{20}", "\u{FFFE}", "\u{FFFF}": break
        default: result.unicodeScalars.append(scalar)
        }
    }
    return result
}
