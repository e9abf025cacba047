extension NodeIndex {
    /// The hits of a query in Lucene's syntax, the best first.
    public func hits(_ text: String, key: String? = nil) throws(GraphError) -> [(node: Node, score: Double)] {
        try transaction.query(.node, index: name, try IndexQuery.parse(text, key: key)).sorted { $0.score > $1.score }
            .map { (Node(id: NodeID($0.id), transaction: transaction), $0.score) }
    }

    /// The node that has a pair; nil without one, or without the index. Throws `.constraintViolation` for several.
    public func single(_ key: String, _ value: Value) throws(GraphError) -> Node? {
        exists ? try get(key, value).atMostOne(key, in: name) : nil
    }
}

extension RelationshipIndex {
    /// The hits of a query in Lucene's syntax, the best first.
    public func hits(_ text: String, key: String? = nil) throws(GraphError) -> [(
        relationship: Relationship, score: Double
    )] {
        try transaction.query(.relationship, index: name, try IndexQuery.parse(text, key: key)).sorted {
            $0.score > $1.score
        }.map { (Relationship(id: RelationshipID($0.id), transaction: transaction), $0.score) }
    }

    /// The relationship that has a pair; nil without one, or without the index. Throws `.constraintViolation` for several.
    public func single(_ key: String, _ value: Value) throws(GraphError) -> Relationship? {
        exists ? try get(key, value).atMostOne(key, in: name) : nil
    }
}

extension Array {
    fileprivate func atMostOne(_ key: String, in index: String) throws(GraphError) -> Element? {
        if count <= 1 { return first }
        throw GraphError(
            .constraintViolation, "index `\(index)` has \(count) hits for this `\(key)`, and one was expected")
    }
}
