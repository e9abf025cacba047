internal import GraphModel

// The type UUID of Cypher 25.
extension Function {
    static let uuidFunctions: [Function] = [
        Function(
            "uuid", .scalar, ["textOrHighBits?": [.string, .integer], "lowBits?": .integer], .uuid,
            "The UUID of a text or of two integers; a new one of version 7 of nothing.",
            .strict { _, values throws(GraphError) in
                switch values.count {
                case 0: newUUID()
                case 1: try parseUUID(try text("uuid", values[0]))
                default:
                    .uuid(
                        high: UInt64(bitPattern: try integer("uuid", values[0])),
                        low: UInt64(bitPattern: try integer("uuid", values[1])))
                }
            }),
        half("uuid.mostSignificantBits", "The first 64 bits of a UUID.") { $0.prefix(digitsOfHalf) },
        half("uuid.leastSignificantBits", "The last 64 bits of a UUID.") { $0.suffix(digitsOfHalf) },
    ]

    private static let digitsOfHalf: Int = 16
    private static let digitsOfGroups: [Int] = [8, 4, 4, 4, 12]

    private static func half(_ name: String, _ summary: String, _ digits: @escaping @Sendable (String) -> Substring)
        -> Function
    {
        Function(
            name, .scalar, ["uuid": .uuid], .integer, summary,
            .unary { value throws(GraphError) in
                guard let text = value.uuid?.text, let bits = UInt64(digits(text.filter { $0 != "-" }), radix: 16)
                else {
                    throw wrong(name, "a UUID", value)
                }
                return .integer(Int64(bitPattern: bits))
            })
    }

    /// The milliseconds since 1970 in 48 bits, and random ones. Source: RFC 9562, version 7.
    private static func newUUID() -> Value {
        let now = StatementInstant.current
        let milliseconds = UInt64(truncatingIfNeeded: now.seconds * 1000 + Int64(now.nanoseconds) / 1_000_000)
        let (version, variant): (UInt64, UInt64) = (0x7000, 1 << 63)
        return .uuid(
            high: milliseconds << 16 | version | .random(in: 0..<1 << 12), low: variant | .random(in: 0..<1 << 62))
    }

    /// As in Java, a group may lack its leading zeros.
    private static func parseUUID(_ text: String) throws(GraphError) -> Value {
        let wrongText = GraphError(
            .argumentError, "uuid() takes hexadecimal digits in groups of 8-4-4-4-12, not '\(text.prefix(60))'")
        let groups = text.split(separator: "-", maxSplits: digitsOfGroups.count, omittingEmptySubsequences: false)
        guard groups.count == digitsOfGroups.count else { throw wrongText }
        var bits: UInt128 = 0
        for (group, digitCount) in zip(groups, digitsOfGroups) {
            guard group.utf8.count <= digitCount, group.allSatisfy(\.isHexDigit), let number = UInt128(group, radix: 16)
            else { throw wrongText }
            bits = bits << (4 * digitCount) | number
        }
        return .uuid(high: UInt64(bits >> 64), low: UInt64(truncatingIfNeeded: bits))
    }
}
