internal import GraphModel
internal import ProcedureAPI

/// The part of `apoc.text.*` about bytes and code units. As in Java, an index counts UTF-16 code units.
enum CharacterFunctions {
    private static let encoded: [Parameter] = [.string("text"), .string("charset", "UTF-8")]
    private static let indexed: [Parameter] = [.string("text"), .integer("index")]

    static let all: [UserFunction] = [
        UserFunction("apoc.text.byteCount", encoded, .integer, "The number of bytes of a string in an encoding.") {
            context, arguments throws(GraphError) in
            var count = 0
            try forEachByte(arguments, context) { _ in count += 1 }
            return .count(count)
        },
        UserFunction("apoc.text.bytes", encoded, .list, "The bytes of a string in an encoding, from 0 to 255.") {
            context, arguments throws(GraphError) in
            var meter = context.makeMeter()
            var bytes: [Value] = []
            try forEachByte(arguments, context) { byte throws(GraphError) in
                // The array may be about to double.
                try meter.add(2 * ValueFootprint.element)
                bytes.append(.count(Int(byte)))
            }
            return .list(bytes)
        },
        UserFunction("apoc.text.charAt", indexed, .integer, "The code unit at an index, or null.") {
            _, arguments throws(GraphError) in try codeUnit(arguments).map(Value.integer) ?? .null
        },
        UserFunction("apoc.text.hexCharAt", indexed, .string, "The code unit at an index in hexadecimal, or null.") {
            _, arguments throws(GraphError) in try codeUnit(arguments).map(hexadecimal) ?? .null
        },
        UserFunction("apoc.text.hexValue", [.integer("value")], .string, "A number as 4, 8 or 16 hexadecimal digits.") {
            _, arguments throws(GraphError) in hexadecimal(try arguments.integer(0))
        },
        UserFunction("apoc.text.code", [.integer("codepoint")], .string, "The character of a code unit, or null.") {
            _, arguments throws(GraphError) in
            let scalar = UInt16(exactly: try arguments.integer(0)).flatMap { Unicode.Scalar($0) }
            return scalar.map { .string(String($0)) } ?? .null
        },
    ]

    private static func forEachByte(
        _ arguments: Arguments, _ context: any ProcedureContext, _ body: (UInt8) throws(GraphError) -> Void
    ) throws(GraphError) {
        let text = try arguments.string(0)
        let name = try arguments.string(1)
        guard let charset = Charset(rawValue: name.uppercased()) else {
            let known = Charset.allCases.map(\.rawValue).joined(separator: ", ")
            throw arguments.invalid("the charset '\(name.prefix(40))' is unknown: there are \(known)")
        }
        try charset.forEachByte(of: text, context, body)
    }

    private static func codeUnit(_ arguments: Arguments) throws(GraphError) -> Int64? {
        let units = try arguments.string(0).utf16
        let index = arguments[1].isNull ? -1 : Int(try arguments.integer(1))
        guard (0..<units.count).contains(index) else { return nil }
        return Int64(units[units.index(units.startIndex, offsetBy: index)])
    }

    /// A negative number is in two's complement, of 32 bits where that is enough.
    private static func hexadecimal(_ number: Int64) -> Value {
        let bits = Int32(exactly: number).map { UInt64(UInt32(bitPattern: $0)) } ?? UInt64(bitPattern: number)
        let digits = String(bits, radix: 16, uppercase: true)
        let width = digits.count <= 4 ? 4 : digits.count <= 8 ? 8 : 16
        return .string(digits.padded(to: width, with: "0"))
    }
}
