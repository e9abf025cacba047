internal import GraphModel

/// Changes of letter case and word separators. Programs store the results as keys, so these are APOC's even where they
/// are odd: each capital begins a word, and a slug may end with its delimiter.
enum WordCase {
    static func capitalized(_ text: String) -> String {
        String(text.unicodeScalars.prefix(1)).uppercased() + String(text.unicodeScalars.dropFirst())
    }

    static func decapitalized(_ text: String) -> String {
        String(text.unicodeScalars.prefix(1)).lowercased() + String(text.unicodeScalars.dropFirst())
    }

    static func upperCamel(_ text: String) -> String {
        text.unicodeScalars.split { !$0.isLetter && !$0.isDigit }.map { capitalized(String($0).lowercased()) }.joined()
    }

    /// `fooBar` and `FOO_BAR` become `foo-bar`; `fooBAR` becomes `foo-b-a-r`.
    static func snake(_ text: String) -> String {
        let isConstant = text.unicodeScalars.allSatisfy {
            $0.properties.generalCategory == .uppercaseLetter || $0.isDigit || $0 == "_"
        }
        let spaced = isConstant ? text.lowercased().replacingScalar("_", with: " ") : text
        let words = pieces(of: spaced) { $0.properties.generalCategory != .lowercaseLetter && !$0.isDigit }
        let joined = words.map(\.javaTrimmed).filter { !$0.isEmpty }.joined(separator: "-").lowercased()
        return String(scalars: Array(joined.unicodeScalars).replacing(["-", "-"], with: ["-"]))
    }

    /// `fooBar` becomes `FOO_BAR`. Only ASCII letters and digits stay.
    static func constant(_ text: String) -> String {
        let words = pieces(of: text) { !("a"..."z").contains($0) && !$0.isDigit }.map { piece in
            String(piece.uppercased().unicodeScalars.filter { ("A"..."Z").contains($0) || $0.isDigit })
        }
        return words.filter { !$0.isEmpty }.joined(separator: "_")
    }

    /// What stands between the runs of other characters than letters, digits and `_`. The first and last may be empty.
    static func slugWords(_ text: String) -> [String] {
        let words = text.javaTrimmed.unicodeScalars.split(omittingEmptySubsequences: false) {
            !$0.isLetter && !$0.isDigit && $0 != "_"
        }
        return words.indices.filter { $0 == 0 || $0 == words.count - 1 || !words[$0].isEmpty }.map { String(words[$0]) }
    }

    /// Cuts a text before each scalar that passes a test.
    private static func pieces(of text: String, before isStart: (Unicode.Scalar) -> Bool) -> [String] {
        var pieces = [""]
        for scalar in text.unicodeScalars {
            if isStart(scalar) { pieces.append("") }
            pieces[pieces.count - 1].unicodeScalars.append(scalar)
        }
        return pieces
    }
}
