internal import GraphModel
internal import JSON
internal import QueryEngine

// Plans as JSON. Each has the fields that Martlet has always had, and beside them the tree that Neo4j's clients read.
extension PlanDescription {
    /// Parsers of JSON refuse deep nesting, so the tree ends here. The field `operators` has all.
    private static let treeDepthMaximum: Int = 100

    /// With `root`, for `/db/{name}/tx`.
    var valueWithRoot: Value { adding([("root", Self.flatValue(PlanTree(self), depth: 1))]) }

    /// For the Query API, where the plan is the root itself.
    var valueAsRoot: Value { adding(Self.entries(PlanTree(self), depth: 1)) }

    private func adding(_ entries: [(key: String, value: Value)]) -> Value {
        guard case .map(let own) = value else { return value }
        return .map(MapValue(entries + own.entries))
    }

    /// The arguments stand beside the operator's type.
    private static func flatValue(_ tree: PlanTree, depth: Int) -> Value {
        let children = depth < treeDepthMaximum ? tree.children.map { flatValue($0, depth: depth + 1) } : []
        return .map(MapValue(head(tree) + tree.arguments + [("children", .list(children))]))
    }

    private static func entries(_ tree: PlanTree, depth: Int) -> [(key: String, value: Value)] {
        var entries = head(tree)
        entries.append(("arguments", .map(MapValue(tree.arguments))))
        if let counts = tree.counts {
            entries += [("dbHits", .integer(counts.hits)), ("records", .integer(counts.rows))]
        }
        let children = depth < treeDepthMaximum ? tree.children : []
        entries.append(("children", .list(children.map { .map(MapValue(Self.entries($0, depth: depth + 1))) })))
        return entries
    }

    private static func head(_ tree: PlanTree) -> [(key: String, value: Value)] {
        [("operatorType", .string(tree.operatorType)), ("identifiers", .list(tree.identifiers.map { .string($0) }))]
    }
}
