internal import Cypher
internal import GraphModel

/// What a statement tells of the values of a variable.
struct VariableTypes: Equatable {
    let kind: VariableType
    let values: TypeSet

    static let any = VariableTypes(.any)

    /// For the variables of patterns.
    init(_ kind: VariableType) {
        self.kind = kind
        values = TypeSet(kind)
    }

    init(values: TypeSet, kind: VariableType = .any) {
        self.kind = kind
        self.values = values
    }
}

/// Finds the types that an expression can have before the query runs. It may name too many, never too few: `TypeChecker`
/// refuses a statement when none of them fits.
struct TypeInference {
    let dialect: Dialect
    let variable: (_ symbol: String) -> VariableTypes

    /// The types that the value can have, besides null.
    func types(of expression: Expression) -> TypeSet {
        switch expression.kind {
        case .literal(let value): return TypeSet(value)
        case .parameter, .property, .subscripted, .reduce: return .any
        case .variable(let symbol): return variable(symbol).values
        case .list, .slice, .listComprehension, .patternComprehension, .subquery(.collect, _): return .list
        case .map, .mapProjection: return .map
        case .not, .and, .or, .xor, .compare, .in, .stringMatch, .isNull, .hasLabels, .quantifier,
            .subquery(.exists, _):
            return .boolean
        case .subquery(.count, _), .countAll: return .integer
        case .pattern(let part):
            if part.shortest == .one { return .path }
            return part.shortest == .none && dialect == .cypher9 ? .boolean : [.list, .boolean]
        case .negate(let operand): return types(of: operand)
        case .arithmetic(let operation, let left, let right): return arithmeticTypes(operation, left, right)
        case .function(let name, _, _):
            switch ExpressionForm(expression) {
            case .comparisonChain, .labelTest, .allReduce, .propertyExists: return .boolean
            case .interpolation: return .string
            case .extendedCase(_, let choice): return types(of: choice)
            case nil: return Function.find(name, dialect)?.result ?? .any
            }
        case .conditional(_, let branches, let otherwise):
            return branches.reduce(otherwise.map { types(of: $0) } ?? []) { $0.union(types(of: $1.result)) }
        }
    }

    private func arithmeticTypes(_ operation: Expression.Arithmetic, _ left: Expression, _ right: Expression) -> TypeSet
    {
        let a = types(of: left)
        let b = types(of: right)
        if TypeSet.number.isSuperset(of: a.union(b)) {
            if operation == .power { return .float }
            return a.union(b).contains(.float) ? .number : .integer
        }
        if operation == .add, a == .list || b == .list { return .list }
        if operation == .add, a == .string || b == .string { return [.string, .list] }
        return .any
    }

    /// The types that the elements of a list can have.
    func elementTypes(of expression: Expression) -> TypeSet {
        switch expression.kind {
        case .list(let elements):
            return elements.isEmpty ? .any : elements.reduce([]) { $0.union(types(of: $1)) }
        case .variable(let symbol) where variable(symbol).kind == .relationships: return .relationship
        case .function("range", _, _): return .integer
        case .function("nodes", _, _): return .node
        case .function("relationships", _, _), .function("rels", _, _): return .relationship
        case .function("keys", _, _), .function("labels", _, _): return .string
        case .listComprehension(_, let list, _, nil): return elementTypes(of: list)
        case .slice(let list, _, _): return elementTypes(of: list)
        default: return .any
        }
    }

    /// What is known of a variable that gets the value of an expression.
    func variableTypes(of expression: Expression) -> VariableTypes {
        if case .variable(let symbol) = expression.kind { return variable(symbol) }
        return VariableTypes(values: types(of: expression))
    }
}

extension PlanContext {
    /// By the declarations of the statement.
    var inference: TypeInference { TypeInference(dialect: dialect) { self.symbols[typesOf: $0] } }
}

extension Planner {
    /// By the variables in scope, which rules may have added to.
    var inference: TypeInference {
        TypeInference(dialect: context.dialect) { symbol in
            self.scope.find(symbol).map { VariableTypes(values: $0.types, kind: $0.type) } ?? .any
        }
    }
}
