internal import Cypher
internal import GraphAlgorithms
internal import GraphModel

/// A condition on the nodes `n` or the relationships `r` of a named graph, such as `n:Person AND n.age > $least`.
///
/// It has labels or types, comparisons of numbers, `degree(types…)`, and AND, OR, XOR and NOT. There is no null: a missing number
/// is unequal to all others, and neither less nor greater.
struct GraphFilter {
    /// Takes the index of a node, or the place of a relationship within its type.
    typealias Test = (Int) -> Bool
    private typealias Operand = (Int) -> Value

    private static let byteCountMaximum: Int = 64 << 10

    private let option: String
    private let expression: Expression
    private let parameters: MapValue
    private let use: GraphUse

    /// - Parameter text: `*` stands for true.
    init(_ text: String, named option: String, parameters: MapValue, _ use: GraphUse) throws(GraphError) {
        guard text.utf8.count <= Self.byteCountMaximum else {
            throw GraphError(
                .argumentError, "`\(option)` has \(text.utf8.count) bytes, and may have \(Self.byteCountMaximum)")
        }
        self.option = option
        self.parameters = parameters
        self.use = use
        let isAll = text.split(whereSeparator: \.isWhitespace) == ["*"]
        do throws(GraphError) { expression = try Parser.parseExpression(isAll ? "true" : text) } catch {
            throw GraphError(.argumentError, "`\(option)` is no condition: \(error.message)")
        }
    }

    /// - Parameter type: nil for the nodes.
    func test(of type: PartForm? = nil) throws(GraphError) -> Test { try test(expression, type) }

    private func test(_ expression: Expression, _ type: PartForm?) throws(GraphError) -> Test {
        func joined(_ left: Expression, _ right: Expression, _ join: @escaping (Bool, Bool) -> Bool) throws(GraphError)
            -> Test
        {
            let first = try test(left, type)
            let second = try test(right, type)
            return { join(first($0), second($0)) }
        }
        switch expression.kind {
        case .literal(.boolean(let holds)): return { _ in holds }
        case .and(let left, let right): return try joined(left, right) { $0 && $1 }
        case .or(let left, let right): return try joined(left, right) { $0 || $1 }
        case .xor(let left, let right): return try joined(left, right) { $0 != $1 }
        case .not(let inner):
            let holds = try test(inner, type)
            return { !holds($0) }
        case .compare(let comparison, let left, let right):
            let first = try operand(left, type)
            let second = try operand(right, type)
            return { Self.holds(comparison, first($0), second($0)) }
        case .hasLabels(let subject, let names):
            try requireVariable(subject, type)
            let wanted = try names.map { name throws(GraphError) in
                try use.manifest.part(type == nil ? .label : .relationships, named: name)
            }
            guard let type else {
                return { [graph = use.graph] node in wanted.allSatisfy { graph.has($0, NodeIndex(node)) } }
            }
            let holds = wanted.allSatisfy { $0 == type }
            return { _ in holds }
        default: throw unsupported(expression)
        }
    }

    private func operand(_ expression: Expression, _ type: PartForm?) throws(GraphError) -> Operand {
        switch expression.kind {
        case .literal(let value) where value.asDouble != nil: return { _ in value }
        case .parameter(let name):
            guard let value = parameters[name], value.asDouble != nil else {
                throw GraphError(
                    .argumentError, "`\(option)` uses $\(name.prefix(100)): give a number for it in `parameters`")
            }
            return { _ in value }
        case .negate(let inner):
            let number = try operand(inner, type)
            return { place in
                if case .integer(let whole) = number(place), whole != .min { return .integer(-whole) }
                return .float(-(number(place).asDouble ?? .nan))
            }
        case .property(let subject, let key, _):
            try requireVariable(subject, type)
            guard let type else { return try nodeProperty(key) }
            return try relationshipProperty(key, of: type)
        case .function("degree", _, let arguments) where type == nil: return try degree(ofTypes: arguments)
        default: throw unsupported(expression)
        }
    }

    private func nodeProperty(_ key: String) throws(GraphError) -> Operand {
        let column = use.graph.column(of: try use.manifest.part(.nodeProperty, named: key))
        guard !column.type.isList else {
            throw GraphError(
                .argumentError, "`\(option)` compares `\(key)`, which has lists: only numbers can be compared")
        }
        return { column[$0] }
    }

    private func relationshipProperty(_ key: String, of type: PartForm) throws(GraphError) -> Operand {
        let known = use.manifest.parts(.relationships).flatMap(\.relatedNames)
        guard known.has(key) else {
            throw GraphError(
                .argumentError, "no relationship has the property `\(key.prefix(100))`: they have \(known.listed)")
        }
        let values = use.graph.relationships(of: type).values(of: key)
        return { .float(values?[$0] ?? .nan) }
    }

    /// - Parameter arguments: none stands for all types.
    private func degree(ofTypes arguments: [Expression]) throws(GraphError) -> Operand {
        let names = try arguments.map { argument throws(GraphError) in
            guard case .literal(.string(let name)) = argument.kind else { throw unsupported(argument) }
            return name.text
        }
        let degrees = try use.graph.degrees(
            of: try use.manifest.parts(.relationships, named: names.isEmpty ? ["*"] : names), use.job)
        return { .float(degrees[$0]) }
    }

    private func requireVariable(_ subject: Expression, _ type: PartForm?) throws(GraphError) {
        let wanted = type == nil ? "n" : "r"
        guard case .variable(let name) = subject.kind else { throw unsupported(subject) }
        guard name == wanted else {
            throw GraphError(.argumentError, "`\(option)` has the variable `\(name.prefix(100))`: write `\(wanted)`")
        }
    }

    private func unsupported(_ expression: Expression) -> GraphError {
        GraphError(
            .argumentError,
            "`\(option)` cannot have what is at its byte \(expression.offset + 1): use labels, types, comparisons of numbers, degree(), AND, OR, XOR and NOT"
        )
    }

    private static func holds(_ comparison: Expression.Comparison, _ left: Value, _ right: Value) -> Bool {
        func compare<Number: Comparable>(_ left: Number, _ right: Number) -> Bool {
            switch comparison {
            case .equal: left == right
            case .notEqual: left != right
            case .less: left < right
            case .lessOrEqual: left < right || left == right
            case .greater: right < left
            case .greaterOrEqual: right < left || left == right
            }
        }
        if case .integer(let first) = left, case .integer(let second) = right { return compare(first, second) }
        return compare(left.asDouble ?? .nan, right.asDouble ?? .nan)
    }
}
