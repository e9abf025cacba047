internal import Cypher
internal import GraphModel

extension ExpressionCompiler {
    /// The slot in which a MATCH has the entity that an expression such as `endNode(r)` or `nodes(p)[1]` means; nil when
    /// there is none.
    func patternElement(_ expression: Expression) -> Slot? {
        guard context.allows(.scalarReplacement), context.isGraphSteady, unboundMessage == nil else { return nil }
        switch expression.kind {
        case .function("startnode", false, let arguments): return onlyVariable(arguments)?.ends?.start
        case .function("endnode", false, let arguments): return onlyVariable(arguments)?.ends?.end
        case .function("head", false, let lists) where lists.count == 1: return element(0, of: lists[0])
        case .function("last", false, let lists) where lists.count == 1: return element(-1, of: lists[0])
        case .subscripted(let list, let index):
            guard case .literal(.integer(let number)) = index.kind else { return nil }
            return element(Int(number), of: list)
        default: return nil
        }
    }

    /// A node or relationship of a path, unless a variable length decides which one it is.
    ///
    /// - Parameter index: negative to count from the end.
    private func element(_ index: Int, of list: Expression) -> Slot? {
        guard case .function(let name, false, let arguments) = list.kind, name == "nodes" || name == "relationships",
            let path = onlyVariable(arguments)?.path
        else { return nil }
        let (all, distance) = (name == "nodes" ? path.nodes : path.relationships, index < 0 ? ~index : index)
        guard distance < all.count else { return nil }
        let passed = index < 0 ? path.relationships.suffix(distance) : path.relationships.prefix(distance)
        let slot = all[index < 0 ? all.count + index : index]
        return slot.isID && passed.allSatisfy(\.isID) ? slot : nil
    }

    /// The variable of the row that is the only argument of a function; nil for other arguments.
    func onlyVariable(_ arguments: [Expression]) -> Variable? {
        guard arguments.count == 1, case .variable(let name) = arguments[0].kind, local(name) == nil,
            let variable = scope.find(name), substitution(arguments[0]) ?? variable.slot == variable.slot
        else { return nil }
        return variable
    }
}
