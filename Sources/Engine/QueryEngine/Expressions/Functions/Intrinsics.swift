internal import Cypher
internal import GraphModel
internal import MartletText
internal import Storage

extension Function {
    static let intrinsics: [Function] = [
        Function(
            Intrinsic.isTyped.rawValue, .predicate, ["value": .any, "type": .list], .boolean, "",
            .two { _, value, type in .boolean(CypherType.matches(value, type)) }),
        Function(
            Intrinsic.labelsOrType.rawValue, .graph, ["entity": [.node, .relationship]], .list, "",
            .reading { frame, value throws(GraphError) in
                let transaction = frame.transaction
                switch value {
                case .node(let id): return .strings(transaction.labels(of: id).map { transaction.name(.label, $0) })
                case .relationship(let id):
                    return transaction.relationshipOrDeleted(id).map {
                        .strings([transaction.name(.relationshipType, $0.type)])
                    } ?? .null
                default: throw GraphError(.typeError, "only nodes have labels, not a value of type \(value.kindName)")
                }
            }),
        Function(
            Intrinsic.isNormalized.rawValue, .predicate, ["value": .any, "form": .string], .boolean, "",
            .binary { value, name in
                guard case .string(let text) = value, let form = Normalizer.Form(rawValue: Converting.text(name)) else {
                    return .null
                }
                return .boolean(codeUnitsEqual(text.text, Normalizer.normalize(text.text, form)))
            }),
        Function(
            Intrinsic.isAcyclic.rawValue, .predicate, ["path?": .path], .boolean, "",
            .values { frame, values throws(GraphError) in
                guard case .path(let path)? = values.first else { return .null }
                try frame.step(path.nodes.count)
                return .boolean(Set(path.nodes).count == path.nodes.count)
            }),
        Function(
            Intrinsic.spellings.rawValue, .list, ["elementId": .string], .list, "",
            .unary { value in .list(ElementID.spellings(of: Converting.text(value))) }),
        Function(
            Intrinsic.mapEntry.rawValue, .list, ["key": .any, "value": .any], .map, "",
            .two { frame, key, value throws(GraphError) in
                guard case .string(let name) = key else {
                    throw GraphError(.typeError, "the key of a property is a string, not \(key.notation)")
                }
                return try frame.map(of: [(name.text, value)])
            }),
    ]
}
