internal import Cypher
internal import GraphModel

// Turns conditions on a relationship's type and ends into what a pattern can use.

extension [PatternPart] {
    /// Takes `type(r) = 'T'` or `type(r) IN ['S', 'T']` into the pattern of `r`. Returns false for other conditions.
    mutating func takeTypes(from condition: Expression) -> Bool {
        guard let (name, types) = condition.testedTypes else { return false }
        for index in indices where self[index].shortest == .none && self[index].selector == nil {
            for (place, own) in self[index].relationships.enumerated()
            where own.isSingle(named: name) && own.types.isEmpty && own.typeExpression == nil {
                self[index].relationships[place] = own.with(types: types)
                return true
            }
        }
        return false
    }
}

extension PatternRelationship {
    func isSingle(named name: String) -> Bool {
        length == nil && repeated == nil && variable.map { codeUnitsEqual($0, name) } == true
    }
}

extension Expression {
    /// The condition with the pattern's own nodes in place of `startNode(r)` and `endNode(r)`.
    func namingEnds(of graph: PatternGraph) -> Expression {
        guard first(where: { $0.vertex(in: graph) != nil }) != nil else { return self }
        if let vertex = vertex(in: graph) { return Expression(.variable(graph.vertices[vertex].name), at: offset) }
        return with(children: children.map { $0.namingEnds(of: graph) }) ?? self
    }

    private func vertex(in graph: PatternGraph) -> Int? {
        let start = variable(in: "startnode")
        guard let name = start ?? variable(in: "endnode"),
            let ends = graph.edges.first(where: { codeUnitsEqual($0.name, name) })?.ends
        else { return nil }
        return start != nil ? ends.start : ends.end
    }

    /// The name of the variable, if this is a call of the function with nothing but a variable.
    private func variable(in function: String) -> String? {
        guard case .function(function, false, let arguments) = kind, arguments.count == 1,
            case .variable(let name) = arguments[0].kind
        else { return nil }
        return name
    }

    /// The relationship whose type it compares with string literals, and these types, each once.
    fileprivate var testedTypes: (relationship: String, types: [String])? {
        let tested: (subject: Expression, values: [Expression])
        switch kind {
        case .compare(.equal, let a, let b): tested = a.isConstant ? (b, [a]) : (a, [b])
        case .in(let subject, let list):
            guard case .list(let values) = list.kind, !values.isEmpty else { return nil }
            tested = (subject, values)
        case .or(let a, let b):
            guard let a = a.testedTypes, let b = b.testedTypes, codeUnitsEqual(a.relationship, b.relationship) else {
                return nil
            }
            return (a.relationship, (a.types + b.types).withoutRepetitions)
        default: return nil
        }
        guard let name = tested.subject.variable(in: "type") else { return nil }
        let types = tested.values.compactMap {
            if case .literal(.string(let type)) = $0.kind { type.text } else { nil }
        }
        return types.count == tested.values.count ? (name, types.withoutRepetitions) : nil
    }
}

extension [String] {
    fileprivate var withoutRepetitions: [String] {
        var seen: Set<CodeUnitKey> = []
        return filter { seen.insert(CodeUnitKey($0)).inserted }
    }
}
