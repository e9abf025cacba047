extension Node {
    /// A traversal that begins at this node. Nothing is searched before its first result is needed.
    public func traverse(
        _ description: TraversalDescription, control: TraversalControl = TraversalControl()
    ) -> Traverser { description.traverse(from: id, in: transaction, control: control) }

    /// One path from this node to another; nil when there is none. Throws the same errors as the ``PathFinder``.
    public func findPath<Finder: PathFinder>(
        to end: Node, _ finder: Finder, control: TraversalControl = TraversalControl()
    ) throws(GraphError) -> Finder.Found? {
        try finder.findSinglePath(from: id, to: end.id, in: transaction, control: control)
    }

    /// All paths from this node to another.
    public func findPaths<Finder: PathFinder>(
        to end: Node, _ finder: Finder, control: TraversalControl = TraversalControl()
    ) throws(GraphError) -> [Finder.Found] {
        try finder.findAllPaths(from: id, to: end.id, in: transaction, control: control)
    }
}

extension Path {
    public var start: NodeID { nodes[0] }
    public var end: NodeID { nodes[length] }
    /// The number of relationships.
    public var length: Int { relationships.count }
    /// Nodes and relationships in turn.
    public var entities: [EntityID] {
        [.node(start)] + zip(relationships, nodes.dropFirst()).flatMap { [.relationship($0), .node($1)] }
    }
}
