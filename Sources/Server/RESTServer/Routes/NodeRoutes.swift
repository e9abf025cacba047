internal import GraphModel
internal import HTTPServer
internal import Storage

/// 18.4: nodes.
struct NodeRoutes: Sendable {
    func add(to table: inout RouteTable) {
        table.add("/db/data/node", [(.post, .write, .writing(create))])
        table.add("/db/data/node/{id}", [(.get, .read, .lookup(get)), (.delete, .write, .writing(delete))])
    }

    private func create(_ call: Call, _ transaction: Transaction) throws(GraphError) -> Answer {
        let id = try transaction.createNode(properties: try PropertyInput.storable(try call.map()))
        var answer = try call.json(.created, transaction) { $0.node(id, .alone) }
        answer.location = "\(call.base.text)/db/data/node/\(id.rawValue)"
        return answer
    }

    private func get(_ call: Call, _ transaction: Transaction) throws(GraphError) -> Answer {
        let id = try call.nodeID()
        try transaction.requireNode(id)
        return try call.json(.ok, transaction) { $0.node(id, .alone) }
    }

    private func delete(_ call: Call, _ transaction: Transaction) throws(GraphError) -> Answer {
        let id = try call.nodeID()
        try transaction.requireNode(id)
        // Later jobs of a batch may delete the relationships: who runs it looks again at its end.
        if !call.isJob && transaction.degree(id, .both, types: []) > 0 { throw .nodeHasRelationships(id) }
        try transaction.deleteNode(id)
        var answer = Answer.noContent()
        answer.deletedNode = id
        return answer
    }
}

extension Transaction {
    func requireNode(_ id: NodeID) throws(GraphError) {
        if !nodeExists(id) { throw .nodeNotFound(String(id.rawValue)) }
    }

    func requireRelationship(_ id: RelationshipID) throws(GraphError) -> RelationshipRecord {
        guard let record = relationship(id) else { throw .relationshipNotFound }
        return record
    }
}
