internal import GraphModel

// What the match mode and a path mode such as ACYCLIC mean for one path.
extension Parser {
    /// The stricter of the two modes holds. So WALK changes nothing, and TRAIL is what a MATCH does by default.
    ///
    /// - Parameters:
    ///   - written: the path mode, if the path has one.
    ///   - allowsRepeats: whether the match mode is REPEATABLE ELEMENTS.
    func applyModes(to part: PatternPart, _ written: PathMode?, _ allowsRepeats: Bool) throws(GraphError) -> PatternPart
    {
        if allowsRepeats {
            try checkWalk(part, written)
            return part.with(.walk)
        }
        guard written == .acyclic else { return part }
        guard part.shortest == .none else {
            throw fail("ACYCLIC cannot stand before shortestPath(): write SHORTEST 1 ACYCLIC", at: part.offset)
        }
        var acyclic = part.with(.acyclic)
        acyclic.conditions.append(Expression(Intrinsic.isAcyclic.call(), at: part.offset))
        return acyclic
    }

    private func checkWalk(_ part: PatternPart, _ written: PathMode?) throws(GraphError) {
        if let written, written != .walk {
            throw fail("REPEATABLE ELEMENTS contradicts \(written.keyword): leave out one of them", at: part.offset)
        }
        guard part.shortest == .none else {
            throw fail("REPEATABLE ELEMENTS takes no shortestPath(): write SHORTEST 1", at: part.offset)
        }
        for relationship in part.relationships where relationship.length != nil && relationship.length?.maximum == nil {
            throw fail(
                "with REPEATABLE ELEMENTS a path could go on for ever: give the quantifier an upper bound, as in {1,10}",
                at: relationship.offset)
        }
    }
}

extension PatternPart {
    /// Only the operator for repeated patterns knows the modes, so each variable length becomes such a pattern.
    fileprivate func with(_ mode: PathMode) -> PatternPart {
        var part = self
        part.mode = mode
        part.relationships = relationships.map { written in
            guard let length = written.length else { return written }
            var repetition = written.repeated == nil ? written.asRepetition(length) : written
            // The planner tests the nodes of an acyclic path. Its relationships then differ in any case.
            if mode == .walk { repetition.repeated?.mode = .walk }
            return repetition
        }
        return part
    }
}

extension PatternRelationship {
    fileprivate func asRepetition(_ length: VariableLength) -> PatternRelationship {
        let single = PatternRelationship(
            variable: variable, types: types, typeExpression: typeExpression, direction: direction, isOptional: false,
            length: nil, properties: properties, offset: offset)
        // A relationship has at least two characters, and nothing else begins at its second one.
        return .repeating(single, where: [], length, at: offset + 1)
    }
}
