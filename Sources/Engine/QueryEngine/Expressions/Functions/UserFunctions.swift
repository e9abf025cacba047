internal import ProcedureAPI
internal import APOC
internal import Cypher
internal import DataScience
internal import GraphModel

// Functions from outside of the engine, in the form of its own.
extension Function {
    private static let libraryFunctions: [UserFunction] =
        APOCLibrary.functions + DataScienceLibrary.functions.map { UserFunction(ofGraphs: $0) }

    static let userFunctions = libraryFunctions.map { Function($0, .added) }

    /// The parser calls them with the collected arguments and with their number.
    static let userAggregates = APOCLibrary.aggregates.map { aggregate in
        Function(
            aggregate.name, .added, ["rows": .list, "argumentCount": .integer], TypeSet(aggregate.result), "",
            .two { frame, rows, count throws(GraphError) in
                guard case .list(let list) = rows, case .integer(let count) = count else { return .null }
                return try frame.limited(aggregate.result(of: list.elements, argumentCount: Int(count), frame))
            })
    }

    static let userAggregateDescriptions: [FunctionDescription] =
        APOCLibrary.aggregates.map { describe($0.name, $0.parameters, $0.result, $0.summary) }
        + [describe(CypherProjection.name, CypherProjection.parameters, .map, CypherProjection.summary)]

    private static func describe(
        _ name: String, _ parameters: [ProcedureAPI.Parameter], _ result: SignatureType, _ summary: String
    ) -> FunctionDescription {
        let list = parameters.map(\.text).joined(separator: ", ")
        return FunctionDescription(
            name: name, category: "", signature: "\(name)(\(list)) :: \(result.rawValue)", summary: summary)
    }

    private static let userTraits = Dictionary(libraryFunctions.map { ($0.name.lowercased(), $0.traits) }) {
        a, _ in a
    }

    /// - Parameter name: in lower case.
    static func traits(of name: String) -> UserFunction.Traits {
        // Any other name with a namespace belongs to an extension, which may read the whole graph.
        userTraits[name] ?? (name.contains(".") && all[name] == nil ? .searchesGraph : [])
    }

    init(_ user: UserFunction, _ category: Category) {
        self.init(
            user.name, category,
            user.parameters.map { Parameter(name: $0.name, types: TypeSet($0.type), isOptional: $0.byDefault != nil) },
            false, TypeSet(user.result), user.summary,
            .values { frame, values throws(GraphError) in
                if values.first?.isNull ?? false, !user.traits.contains(.takesNull) { return .null }
                let arguments = Arguments(user.name, user.parameters, values)
                let byteCount = values.reduce(0) { addSaturating($0, $1.byteCount) }
                if byteCount > UserFunction.smallByteCountMaximum {
                    try frame.reserve(scratchByteCount: user.scratchByteCount(for: arguments))
                }
                frame.releaseReads()
                return try frame.limited(user.body(frame, arguments))
            })
    }
}

extension Expression {
    /// Whether it calls `rand()` or `randomUUID()`, which an aggregate must not take. Other volatile functions it may.
    var isBuiltInRandom: Bool {
        guard case .function(let name, _, _) = kind else { return false }
        return isRandom && name != "uuid" && !Function.traits(of: name).contains(.volatile)
    }
}

extension TypeSet {
    fileprivate init(_ type: SignatureType) {
        self =
            switch type {
            case .any: .any
            case .boolean: .boolean
            case .integer: .integer
            case .float: .number
            case .string: .string
            case .map: .map
            case .node: .node
            case .relationship: .relationship
            case .path: .path
            case .duration, .zonedDateTime: .temporal
            case .list, .strings, .maps, .nodes, .relationships: .list
            }
    }
}
