internal import GraphModel

// The map in the command of an index or a constraint.
extension LogCursor {
    private enum FieldType: UInt8 {
        case yes, no, boolean, byte, short, int, long, float, double, text, character, array
    }

    /// No real rule comes near these.
    private static let fieldCountMaximum: Int = 1024
    private static let elementCountMaximum: Int = 1024
    private static let textByteCountMaximum: Int = 64 << 10

    mutating func ruleFields() throws(LogFault) -> [String: Value] {
        var fields: [String: Value] = [:]
        for _ in 0..<(try count(atMost: Self.fieldCountMaximum)) {
            let name = try shortText()
            guard !name.isEmpty else { throw .malformed("a field of a schema rule has no name") }
            fields[name] = try field(fieldType())
        }
        return fields
    }

    private mutating func fieldType() throws(LogFault) -> FieldType {
        let number = try byte()
        guard let type = FieldType(rawValue: number) else {
            throw .unknown("a field of a schema rule of type \(number)")
        }
        return type
    }

    private mutating func field(_ type: FieldType) throws(LogFault) -> Value {
        switch type {
        case .yes, .no: return .boolean(type == .yes)
        case .boolean: return .boolean(try byte() != 0)
        case .byte: return .integer(Int64(try read(Int8.self)))
        case .short: return .integer(Int64(try read(Int16.self)))
        case .int, .character: return .integer(Int64(try read(Int32.self)))
        case .long: return .integer(try read())
        case .float: return .float(Double(Float(bitPattern: try read())))
        case .double: return .float(Double(bitPattern: try read()))
        case .text: return .string(try shortText())
        case .array:
            let count = try count(atMost: Self.elementCountMaximum)
            let elementType = try fieldType()
            guard elementType != .array else { throw .unknown("an array of arrays in a schema rule") }
            var elements: [Value] = []
            for _ in 0..<count { elements.append(try field(elementType)) }
            return .list(elements)
        }
    }

    private mutating func shortText() throws(LogFault) -> String {
        var bytes: [UInt8] = []
        try append(count(atMost: Self.textByteCountMaximum), to: &bytes)
        return String(decoding: bytes, as: UTF8.self)
    }
}
