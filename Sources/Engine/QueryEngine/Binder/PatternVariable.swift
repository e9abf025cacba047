internal import Cypher

/// A name in a pattern, with the types of its values.
struct PatternVariable {
    let name: String
    /// For the conditions in the pattern. Those of a repeated part see one element, and the others the list of all.
    let inside: VariableTypes
    /// For the rest of the statement.
    let outside: VariableTypes

    fileprivate init(_ name: String, _ kind: VariableType) {
        self.init(name, inside: VariableTypes(kind), outside: VariableTypes(kind))
    }

    fileprivate init(_ name: String, inside: VariableTypes, outside: VariableTypes) {
        self.name = name
        self.inside = inside
        self.outside = outside
    }

    /// The same in a part that is repeated.
    fileprivate var repeated: PatternVariable {
        let list = outside.kind == .relationship ? VariableTypes(.relationships) : VariableTypes(values: .list)
        return PatternVariable(name, inside: VariableTypes(values: inside.values.union(.list)), outside: list)
    }
}

extension PatternPart {
    var variables: [PatternVariable] {
        var all = nodes.compactMap(\.variable).map { PatternVariable($0, .node) }
        for relationship in relationships {
            guard let name = relationship.variable else {
                all += relationship.repeated?.variables.map(\.repeated) ?? []
                continue
            }
            let single = PatternVariable(name, .relationship)
            if relationship.length != nil {
                all.append(single.repeated)
            } else if shortest != .none {
                all.append(PatternVariable(name, inside: single.repeated.inside, outside: single.repeated.inside))
            } else {
                all.append(single)
            }
        }
        if let pathVariable { all.append(PatternVariable(pathVariable, .path)) }
        return all
    }
}
