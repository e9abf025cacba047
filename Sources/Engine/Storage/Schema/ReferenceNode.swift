package import GraphModel

// A new store can reserve id 0 for Neo4j 1.8's reference node, and create that node only if somebody needs it.
//
// The reservation is an unlisted named index with the number 0, which no other index has. So every release can store and
// replicate it, and two transactions that drop it conflict.
extension SchemaRuleID {
    static var referenceNodeReservation: SchemaRuleID { SchemaRuleID(0) }
}

extension Schema {
    var reservesReferenceNode: Bool { manualIndexes.first?.id == .referenceNodeReservation }
}

extension Store {
    package var reservesReferenceNode: Bool { state.view.schema.schema.reservesReferenceNode }
}

extension Transaction {
    package var reservesReferenceNode: Bool { currentSchema.reservesReferenceNode }

    /// Creates node 0 if it is reserved.
    package func createReferenceNode() throws(GraphError) {
        guard currentSchema.reservesReferenceNode else { return }
        try dropManualIndex(.node, named: currentSchema.manualIndexes[0].name)
        try recordCreation(.createNode(0, labels: [], properties: []))
    }
}
