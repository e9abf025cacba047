package import GraphModel

/// Writes the names, literals and schema statements of exported Cypher scripts.
package enum CypherWriter {
    /// For `martlet export`: every name is quoted, and a statement fits on one line.
    case script
    /// The same in the forms that Neo4j 5.26 and 2026.08 take.
    case scriptForNeo4j
    /// As `apoc.export.cypher` writes; clients compare its output.
    case apoc

    package enum Requirement { case unique, notNull, key, type(String) }

    package func name(_ name: String) -> String {
        let scalars = name.unicodeScalars
        guard self == .apoc, let first = scalars.first, Self.beginsName(first),
            scalars.allSatisfy({ Self.beginsName($0) || ("0"..."9").contains($0) })
        else { return name.cypherName }
        return name
    }

    private static func beginsName(_ scalar: Unicode.Scalar) -> Bool { scalar.properties.isIDStart || scalar == "_" }

    /// `CREATE CONSTRAINT`, or `CREATE INDEX` without a requirement.
    ///
    /// - Parameter tokens: labels or relationship types.
    package func schemaStatement(
        _ ruleName: String, tokens: [String], isForNodes: Bool, keys: [String], requires requirement: Requirement?,
        indexType: String = "RANGE", config: [(key: String, value: Value)] = []
    ) -> String {
        let variable = self != .apoc ? "x" : !isForNodes ? "rel" : requirement == nil ? "n" : "node"
        let token = tokens.map(name).joined(separator: "|")
        let pattern = isForNodes ? "(\(variable):\(token))" : "()-[\(variable):\(token)]-()"
        let target = "\(name(ruleName))\(self != .apoc ? " IF NOT EXISTS" : "") FOR \(pattern)"
        let list = keys.map { "\(variable).\(name($0))" }.joined(separator: ", ")
        guard let requirement else {
            return "CREATE \(self == .apoc || indexType != "RANGE" ? indexType + " " : "")INDEX \(target) "
                + indexSubject(variable, keys, indexType, config)
        }
        let predicate =
            switch requirement {
            case .unique: "UNIQUE"
            case .notNull: "NOT NULL"
            case .type(let type): ":: " + type
            case .key: isForNodes ? "NODE KEY" : "RELATIONSHIP KEY"
            }
        let subject = self == .apoc || keys.count > 1 ? "(\(list))" : list
        return "CREATE CONSTRAINT \(target) REQUIRE \(subject) IS \(predicate)"
    }

    /// CREATE INDEX from its ON to the end.
    package func indexSubject(
        _ variable: String, _ keys: [String], _ indexType: String, _ config: [(key: String, value: Value)]
    ) -> String {
        let properties = keys.map { "\(variable).\(name($0))" }
        let list = properties.joined(separator: ", ")
        var subject = indexType == "FULLTEXT" ? "ON EACH [\(list)]" : "ON (\(list))"
        if indexType == "VECTOR", properties.count > 1 {
            subject = "ON \(properties[0]) WITH [\(properties.dropFirst().joined(separator: ", "))]"
        }
        return subject + (config.isEmpty ? "" : " OPTIONS {indexConfig: \(map(config))}")
    }

    package func map(_ properties: [(String, Value)]) -> String { "{\(entries(properties))}" }

    /// A map literal without its braces.
    package func entries(_ properties: [(String, Value)]) -> String {
        let colon = self == .apoc ? ":" : ": "
        return properties.map { "\(name($0))\(colon)\(literal($1))" }.joined(separator: ", ")
    }

    /// An expression with the value of a property. A byte array becomes a list of integers: Cypher has no literal for it.
    package func literal(_ value: Value) -> String {
        switch value {
        case .boolean(let flag): return String(flag)
        // Its magnitude is no integer.
        case .integer(.min): return "(-9223372036854775807 - 1)"
        case .integer(let number): return String(number)
        case .float(let number):
            if number.isNaN { return "(0.0 / 0.0)" }
            if number.isInfinite { return number < 0 ? "(-1.0 / 0.0)" : "(1.0 / 0.0)" }
            return self == .apoc ? number.javaString : number.description
        case .string(let string): return quoted(string.text)
        case .temporal(let temporal):
            // Java's rules for a zone may give another offset, and Neo4j then refuses the text.
            if self == .scriptForNeo4j, case .dateTime(let seconds, let nanoseconds, _, let zone?) = temporal.content {
                return "datetime({epochSeconds: \(seconds), nanosecond: \(nanoseconds), timezone: \(quoted(zone))})"
            }
            return "\("\(temporal.content.sort)".lowercased())('\(temporal.description)')"
        case .point(let point):
            var fields = zip(["x", "y", "z"], point.coordinates).map { "\($0): \(literal(.float($1)))" }
            fields.insert("srid: \(point.system.rawValue)", at: self == .apoc ? fields.count : 0)
            return "point({\(fields.joined(separator: ", "))})"
        case .bytes(let bytes): return "[\(bytes.bytes.map { String(Int8(bitPattern: $0)) }.joined(separator: ", "))]"
        case .list(let list) where list.coordinateType != nil && self != .scriptForNeo4j:
            return
                "vector(\(literal(.list(list.elements))), \(list.elements.count), \(list.coordinateType?.name ?? ""))"
        case .list(let list): return "[\(list.elements.map(literal).joined(separator: ", "))]"
        case .null, .map, .node, .relationship, .path: return "null"
        }
    }

    private func quoted(_ string: String) -> String {
        let quote: Unicode.Scalar = self == .apoc ? "\"" : "'"
        var result = String(quote)
        for scalar in string.unicodeScalars {
            switch scalar {
            case quote, "\\": result += "\\" + String(scalar)
            case "\n": result += "\\n"
            case "\r": result += "\\r"
            case "\t": result += "\\t"
            case _ where self == .apoc: result.unicodeScalars.append(scalar)
            case "\u{0}"..<"\u{20}", "\u{7F}", "\u{85}", "\u{2028}", "\u{2029}":
                let digits = String(scalar.value, radix: 16, uppercase: true)
                result += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
            default: result.unicodeScalars.append(scalar)
            }
        }
        return result + String(quote)
    }
}
