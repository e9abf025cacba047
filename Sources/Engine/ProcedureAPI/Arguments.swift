package import GraphModel

/// The arguments of one call, with defaults for those that were left out. Each is read as the type that it must have;
/// another type is a `.typeError` that names the parameter.
package struct Arguments {
    /// Of the procedure or function.
    package let name: String
    private let parameters: [Parameter]
    private let values: [Value]
    /// The places of the fields that the statement reads; nil for all.
    private let yielded: [Int]?

    package init(_ name: String, _ parameters: [Parameter], _ given: [Value], yielded: [Int]? = nil) {
        self.yielded = yielded
        (self.name, self.parameters) = (name, parameters)
        values =
            given.count == parameters.count
            ? given : given + parameters.dropFirst(given.count).map { $0.byDefault ?? .null }
    }

    package subscript(_ index: Int) -> Value { values[index] }

    /// A procedure may give null for a costly field that is not.
    package func isYielded(_ field: Int) -> Bool { yielded?.contains(field) ?? true }

    package func wrong(_ index: Int, _ wanted: String, _ value: Value) -> GraphError {
        GraphError(
            .typeError,
            "\(name) takes \(wanted) for `\(parameters[index].name)`, not a value of type \(value.kindName)"
        )
    }

    package func string(_ index: Int) throws(GraphError) -> String {
        guard case .string(let text) = values[index] else { throw wrong(index, "a string", values[index]) }
        return text.text
    }

    package func integer(_ index: Int) throws(GraphError) -> Int64 {
        guard let number = values[index].coercedInteger else { throw wrong(index, "an integer", values[index]) }
        return number
    }

    package func count(_ index: Int) throws(GraphError) -> Int {
        let number = try integer(index)
        guard number >= 0 else { throw invalid("`\(parameters[index].name)` is \(number), and must not be negative") }
        return Int(number)
    }

    package func invalid(_ problem: String) -> GraphError { GraphError(.argumentError, "\(name): \(problem)") }

    package func numbers(_ index: Int) throws(GraphError) -> [Double] {
        try list(index).map { element throws(GraphError) in
            guard let number = element.asDouble else { throw wrong(index, "a list of numbers", element) }
            return number
        }
    }

    package func relationship(_ index: Int) throws(GraphError) -> RelationshipID {
        guard case .relationship(let id) = values[index] else { throw wrong(index, "a relationship", values[index]) }
        return id
    }

    package func boolean(_ index: Int) throws(GraphError) -> Bool {
        guard case .boolean(let flag) = values[index] else { throw wrong(index, "true or false", values[index]) }
        return flag
    }

    package func node(_ index: Int) throws(GraphError) -> NodeID {
        guard case .node(let id) = values[index] else { throw wrong(index, "a node", values[index]) }
        return id
    }

    /// The entries of a map; none for null.
    package func map(_ index: Int) throws(GraphError) -> MapValue {
        switch values[index] {
        case .null: return MapValue([])
        case .map(let map): return map
        default: throw wrong(index, "a map", values[index])
        }
    }

    /// The elements of a list; none for null.
    package func list(_ index: Int) throws(GraphError) -> [Value] {
        switch values[index] {
        case .null: return []
        case .list(let list): return list.elements
        default: throw wrong(index, "a list", values[index])
        }
    }

    package func strings(_ index: Int) throws(GraphError) -> [String] {
        var result: [String] = []
        for element in try list(index) {
            guard case .string(let text) = element else { throw wrong(index, "a list of strings", element) }
            result.append(text.text)
        }
        return result
    }
}

extension Value {
    /// The order of ORDER BY.
    package static func ascending(_ a: Value, _ b: Value) -> Bool { a.order(b, by: .codePoint) < 0 }
}

extension [Value] {
    package func flattened(depth: Int) -> [Value] {
        depth == 0
            ? self
            : flatMap { if case .list(let list) = $0 { list.elements.flattened(depth: depth - 1) } else { [$0] } }
    }
}
