internal import APOC
internal import FileSystem
internal import GraphModel
internal import ProcedureAPI

// `string.*` of Cypher 25.
extension Function {
    static let stringNamespaceFunctions: [Function] = [
        Function(
            "string.indexOf", .string, ["input": .string, "value": .string], .integer,
            "The number of characters before the first occurrence of another string, or -1.",
            .binary { input, value throws(GraphError) in
                let (whole, part) = (try text("string.indexOf", input), try text("string.indexOf", value))
                guard let byteCount = part.isEmpty ? 0 : firstOffset(of: part, in: whole) else { return .integer(-1) }
                return .integer(Int64(whole.utf8.prefix(byteCount).count { !UTF8.isContinuation($0) }))
            }),
        Function(
            "string.join", .string, ["input": .list, "delimiter": .string], .string,
            "The strings of a list with a delimiter between them. Null is left out.",
            .strict { frame, values throws(GraphError) in try join(values[0], with: values[1], frame) }),
        Function(RegexFunctions.replace.named("string.regexReplace"), .string),
    ]

    private static func join(_ input: Value, with delimiter: Value, _ frame: Frame) throws(GraphError) -> Value {
        let separator = try text("string.join", delimiter)
        var parts: [String] = []
        var byteCount = 0
        for element in try list("string.join", input) where !element.isNull {
            let part = try text("string.join", element)
            byteCount = addSaturating(byteCount, part.utf8.count + separator.utf8.count)
            parts.append(part)
        }
        try frame.requireRoom(forValueOf: byteCount)
        try frame.step(parts.count)
        return .string(parts.joined(separator: separator))
    }
}
