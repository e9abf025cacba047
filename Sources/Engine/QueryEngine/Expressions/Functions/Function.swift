internal import Cypher
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// A function of Cypher: its name, parameters, result and implementation.
struct Function: Sendable {
    enum Category: String, Sendable {
        case scalar = "Scalar"
        case list = "List"
        case graph = "Graph"
        case number = "Numeric"
        case string = "String"
        case temporal = "Temporal"
        case spatial = "Spatial"
        case predicate = "Predicate"
        /// No part of the language.
        case added = ""
    }
    struct Parameter: Sendable {
        let name: String
        let types: TypeSet
        var isOptional = false
    }
    enum Body: Sendable {
        case one(@Sendable (Frame, Value) throws(GraphError) -> Value)
        case two(@Sendable (Frame, Value, Value) throws(GraphError) -> Value)
        /// One implementation for a single argument, which needs no array, and one for several.
        case either(
            one: @Sendable (Frame, Value) throws(GraphError) -> Value,
            more: @Sendable (Frame, [Value]) throws(GraphError) -> Value)
        /// All arguments as an array.
        case values(@Sendable (Frame, [Value]) throws(GraphError) -> Value)
        /// All arguments as evaluators. The function evaluates only those that it needs.
        case many(@Sendable ([Evaluator]) -> Evaluator)
    }

    /// The name as documentation writes it. Queries may write it in any case.
    let name: String
    let category: Category
    let parameters: [Parameter]
    /// Whether the last parameter stands for any number of arguments.
    let isVariadic: Bool
    let result: TypeSet
    /// One sentence for documentation.
    let summary: String
    let body: Body
    /// The same without values, if it makes a float of one number.
    var ofFloat: (@Sendable (Double) -> Double)?

    /// The numbers of arguments that the function accepts.
    var counts: ClosedRange<Int> {
        let least = parameters.count { !$0.isOptional }
        return least...(isVariadic ? Int.max : parameters.count)
    }

    /// The types that an argument may have. One argument too many may have any.
    func types(ofArgument index: Int) -> TypeSet {
        index < parameters.count ? parameters[index].types : (isVariadic ? parameters.last?.types ?? .any : .any)
    }

    /// The function as documentation shows it: `left(original :: STRING, length :: INTEGER) :: STRING`.
    var signature: String {
        let texts = parameters.map { "\($0.name)\($0.isOptional ? " = null" : "") :: \($0.types.text)" }
        return "\(name)(\(texts.joined(separator: ", "))\(isVariadic ? " …" : "")) :: \(result.text)"
    }

    /// - Parameter parameters: names and types in order. An argument may be left out if its name ends with `?`. A name
    ///   that ends with `*` stands for any number of arguments, one with `+` for at least one.
    init(
        _ name: String, _ category: Category, _ parameters: KeyValuePairs<String, TypeSet>, _ result: TypeSet,
        _ summary: String, _ body: Body
    ) {
        self.name = name
        self.category = category
        self.parameters = parameters.map { name, types in
            let isMarked = name.hasSuffix("?") || name.hasSuffix("*") || name.hasSuffix("+")
            return Parameter(
                name: isMarked ? String(name.dropLast()) : name, types: types,
                isOptional: name.hasSuffix("?") || name.hasSuffix("*"))
        }
        isVariadic = parameters.last.map { $0.key.hasSuffix("*") || $0.key.hasSuffix("+") } ?? false
        self.result = result
        self.summary = summary
        self.body = body
    }

    /// The same function under another name.
    func named(_ name: String) -> Function {
        Function(name, category, parameters, isVariadic, result, summary, body)
    }

    init(
        _ name: String, _ category: Category, _ parameters: [Parameter], _ isVariadic: Bool, _ result: TypeSet,
        _ summary: String, _ body: Body
    ) {
        self.name = name
        self.category = category
        self.parameters = parameters
        self.isVariadic = isVariadic
        self.result = result
        self.summary = summary
        self.body = body
    }
}

extension Function.Body {
    /// A function of one argument. For null it returns null.
    static func unary(_ body: @escaping @Sendable (Value) throws(GraphError) -> Value) -> Self {
        .one { _, value throws(GraphError) in value.isNull ? .null : try body(value) }
    }

    /// A function of one argument that also uses the execution. For null it returns null.
    static func reading(_ body: @escaping @Sendable (Frame, Value) throws(GraphError) -> Value) -> Self {
        .one { frame, value throws(GraphError) in value.isNull ? .null : try body(frame, value) }
    }

    /// A function of two arguments. When one is null, it returns null.
    static func binary(_ body: @escaping @Sendable (Value, Value) throws(GraphError) -> Value) -> Self {
        .two { _, a, b throws(GraphError) in a.isNull || b.isNull ? .null : try body(a, b) }
    }

    /// A function of any number of arguments. When one is null, it returns null.
    static func strict(_ body: @escaping @Sendable (Frame, [Value]) throws(GraphError) -> Value) -> Self {
        .values { frame, values throws(GraphError) in
            for value in values where value.isNull { return .null }
            return try body(frame, values)
        }
    }
}

extension Function {
    /// Every function, in no particular order.
    static let list: [Function] = [
        graphFunctions, listFunctions, scalarFunctions, numberFunctions, trigonometricFunctions, stringFunctions,
        positionFunctions(.codePoint), conversionFunctions, temporalFunctions, durationFunctions, spatialFunctions,
        loadingFunctions, userFunctions, collectionFunctions, vectorFunctions, vectorTypeFunctions, [format],
        stringNamespaceFunctions, uuidFunctions,
    ].flatMap { $0 }

    /// Every function by its name in lower case.
    static let all: [String: Function] = table(list + intrinsics + userAggregates)

    private static func table(_ functions: [Function]) -> [String: Function] {
        var result: [String: Function] = [:]
        for function in functions { result[function.name.lowercased()] = function }
        return result
    }

    /// Functions whose results in Cypher 1.8 differ from those in openCypher.
    private static let manual: [String: Function] = table(manualFunctions + positionFunctions(.utf16))

    /// The function with a name, as the dialect has it.
    ///
    /// - Parameter name: in lower case.
    static func find(_ name: String, _ dialect: Dialect) -> Function? {
        (dialect == .cypher18 ? manual[name] : nil) ?? all[name]
    }

    // MARK: Arguments

    /// The error for an argument of a wrong type.
    static func wrong(_ function: String, _ wanted: String, _ value: Value) -> GraphError {
        GraphError(.typeError, "\(function)() takes \(wanted), not a value of type \(value.kindName)")
    }

    static func number(_ name: String, _ value: Value) throws(GraphError) -> Double {
        switch value {
        case .integer(let number): Double(number)
        case .float(let number): number
        default: throw wrong(name, "a number", value)
        }
    }

    static func integer(_ name: String, _ value: Value) throws(GraphError) -> Int64 {
        guard let number = value.coercedInteger else { throw wrong(name, "whole numbers", value) }
        return number
    }

    static func text(_ name: String, _ value: Value) throws(GraphError) -> String {
        guard case .string(let text) = value else { throw wrong(name, "a string", value) }
        return text.text
    }

    static func list(_ name: String, _ value: Value) throws(GraphError) -> [Value] {
        switch value {
        case .list(let list): list.elements
        case .path(let path): path.elements
        default: throw wrong(name, "a list", value)
        }
    }
}
