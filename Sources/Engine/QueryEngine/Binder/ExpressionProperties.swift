internal import ProcedureAPI
internal import Cypher
internal import GraphModel

// What rules may know of an expression: what it reads, and whether it is volatile, rejects null or may fail.
extension Expression {
    /// Whether it calls a function that returns another value each time.
    var isRandom: Bool {
        if case .function(let name, _, let arguments) = kind {
            name == "rand" || name == "randomuuid" || name == "uuid" && arguments.isEmpty
                || Function.traits(of: name).contains(.volatile)
        } else {
            false
        }
    }

    /// Whether it searches the graph for patterns.
    var looksAround: Bool {
        switch kind {
        case .pattern, .patternComprehension, .subquery: true
        case .function(let name, _, _): Function.traits(of: name).contains(.searchesGraph)
        default: false
        }
    }

    /// Whether it may read properties or labels.
    var readsEntities: Bool {
        switch kind {
        case .property, .subscripted, .hasLabels, .mapProjection: true
        case .function(let name, _, _):
            ["properties", "keys", "labels", Intrinsic.labelsOrType.rawValue].contains(name)
                || Function.traits(of: name).contains(.readsEntities)
        default: false
        }
    }

    var isConstant: Bool {
        switch kind {
        case .literal, .parameter: true
        case .list(let elements): elements.allSatisfy(\.isConstant)
        default: false
        }
    }

    /// Whether it is a property or the id of a variable.
    var isStoredValue: Bool {
        switch kind {
        case .property(let entity, _, _): entity.isVariable
        case .function("id", false, let arguments), .function("elementid", false, let arguments):
            arguments.count == 1 && arguments[0].isVariable
        default: false
        }
    }

    /// Whether it is a variable, a property of one, or a constant.
    var isPlainValue: Bool { isStoredValue || isConstant || isVariable }

    /// Whether it only compares variables, their properties and constants. For entities such a condition gives no error for
    /// some rows only, so it does not matter when it is tested.
    var isPlainCondition: Bool {
        switch kind {
        case .and, .or, .xor, .not: children.allSatisfy(\.isPlainCondition)
        case .stringMatch(.regularExpression, let text, let pattern): text.isStoredValue && pattern.isConstant
        case .in(let element, let list): element.isPlainValue && (list.isConstant || list.isVariable)
        case .compare, .stringMatch, .isNull: children.allSatisfy(\.isPlainValue)
        case .hasLabels(let subject, _): subject.isVariable
        default: false
        }
    }

    /// Whether a plain condition cannot be true while a variable is null.
    func rejectsNull(in name: String) -> Bool {
        func isNull(_ value: Expression) -> Bool { value.variables.contains { codeUnitsEqual($0, name) } }
        switch kind {
        case .and(let a, let b): return a.rejectsNull(in: name) || b.rejectsNull(in: name)
        case .or(let a, let b): return a.rejectsNull(in: name) && b.rejectsNull(in: name)
        case .compare, .stringMatch, .in, .hasLabels: return isNull(self)
        case .not(let inner):
            // `null IN []` is false, so IN is not among these.
            switch inner.kind {
            case .isNull, .compare, .stringMatch, .hasLabels: return isNull(inner)
            default: return false
            }
        default: return false
        }
    }

    /// Whether it may fail with an error in Cypher 1.8: because a property is missing, or because values have the wrong
    /// types.
    var readsStrictly: Bool {
        switch kind {
        case .property(_, _, let missing): missing == .byDialect
        case .function, .arithmetic: true
        case .compare(let comparison, _, _): comparison != .equal && comparison != .notEqual
        default: false
        }
    }

    /// False only if it is certain to give no error and the same value each time, in openCypher that only reads. It may then
    /// be computed for more rows than the query asks, or for fewer.
    func mayFail(in scope: Scope) -> Bool {
        switch kind {
        case .literal, .parameter, .variable: false
        case .property(let subject, _, _), .hasLabels(let subject, _): subject.entityKind(in: scope) == nil
        case .function("id", false, let arguments): arguments.first?.entityKind(in: scope) == nil
        case .function: entityKind(in: scope) == nil
        case .and, .or, .xor, .not: children.contains { !$0.isBoolean || $0.mayFail(in: scope) }
        case .stringMatch(.regularExpression, let text, let pattern): !pattern.isConstant || text.mayFail(in: scope)
        case .compare, .stringMatch, .isNull, .list, .in: children.contains { $0.mayFail(in: scope) }
        default: true
        }
    }

    /// The same as a condition, which fails for other values than booleans and null.
    func mayFailAsCondition(in scope: Scope) -> Bool { !isBoolean || mayFail(in: scope) }

    private var isBoolean: Bool {
        switch kind {
        case .literal(.boolean), .and, .or, .xor, .not, .compare, .stringMatch, .isNull, .in, .hasLabels: true
        default: false
        }
    }

    /// `.node` or `.relationship` if it is certain to be one, or null.
    private func entityKind(in scope: Scope) -> TypeSet? {
        switch kind {
        case .variable(let name):
            (scope.find(name)?.types).flatMap {
                $0 == .node || $0 == .relationship ? $0 : nil
            }
        case .function("startnode", false, let arguments), .function("endnode", false, let arguments):
            arguments.first?.entityKind(in: scope) == .relationship ? .node : nil
        default: nil
        }
    }
}
