internal import GraphModel
internal import ProcedureAPI

/// Changes of letter case and word separators. Programs store the results as keys, so these are APOC's even where they
/// are odd: each capital begins a word, and a slug may end with its delimiter.
struct WordCase {
    /// Counts the steps, so that the query may end within a long string.
    let context: any ProcedureContext

    static func capitalized(_ text: String) -> String {
        String(text.unicodeScalars.prefix(1)).uppercased() + Substring(text.unicodeScalars.dropFirst())
    }

    static func decapitalized(_ text: String) -> String {
        String(text.unicodeScalars.prefix(1)).lowercased() + Substring(text.unicodeScalars.dropFirst())
    }

    func allCapitalized(_ text: String) throws(GraphError) -> String {
        var result = ""
        try forEachWord(of: text, separatedBy: { $0 == " " }) { word in result += Self.capitalized(word) + " " }
        return result.javaTrimmed
    }

    func allDecapitalized(_ text: String) throws(GraphError) -> String {
        var result = ""
        try forEachWord(of: text, separatedBy: { $0 == " " }) { word in result += Self.decapitalized(word) + " " }
        return result.javaTrimmed
    }

    func camel(_ text: String) throws(GraphError) -> String { Self.decapitalized(try upperCamel(text)) }

    func upperCamel(_ text: String) throws(GraphError) -> String {
        var result = ""
        try forEachWord(of: text, separatedBy: { !$0.isLetter && !$0.isDigit }) { word in
            result += Self.capitalized(word.lowercased())
        }
        return result
    }

    /// `fooBar` and `FOO_BAR` become `foo-bar`; `fooBAR` becomes `foo-b-a-r`.
    func snake(_ text: String) throws(GraphError) -> String {
        let isConstant = text.unicodeScalars.allSatisfy {
            $0.properties.generalCategory == .uppercaseLetter || $0.isDigit || $0 == "_"
        }
        let spaced = isConstant ? text.lowercased().replacingScalar("_", with: " ") : text
        var result = String.UnicodeScalarView()
        var followsLoneHyphen = false
        // Of two hyphens in a row, one stays.
        func append(_ scalar: Unicode.Scalar) {
            if !(followsLoneHyphen && scalar == "-") { result.append(scalar) }
            followsLoneHyphen = scalar == "-" && !followsLoneHyphen
        }
        try forEachPiece(of: spaced, before: { $0.properties.generalCategory != .lowercaseLetter && !$0.isDigit }) {
            let word = $0.javaTrimmed.lowercased()
            if !word.isEmpty, !result.isEmpty { append("-") }
            word.unicodeScalars.forEach(append)
        }
        return String(result)
    }

    /// `fooBar` becomes `FOO_BAR`. Only ASCII letters and digits stay.
    func constant(_ text: String) throws(GraphError) -> String {
        var result = ""
        try forEachPiece(of: text, before: { !("a"..."z").contains($0) && !$0.isDigit }) { piece in
            let word = String(piece.uppercased().unicodeScalars.filter { ("A"..."Z").contains($0) || $0.isDigit })
            if !word.isEmpty, !result.isEmpty { result += "_" }
            result += word
        }
        return result
    }

    /// What stands between the runs of other characters than letters, digits and `_`. The first and last may be empty.
    func slugWords(_ text: String) throws(GraphError) -> [String] {
        var words: [String] = []
        try forEachWord(of: text.javaTrimmed, separatedBy: { !$0.isLetter && !$0.isDigit && $0 != "_" }) { word in
            if words.count > 1, words.last == "" { words.removeLast() }
            words.append(word)
        }
        return words
    }

    /// Visits what stands before, between and after the separators, empty or not.
    private func forEachWord(
        of text: String, separatedBy isSeparator: (Unicode.Scalar) -> Bool, _ body: (String) -> Void
    ) throws(GraphError) {
        var isFirst = true
        try forEachPiece(of: text, before: isSeparator) { piece in
            body(isFirst ? piece : String(Substring(piece.unicodeScalars.dropFirst())))
            isFirst = false
        }
    }

    /// Cuts a text before each scalar that passes a test.
    private func forEachPiece(of text: String, before isStart: (Unicode.Scalar) -> Bool, _ body: (String) -> Void)
        throws(GraphError)
    {
        var piece = ""
        for scalar in text.unicodeScalars {
            try context.step(1)
            if isStart(scalar) { body(exchange(&piece, with: "")) }
            piece.unicodeScalars.append(scalar)
        }
        body(piece)
    }
}
