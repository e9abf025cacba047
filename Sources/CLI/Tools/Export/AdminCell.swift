internal import GraphModel
internal import Storage

/// A property as a field that `neo4j-admin database import full` reads back unchanged.
struct AdminCell {
    /// Of its column.
    let type: String
    let text: String

    /// Between the elements of lists, and between labels. It is a letter that hardly any text has.
    static let separator: Unicode.Scalar = "\u{1C1}"

    /// nil where no field can hold it.
    init?(_ value: Value, named name: String) {
        guard Self.isPlain(name) else { return nil }
        let parts: [String?]
        switch value {
        case .bytes(let bytes): parts = bytes.bytes.map { String(Int8(bitPattern: $0)) }
        case .list(let list):
            parts = list.elements.map { Self.text(of: $0).flatMap { Self.hasSeparator($0) ? nil : $0 } }
        default:
            guard let text = Self.text(of: value) else { return nil }
            self.text = text
            type = value.importType
            return
        }
        text = parts.compactMap(\.self).joined(separator: String(Self.separator))
        type = value.importType
        // An empty field is no list.
        if text.isEmpty || parts.contains(nil) { return nil }
    }

    static func hasSeparator(_ text: String) -> Bool { text.unicodeScalars.contains(separator) }

    /// In a header, brackets and braces have a meaning, and readers differ about blanks at the ends.
    private static func isPlain(_ name: String) -> Bool {
        name.first != " " && name.last != " "
            && name.unicodeScalars.allSatisfy {
                $0.properties.isAlphabetic || "0123456789_-. ".unicodeScalars.contains($0)
            }
    }

    private static func text(of value: Value) -> String? {
        switch value {
        case .boolean(let flag): return String(flag)
        case .integer(let number): return String(number)
        case .float(let number):
            return number.isNaN
                ? "NaN" : number.isInfinite ? (number < 0 ? "-Infinity" : "Infinity") : number.description
        case .string(let text): return text.text
        case .temporal(let temporal):
            // The rules of zones before 1970 differ between systems, and Neo4j refuses an offset that its own do not give.
            if case .dateTime(..<0, _, _, .some) = temporal.content { return nil }
            return temporal.description
        case .point(let point):
            guard point.coordinates.allSatisfy(\.isFinite) else { return nil }
            let fields = zip(["x", "y", "z"], point.coordinates).map { "\($0):\($1)" }
            return "{\(fields.joined(separator: ",")),srid:\(point.system.rawValue)}"
        case .null, .bytes, .list, .map, .node, .relationship, .path: return nil
        }
    }
}
