internal import GraphModel

/// One column of an import file. The header describes it in one of these forms: `name:type`, `:ID(space)`, `:LABEL`,
/// `:START_ID(space)`, `:END_ID(space)`, `:TYPE`, `:IGNORE`.
///
/// - Without a type the column holds strings.
/// - `type[]` is an array with separators between its elements. `type[json]` is an array written as JSON, so its
///   elements may contain any character. `:LABEL[json]` is the same for labels.
/// - Options may follow the type: `{timezone: …}` for times without an offset, `{crs: …}` for points that name no
///   coordinate system, `{id-type: long}` and `{label: …}` for ids. Other options are ignored, with a note.
/// - A column with neither name nor type is left out.
package struct ImportColumn: Sendable {
    package enum Role: Equatable, Sendable {
        case id(space: String)
        case startID(space: String)
        case endID(space: String)
        case label
        case type
        case ignore
        case property
    }
    enum Kind: Equatable, Sendable {
        case string, integer, float, boolean, byte, point
        case temporal(Temporal.Sort)

        var name: String {
            switch self {
            case .string: "string"
            case .integer: "integer"
            case .float: "float"
            case .boolean: "boolean"
            case .byte: "byte (-128 to 127)"
            case .point: "point"
            case .temporal(let sort): "\(sort)".lowercased()
            }
        }
    }

    package let name: String
    package let role: Role
    let kind: Kind
    let isArray: Bool
    /// Whether arrays in this column are written as JSON.
    let isJSON: Bool
    /// The defaults from the header for values that lack a time zone or a coordinate system; usually nil.
    let defaults: ImportDefaults?
    /// Whether the header has no text for this column, and so a value in it is a mistake.
    var isNameless: Bool
    /// A label for all nodes of the file.
    package var label: String?
    /// Options of the header that mean nothing here.
    var ignoredOptions: [String] = []
    /// Where a column of dates learns its formats, and its index there.
    var dates: (inference: DateInference, index: Int)?
    var hasDates: Bool { if case .temporal(let sort) = kind { sort.hasDate } else { false } }
    package var hasIntegers: Bool { kind == .integer }
    /// Whether the column holds values of a property, not ids, labels or types.
    var isProperty: Bool { if case .property = role { true } else { false } }

    static let kinds: [String: Kind] = [
        "": .string, "string": .string, "char": .string, "int": .integer, "long": .integer, "short": .integer,
        "byte": .byte, "float": .float, "double": .float, "boolean": .boolean, "point": .point,
        "date": .temporal(.date), "localtime": .temporal(.localTime), "time": .temporal(.time),
        "localdatetime": .temporal(.localDateTime), "datetime": .temporal(.dateTime), "duration": .temporal(.duration),
    ]

    /// - Parameter header: the column's text in the header. Spaces around the name and type are ignored unless the text
    ///   was quoted.
    init(_ header: String, isQuoted: Bool = false, idsAreIntegers: Bool = false, path: String) throws(GraphError) {
        let (whole, options) = Self.cutOptions(header)
        let rest = isQuoted ? whole : whole.withoutBlanks
        let scalars = rest.unicodeScalars
        let colon = scalars.lastIndex(of: ":")
        var name = colon.map { String(scalars: scalars[..<$0]) } ?? rest
        if !isQuoted { name = name.withoutBlanks }
        self.name = name
        var type = colon.map { String(scalars: scalars[$0...].dropFirst()).withoutBlanks } ?? ""
        var space = ""
        if let open = type.firstIndex(of: "("), type.hasSuffix(")") {
            space = String(type[type.index(after: open)...].dropLast())
            type = String(type[..<open])
        }
        let zone = options["timezone"]
        if let zone, ImportZone(zone) == nil {
            throw GraphError(
                .argumentError,
                "\(path): column \"\(header)\" has the time zone \"\(zone)\"; expected an offset as +01:00, or a name as Europe/Oslo"
            )
        }
        let system = options["crs"]
        defaults =
            zone == nil && system == nil ? nil : ImportDefaults(zone: zone.flatMap { ImportZone($0) }, system: system)
        isNameless = rest.isEmpty
        if rest.isEmpty {
            (role, kind, isArray, isJSON) = (.ignore, .string, false, false)
            return
        }
        isJSON = type.hasSuffix("[json]")
        isArray = isJSON || type.hasSuffix("[]")
        if isArray { type.removeLast(isJSON ? "[json]".count : "[]".count) }
        let idKind = options["id-type"].map { Self.kinds[$0.lowercased()] } ?? (idsAreIntegers ? .integer : .string)
        let id: Kind = idKind == .integer || idKind == .byte ? .integer : .string
        label = type.uppercased() == "ID" ? options["label"] : nil
        let used = [
            "timezone", "crs", id == .integer || idKind == .string ? "id-type" : "", label == nil ? "" : "label",
        ]
        ignoredOptions = options.filter { !used.contains($0.key) }.map { "\($0):\($1)" }.sorted()
        switch type.uppercased() {
        case "ID": (role, kind) = (.id(space: space), id)
        case "START_ID": (role, kind) = (.startID(space: space), id)
        case "END_ID": (role, kind) = (.endID(space: space), id)
        case "LABEL": (role, kind) = (.label, .string)
        case "TYPE": (role, kind) = (.type, .string)
        case "IGNORE": (role, kind) = (.ignore, .string)
        default:
            guard let kind = Self.kinds[type.lowercased()] else {
                throw GraphError(
                    .argumentError,
                    "\(path): column \"\(header)\" has the unknown type \"\(type)\"; known are ID, LABEL, START_ID, END_ID, TYPE, IGNORE, string, char, byte, short, int, long, float, double, boolean, point, date, localtime, time, localdatetime, datetime, duration, and arrays of the types of properties as type[] or, in JSON, type[json]"
                )
            }
            if name.isEmpty {
                throw GraphError(.argumentError, "\(path): a column of the header has no name (\"\(header)\")")
            }
            (role, self.kind) = (.property, kind)
        }
    }

    /// Splits `{key: value, …}` off the end of a column's header, and returns the rest and the options.
    private static func cutOptions(_ header: String) -> (rest: String, options: [String: String]) {
        // A name may contain braces too. Options are the last braces, and stand behind a colon. An id space may follow them.
        guard let open = header.lastIndex(of: "{"), header[..<open].contains(":"),
            let close = header.lastIndex(of: "}"), open < close,
            case let space = String(header[close...].dropFirst()).withoutBlanks,
            space.isEmpty || space.hasPrefix("(") && space.hasSuffix(")")
        else { return (header, [:]) }
        var options: [String: String] = [:]
        for part in header[header.index(after: open)..<close].split(separator: ",") {
            guard let colon = part.firstIndex(of: ":") else { continue }
            let value = String(part[part.index(after: colon)...]).withoutBlanks
            options[String(part[..<colon]).withoutBlanks.lowercased()] = value.filter { $0 != "'" && $0 != "\"" }
        }
        return (String(header[..<open]) + space, options)
    }
}

/// The defaults from a header for values of its column that lack a time zone or a coordinate system.
final class ImportDefaults: Sendable {
    /// The zone for times without an offset.
    let zone: ImportZone?
    /// The coordinate system for points that name none.
    let system: String?

    init(zone: ImportZone?, system: String?) {
        self.zone = zone
        self.system = system
    }
}

extension String {
    /// The text without spaces and tabs at both ends.
    package var withoutBlanks: String {
        if utf8.first ?? 0 > 0x20, utf8.last ?? 0 > 0x20 { return self }
        var rest = self[...]
        while rest.first == " " || rest.first == "\t" { rest.removeFirst() }
        while rest.last == " " || rest.last == "\t" { rest.removeLast() }
        return String(rest)
    }
}
