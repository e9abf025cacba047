internal import GraphModel

extension Value {
    /// As Java's `toString` writes it.
    var javaText: String {
        switch self {
        case .null: "null"
        case .list(let list): "[\(list.elements.map(\.javaText).joined(separator: ", "))]"
        case .map(let map): "{\(map.entries.map { "\($0)=\($1.javaText)" }.joined(separator: ", "))}"
        case .node(let id): "Node[\(id.rawValue)]"
        case .relationship(let id): "Relationship[\(id.rawValue)]"
        case .temporal(let temporal):
            temporal.content.sort == .duration ? temporal.description : temporal.description.withJavaFraction
        default: scalarText
        }
    }

    /// What `apoc.util.md5` and its kin digest: null is nothing, and the keys of a map are sorted.
    var digestedText: String {
        switch self {
        case .null: return ""
        case .list(let list): return "[\(list.elements.map(\.digestedText).joined(separator: ", "))]"
        case .map(let map):
            let entries = map.entries.sorted { codeUnitOrder($0.key, $1.key) < 0 }
            return "{\(entries.map { "\($0)=\($1.digestedText)" }.joined(separator: ", "))}"
        default: return javaText
        }
    }
}

extension String {
    /// Of a time. Java writes a fraction of a second with 3, 6 or 9 digits.
    fileprivate var withJavaFraction: String {
        guard let point = unicodeScalars.firstIndex(of: ".") else { return self }
        let digits = unicodeScalars[point...].dropFirst().prefix(while: \.isDigit)
        let zeros = String(repeating: "0", count: (3 - digits.count % 3) % 3)
        var text = self
        text.insert(contentsOf: zeros, at: digits.endIndex)
        return text
    }

    /// Java counts the width in UTF-16 code units.
    func padded(to width: Int, with filler: Unicode.Scalar, atEnd: Bool = false) -> String {
        let padding = String(repeating: String(filler), count: Swift.max(width, utf16.count) - utf16.count)
        return atEnd ? self + padding : padding + self
    }

    /// Java's `trim`: without spaces and control characters at its ends.
    var javaTrimmed: String {
        var rest = unicodeScalars.drop { $0 <= " " }
        while let last = rest.last, last <= " " { rest.removeLast() }
        return String(Substring(rest))
    }
}

extension Unicode.Scalar {
    /// `[0-9]`
    var isDigit: Bool { ("0"..."9").contains(self) }

    /// `\p{L}`
    var isLetter: Bool {
        switch properties.generalCategory {
        case .uppercaseLetter, .lowercaseLetter, .titlecaseLetter, .modifierLetter, .otherLetter: true
        default: false
        }
    }
}
