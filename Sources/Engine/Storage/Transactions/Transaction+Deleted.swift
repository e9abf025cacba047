public import GraphModel

extension Transaction {
    /// The type and the two nodes of a relationship, even if this transaction has deleted it. nil when it did not exist
    /// before either.
    public func relationshipOrDeleted(_ id: RelationshipID) -> RelationshipRecord? {
        reads?.record(.relationship, nil, id.rawValue)
        if let filter, !filter.visibility.shows(relationship: id.rawValue) { return nil }
        if id.rawValue >= VirtualEntities.idMinimum { return virtualRelationship(id)?.record }
        if !isReadOnly, let draft = writes?.relationships[id.rawValue] { return draft.record }
        return view.relationship(id.rawValue, at: at)
    }
}
