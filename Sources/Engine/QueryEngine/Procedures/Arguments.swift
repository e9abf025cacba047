internal import GraphModel

/// The arguments of one call, with defaults for those that were left out. Each is read as the type that it must have;
/// another type is a `.typeError` that names the parameter.
struct Arguments {
    let procedure: Procedure
    private let values: [Value]

    init(_ procedure: Procedure, _ given: [Value]) {
        self.procedure = procedure
        values = given + procedure.parameters.dropFirst(given.count).map { $0.byDefault ?? .null }
    }

    subscript(_ index: Int) -> Value { values[index] }

    private func wrong(_ index: Int, _ wanted: String, _ value: Value) -> GraphError {
        GraphError(
            .typeError,
            "\(procedure.name) takes \(wanted) for `\(procedure.parameters[index].name)`, not a value of type \(value.kindName)"
        )
    }

    func string(_ index: Int) throws(GraphError) -> String {
        guard case .string(let text) = values[index] else { throw wrong(index, "a string", values[index]) }
        return text.text
    }

    func integer(_ index: Int) throws(GraphError) -> Int64 {
        guard case .integer(let number) = values[index] else { throw wrong(index, "an integer", values[index]) }
        return number
    }

    func boolean(_ index: Int) throws(GraphError) -> Bool {
        guard case .boolean(let flag) = values[index] else { throw wrong(index, "true or false", values[index]) }
        return flag
    }

    func node(_ index: Int) throws(GraphError) -> NodeID {
        guard case .node(let id) = values[index] else { throw wrong(index, "a node", values[index]) }
        return id
    }

    /// The entries of a map; none for null.
    func map(_ index: Int) throws(GraphError) -> MapValue {
        switch values[index] {
        case .null: return MapValue([])
        case .map(let map): return map
        default: throw wrong(index, "a map", values[index])
        }
    }

    /// The elements of a list; none for null.
    func list(_ index: Int) throws(GraphError) -> [Value] {
        switch values[index] {
        case .null: return []
        case .list(let list): return list.elements
        default: throw wrong(index, "a list", values[index])
        }
    }

    func strings(_ index: Int) throws(GraphError) -> [String] {
        var result: [String] = []
        for element in try list(index) {
            guard case .string(let text) = element else { throw wrong(index, "a list of strings", element) }
            result.append(text.text)
        }
        return result
    }
}

extension MapValue {
    /// The strings of a list below a key; nil when the key is missing or holds something else.
    func strings(_ key: String) -> [String]? {
        guard case .list(let list)? = self[key] else { return nil }
        return list.elements.compactMap { if case .string(let text) = $0 { text.text } else { nil } }
    }

    func string(_ key: String) -> String? { if case .string(let text)? = self[key] { text.text } else { nil } }

    func integer(_ key: String) -> Int64? { if case .integer(let number)? = self[key] { number } else { nil } }

    func boolean(_ key: String) -> Bool? { if case .boolean(let flag)? = self[key] { flag } else { nil } }
}
