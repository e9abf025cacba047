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
        case .temporal(let temporal): temporal.description
        default: scalarText
        }
    }
}

extension String {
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
