internal import FileSystem
internal import GraphModel
internal import ProcedureAPI

/// Functions of lists, and of values of every type.
extension Function {
    static let listFunctions: [Function] = [
        Function(
            "isEmpty", .predicate, ["value": [.list, .string, .map]], .boolean,
            "Whether a list, a map or a string is empty.",
            .unary { value throws(GraphError) in
                switch value {
                case .list(let list): return .boolean(list.elements.isEmpty)
                case .map(let map): return .boolean(map.entries.isEmpty)
                case .string(let text): return .boolean(text.text.isEmpty)
                default: throw wrong("isEmpty", "a list, a map or a string", value)
                }
            }),
        Function(
            "cardinality", .scalar, ["value": [.list, .map, .path]], .integer,
            "The number of elements of a list, of entries of a map, or of nodes and relationships of a path.",
            .unary { value throws(GraphError) in
                if case .map(let map) = value { return .integer(Int64(map.entries.count)) }
                return .integer(Int64(try list("cardinality", value).count))
            }),
        Function(
            "head", .list, ["list": [.list, .path]], .any, "The first element of a list.",
            .unary { value throws(GraphError) in try list("head", value).first ?? .null }),
        Function(
            "last", .list, ["list": [.list, .path]], .any, "The last element of a list.",
            .unary { value throws(GraphError) in try list("last", value).last ?? .null }),
        Function(
            "tail", .list, ["list": [.list, .path]], .list, "A list without its first element.",
            .unary { value in
                let elements = if case .path(let path) = value { path.elements } else { value.coercedElements ?? [] }
                return .list(Array(elements.dropFirst()))
            }),
        Function(
            "reverse", .list, ["value": [.list, .string]], [.list, .string], "A list or a string from its end.",
            .unary { value throws(GraphError) in
                switch value {
                case .list(let list): return .list(list.elements.reversed())
                case .string(let text): return .string(reversed(text.text))
                default: throw wrong("reverse", "a list or a string", value)
                }
            }),
        Function(
            // An argument that is not a number is reported when the query runs, as a wrong argument.
            "range", .list, ["start": .any, "end": .any, "step?": .any], .list,
            "The integers from start to end, both included.",
            .strict { frame, values throws(GraphError) in try range(values, frame) }),
    ]

    /// The characters from the last to the first.
    private static func reversed(_ text: String) -> String {
        var text = text
        return text.withUTF8 { bytes in
            String(unsafeUninitializedCapacity: bytes.count) { result in
                UnsafeRawBufferPointer(bytes).copyReversed(to: UnsafeMutableRawBufferPointer(result))
                return bytes.count
            }
        }
    }

    static let scalarFunctions: [Function] = [
        Function(
            "coalesce", .scalar, ["value+": .any], .any, "The first argument that is not null.",
            .many { arguments in
                { frame, row throws(GraphError) in
                    for argument in arguments {
                        let value = try argument(frame, row)
                        if !value.isNull { return value }
                    }
                    return .null
                }
            }),
        Function(
            "nullIf", .scalar, ["value": .any, "other": .any], .any, "Null when both are equal, else the first.",
            .two { _, value, other in Comparing.equal(value, other) == .true ? .null : value }),
        Function(
            "timestamp", .scalar, [:], .integer,
            "Milliseconds since 1970-01-01T00:00Z, the same for a whole statement.",
            .values { frame, _ in
                let now = frame.statementInstant
                return .integer(now.seconds * 1000 + Int64(now.nanoseconds / 1_000_000))
            }),
        Function(
            "randomUUID", .scalar, [:], .string, "A random universally unique identifier, version 4.",
            .values { _, _ in .string(randomUUID()) }),
        Function(
            "valueType", .scalar, ["value": .any], .string, "The kind of a value.",
            .one { _, value in .string(ValueType(of: value)?.text() ?? "NULL") }),
    ]

    private static let rangeCountMaximum = 20_000_000 as Int64

    private static func range(_ values: [Value], _ frame: Frame) throws(GraphError) -> Value {
        let (start, end, step) = try bounds(values)
        let (distance, overflow) = end.subtractingReportingOverflow(start)
        guard !overflow, step != .min, distance != .min, distance / step < rangeCountMaximum else {
            throw GraphError(.argumentError, "range(\(start), \(end), \(step)) is too long for a list")
        }
        var numbers: [Value] = []
        if distance / step > 0 {
            try frame.requireRoom(forValueOf: Int(distance / step) * MemoryLayout<Value>.stride)
            try frame.step(Int(distance / step))
        }
        if (step > 0) == (distance >= 0) || distance == 0 { numbers.reserveCapacity(Int(distance / step) + 1) }
        for number in stride(from: start, through: end, by: Int64.Stride(step)) { numbers.append(.integer(number)) }
        return .list(numbers)
    }

    /// The arguments of `range`. The step is 1 when it is left out, and never 0.
    private static func bounds(_ values: [Value]) throws(GraphError) -> (start: Int64, end: Int64, step: Int64) {
        func bound(_ value: Value) throws(GraphError) -> Int64 {
            do throws(GraphError) {
                return try integer("range", value)
            } catch {
                // For openCypher a bound of a wrong type is a wrong argument.
                throw GraphError(.argumentError, error.message)
            }
        }
        let (start, end) = (try bound(values[0]), try bound(values[1]))
        let step = values.count > 2 ? try bound(values[2]) : 1
        guard step != 0 else { throw GraphError(.argumentError, "the step of range() cannot be 0") }
        return (start, end, step)
    }

    /// The same after evaluating the arguments. When one of them is null, the range is empty.
    static func range(
        _ arguments: [Evaluator], _ frame: Frame, _ row: Int
    ) throws(GraphError) -> (start: Int64, end: Int64, step: Int64) {
        var values: [Value] = []
        for argument in arguments {
            let value = try argument(frame, row)
            if value.isNull { return (1, 0, 1) }
            values.append(value)
        }
        return try bounds(values)
    }

}
