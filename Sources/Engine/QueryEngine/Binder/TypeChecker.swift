internal import Cypher
internal import GraphModel
internal import Security

/// Refuses bound expressions that would fail with any graph and any parameters, unless an operand is null.
///
/// The rule for each operator must allow every type that the operator takes at run time. Otherwise a statement would work
/// while a type is unknown, and be refused once it is known; `TypeCheckTests` looks for that. Coercions are allowed only for
/// variables: a float or a single value that is written or computed in the place of an integer or a list is more likely a slip.
struct TypeChecker {
    private let context: PlanContext
    private let inference: TypeInference

    init(_ context: PlanContext) {
        self.context = context
        inference = context.inference
    }

    /// Checks the operands of an expression, but not what they are made of.
    @inline(never)
    func checkOperands(of expression: Expression) throws(GraphError) {
        let calculable: TypeSet = [.number, .temporal]
        switch expression.kind {
        case .not(let operand): try requireCondition(operand, "NOT takes a condition")
        case .and(let left, let right), .or(let left, let right), .xor(let left, let right):
            for side in [left, right] { try requireCondition(side, "AND, OR and XOR join conditions") }
        case .negate(let operand): try require(operand, calculable, "- takes a number")
        case .arithmetic(.add, let left, let right):
            try checkSummand(left, beside: right)
            try checkSummand(right, beside: left)
        case .arithmetic(let operation, let left, let right):
            for side in [left, right] {
                try require(side, calculable, "\(Calculating.symbol(operation)) takes numbers")
            }
        case .property(let entity, let key, _):
            try require(
                entity, [.node, .relationship, .map, .temporal, .point],
                "only nodes, relationships and maps have a property like '\(key)'", code: .typeError)
        case .hasLabels(let entity, _): try require(entity, [.node, .relationship], "only nodes have labels")
        case .subscripted(let container, let index): try checkSubscript(container, index)
        case .slice(let list, let from, let to):
            if !list.isVariable { try require(list, .list, "[..] reads from lists") }
            for case let bound? in [from, to] {
                try require(bound, bound.isVariable ? .number : .integer, "[..] takes whole numbers")
            }
        case .in(_, let list) where !list.isVariable: try require(list, .list, "IN needs a list on its right")
        case .quantifier(_, _, let list, let predicate):
            try requireElements(list)
            try requireCondition(predicate)
        case .listComprehension(_, let list, _, _), .reduce(_, _, _, let list, _): try requireElements(list)
        case .patternComprehension(_, let predicate?, _): try requireCondition(predicate)
        case .function(let name, _, let arguments): try checkArguments(arguments, of: name)
        default: break
        }
    }

    func requireCondition(_ expression: Expression, _ rule: String = "WHERE takes a condition") throws(GraphError) {
        // As a condition, any pattern asks whether there is a path.
        if case .pattern = expression.kind { return }
        // As in Neo4j, a list asks whether it has elements. One that is written out is more likely a slip.
        if case .list = expression.kind { return try require(expression, .boolean, rule) }
        try require(expression, [.boolean, .list], rule)
    }

    /// Any other value counts as a list of one. But one that is written out is more likely a slip.
    private func requireElements(_ list: Expression) throws(GraphError) {
        guard case .literal = list.kind else { return }
        try require(list, [.list, .path], "a list is expected after IN")
    }

    /// Anything can be added to a list, and in openCypher a boolean to a string.
    private func checkSummand(_ summand: Expression, beside other: Expression) throws(GraphError) {
        let others = inference.types(of: other)
        if others.contains(.list) { return }
        var addable: TypeSet = [.number, .string, .list, .temporal, .bytes]
        if others.contains(.string), context.dialect == .cypher9 { addable.insert(.boolean) }
        try require(summand, addable, "+ takes numbers, strings, lists, dates and durations")
    }

    private func checkSubscript(_ container: Expression, _ index: Expression) throws(GraphError) {
        var containers: TypeSet = [.list, .map, .node, .relationship, .path]
        if container.isVariable { containers.formUnion([.temporal, .point]) }
        try require(container, containers, "[ ] reads from lists and maps", code: .typeError)
        switch inference.types(of: container) {
        case .list: try require(index, .integer, "a list is read by whole numbers", code: .typeError)
        case .map: try require(index, .string, "a map is read by strings", code: .typeError)
        default: break
        }
    }

    /// The compiler reports an unknown function and a wrong number of arguments.
    private func checkArguments(_ arguments: [Expression], of name: String) throws(GraphError) {
        guard let function = context.function(named: name), function.counts.contains(arguments.count) else { return }
        for (index, argument) in arguments.enumerated() {
            var accepted = function.types(ofArgument: index)
            if argument.isVariable {
                if accepted.contains(.integer) { accepted.insert(.float) }
                if name == "tail" { accepted = .any }
            } else if name == "range", context.dialect == .cypher9 {
                try require(argument, TypeSet.any.subtracting(.float), "range() takes integers", code: .argumentError)
            }
            // As in Neo4j, an entity passes for a map until the function runs. It has no length, though.
            if accepted.contains(.map), !accepted.contains(.path) { accepted.formUnion([.node, .relationship]) }
            let found = inference.variableTypes(of: argument)
            if found.kind != .any, found.values.isDisjoint(with: accepted) {
                throw context.fail(
                    "\(function.name)() cannot take `\(argument.text)`, which is \(found.kind.text)",
                    at: argument.offset)
            }
            try require(argument, accepted, "\(function.name)() takes \(function.types(ofArgument: index).text)")
        }
    }

    private func require(
        _ expression: Expression, _ wanted: TypeSet, _ rule: @autoclosure () -> String, code: ErrorCode = .syntaxError
    ) throws(GraphError) {
        let found = inference.types(of: expression)
        guard found.isDisjoint(with: wanted), !found.isEmpty else { return }
        throw .syntax(
            "Type mismatch: \(rule()), and this is \(found.text)", at: expression.offset, in: context.source, code: code
        )
    }
}

extension PlanContext {
    /// - Parameter name: in lower case.
    func function(named name: String) -> Function? {
        let function = options.extensions.functions[name] ?? Function.find(name, dialect)
        if let function, function.category == .added { require([.function(function.name)]) }
        if name == "uuid" { makesUUIDs = true }
        return function
    }
}
