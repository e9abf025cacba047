package import GraphModel
package import Storage

/// A traversal that is under way. It has only ids and no transaction. So it may wait between two steps, and continue in
/// another transaction.
package struct TraversalState: Sendable {
    private let order: BranchOrdering.Kind
    private var tree: BranchTree
    /// The index of the branch whose children come next; -1 for the start nodes.
    private var expanded = -1
    /// Whether that branch was the last result. In postorder the search then leaves it.
    private var isExpandedVisited = false
    /// Only for postorder breadth first, when the whole tree has been searched.
    private var levels: LevelWalk?
    private var selector: (any BranchSelector)?
    private var isOver = false
    /// The index of the last result.
    private var current = -1

    package init(
        _ description: TraversalDescription, from starts: [NodeID], in transaction: Transaction,
        control: TraversalControl
    ) {
        order = description.ordering.kind
        tree = BranchTree(description, from: starts, in: transaction, control: control)
        if case .custom(let makeSelector) = order { selector = makeSelector() }
    }

    /// Continues in another transaction, with a control for it.
    package mutating func resume(in transaction: Transaction, control: TraversalControl = TraversalControl()) {
        tree.resume(in: transaction, control: control)
    }

    /// Roughly the memory of the traversal, in bytes.
    package var byteCount: Int { tree.byteCount }

    // MARK: The result that was reached

    package var length: Int { Int(tree.branches[current].length) }
    package var endNode: NodeID { NodeID(tree.branches[current].node) }
    package var lastRelationship: RelationshipID? {
        length == 0 ? nil : RelationshipID(tree.branches[current].relationship)
    }
    package func path() -> Path { tree.branches.path(to: current) }

    // MARK: Steps

    /// Goes to the next result. Returns false when there are no more. After an error the traversal is over.
    package mutating func advance(in transaction: Transaction) throws(GraphError) -> Bool {
        if isOver { return false }
        do throws(GraphError) {
            while let index = try nextBranch(in: transaction) {
                if tree.branches[index].evaluation.includes {
                    current = index
                    return true
                }
            }
        } catch {
            isOver = true
            throw error
        }
        isOver = true
        return false
    }

    private mutating func nextBranch(in transaction: Transaction) throws(GraphError) -> Int? {
        switch order {
        case .preorderDepthFirst:
            while true {
                if let child = try take(expanded, in: transaction) {
                    expanded = child
                    return child
                }
                if expanded < 0 { return nil }
                leave()
            }
        case .postorderDepthFirst:
            if isExpandedVisited { leave() }
            while let child = try take(expanded, in: transaction) { expanded = child }
            isExpandedVisited = true
            return expanded < 0 ? nil : expanded
        case .preorderBreadthFirst: return try nextInBreadth(keepsAll: false, in: transaction)
        case .postorderBreadthFirst:
            if levels == nil {
                while try nextInBreadth(keepsAll: true, in: transaction) != nil {}
                levels = LevelWalk(end: tree.branches.count)
            }
            return levels?.next(tree.branches)
        case .custom:
            return try selector?.next(&tree, in: transaction).flatMap { $0.index < 0 ? nil : $0.index }
        }
    }

    private mutating func take(_ index: Int, in transaction: Transaction) throws(GraphError) -> Int? {
        index < 0 ? try tree.takeStart(in: transaction) : try tree.takeChild(of: index, in: transaction)
    }

    /// Depth first, the branches are those of one path. So the last one is no longer needed when the search leaves it.
    private mutating func leave() {
        expanded = Int(tree.branches[expanded].parent)
        tree.removeLast()
    }

    private mutating func nextInBreadth(keepsAll: Bool, in transaction: Transaction) throws(GraphError) -> Int? {
        // The last result is not needed any more if nothing continues from it. So only one branch of the last level is
        // kept at a time.
        let last = tree.branches.count - 1
        if !keepsAll, last > expanded, !tree.branches[last].evaluation.continues { tree.removeLast() }
        while true {
            if let child = try take(expanded, in: transaction) { return child }
            expanded += 1
            if expanded >= tree.branches.count { return nil }
        }
    }
}

/// Goes through branches that are in order of their level, beginning with the deepest level.
private struct LevelWalk: Sendable {
    private var place: Int
    private var levelStart: Int
    private var levelEnd: Int

    init(end: Int) {
        place = end
        levelStart = end
        levelEnd = end
    }

    mutating func next(_ branches: ContiguousArray<Branch>) -> Int? {
        if place == levelEnd {
            if levelStart == 0 { return nil }
            levelEnd = levelStart
            let length = branches[levelEnd - 1].length
            while levelStart > 0, branches[levelStart - 1].length == length { levelStart -= 1 }
            place = levelStart
        }
        defer { place += 1 }
        return place
    }
}
