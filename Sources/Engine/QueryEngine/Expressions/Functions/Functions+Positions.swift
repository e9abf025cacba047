internal import GraphModel

/// Functions of strings that count positions or lengths.
extension Function {
    /// - Parameter unit: the unit in which they count: characters in openCypher, UTF-16 units in Cypher 1.8.
    static func positionFunctions(_ unit: TextUnit) -> [Function] {
        let length = Function(
            "char_length", .string, ["original": .string], .integer, "The number of characters of a string.",
            .unary { value throws(GraphError) in .integer(Int64(try text("char_length", value).count(by: unit))) })
        let substring = Function(
            "substring", .string, ["original": .string, "start": .integer, "length?": .integer], .string,
            "A part of a string; the first character is number 0.",
            .values { _, values throws(GraphError) in
                if values.contains(where: \.isNull) { return .null }
                let source = try text("substring", values[0])
                let start = try count("substring", values[1])
                let wanted = values.count > 2 ? try count("substring", values[2]) : Int.max
                return .string(source.part(from: start, length: wanted, by: unit))
            })
        let left = Function(
            "left", .string, ["original": .string, "length": .integer], .string, "The first characters of a string.",
            .binary { source, length throws(GraphError) in
                let whole = try text("left", source)
                return .string(whole.part(from: 0, length: try count("left", length), by: unit))
            })
        let right = Function(
            "right", .string, ["original": .string, "length": .integer], .string, "The last characters of a string.",
            .binary { source, length throws(GraphError) in
                let whole = try text("right", source)
                let wanted = try count("right", length)
                return .string(whole.part(from: max(0, whole.count(by: unit) - wanted), length: .max, by: unit))
            })
        return [
            size("length", "path", "The number of relationships of a path.", unit),
            size(
                "size", "value",
                "The number of elements of a list, or of characters of a string.", unit),
            length, length.named("character_length"), substring, left, right,
        ]
    }

    private static func size(
        _ name: String, _ parameter: String, _ summary: String, _ unit: TextUnit
    ) -> Function {
        Function(
            name, .scalar, [parameter: [.list, .string, .path, .map, .bytes]], .integer, summary,
            .unary { value throws(GraphError) in
                switch value {
                case .list(let list): return .integer(Int64(list.elements.count))
                case .string(let text): return .integer(Int64(text.text.count(by: unit)))
                case .path(let path): return .integer(Int64(path.relationships.count))
                case .map(let map): return .integer(Int64(map.entries.count))
                case .bytes(let bytes): return .integer(Int64(bytes.bytes.count))
                default: throw wrong(name, "a path, a list or a string", value)
                }
            })
    }

    private static func count(_ name: String, _ value: Value) throws(GraphError) -> Int {
        let number = try integer(name, value)
        guard number >= 0 else {
            throw GraphError(.argumentError, "\(name)() takes no negative number, like \(number)")
        }
        return Int(number)
    }
}
