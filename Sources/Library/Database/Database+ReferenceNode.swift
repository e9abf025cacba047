internal import GraphModel
internal import Storage

extension Database {
    package var reservesReferenceNode: Bool { (try? pipeline.readableStore())?.reservesReferenceNode ?? false }

    /// Creates node 0 if it is still reserved. Where nothing can be written, the caller goes on without it.
    package func createReferenceNode() async {
        guard reservesReferenceNode, status.isWritableMaster || status.masterID != nil else { return }
        _ = try? await write { transaction throws(GraphError) in try transaction.createReferenceNode() }
    }
}

extension Statement {
    /// Whether it is in the style of Cypher 1.8, whose users expect the reference node.
    var expectsReferenceNode: Bool {
        let beginning = text.drop(while: \.isWhitespace).prefix(9).uppercased()
        return beginning.hasPrefix("START") && !beginning.hasPrefix("START DAT") || beginning == "CYPHER 1."
    }
}
