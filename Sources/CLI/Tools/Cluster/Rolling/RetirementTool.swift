package import GraphModel

/// `martlet cluster retire`: takes members out of a cluster without the loss of a copy. Each half can be repeated.
package struct RetirementTool {
    private let ids: [Int64]
    private let client: AdminClient
    private let patience: Patience
    private let say: (String) -> Void

    package init(_ ids: [Int64], _ client: AdminClient, timeout: Duration, say: @escaping (String) -> Void) {
        self.ids = ids
        self.client = client
        self.say = say
        patience = Patience(timeout, say: say)
    }

    /// Drains the members for good, and returns once others hold their databases. Changes nothing if too few would be left.
    package func moveDatabases() async throws(GraphError) {
        let survey = try await ClusterSurvey(client)
        let leaving = ids.filter { survey.member($0) != nil }
        if leaving.isEmpty { return say("none of them is a member") }
        guard let staying = survey.members.first(where: { $0.status != nil && !leaving.contains($0.id ?? -1) }) else {
            throw GraphError(.unavailable, "nothing was changed: no member that would stay answers")
        }
        // Every member lists the default database and `system`.
        let hasCreated = survey.members.contains { survey.databases(of: $0.id ?? -1).count > 2 }
        let statement = "DEALLOCATE DATABASES FROM SERVERS " + leaving.map { "'\($0)'" }.joined(separator: ", ")
        if hasCreated { _ = try await client.query("DRYRUN " + statement, on: "system", at: staying.address) }

        for id in leaving {
            try await patience.repeating { () throws(GraphError) in
                _ = try await MaintenanceTool.drain(id, isHeld: true, client)
            }
            say("member \(id) is drained")
        }
        if hasCreated {
            try await patience.repeating { () throws(GraphError) in
                _ = try await client.query(statement, on: "system", at: staying.address)
            }
            try await patience.repeating { () throws(GraphError) in try await requireMoved(at: staying.address) }
        }
        say("no database needs them any more: stop them, and repeat this command with --remove")
    }

    private func requireMoved(at address: String) async throws(GraphError) {
        let statement =
            "SHOW DATABASES YIELD name, currentStatus, requestedStatus WHERE currentStatus <> requestedStatus"
        guard case .list(let row)? = try await client.query(statement, on: "system", at: address).first else { return }
        let (name, state) = (ClusterTool.text(row.elements.first), ClusterTool.text(row.elements.dropFirst().first))
        throw GraphError(.unavailable, "a copy of \(name) is \(state)")
    }

    /// Waits until the members have stopped, and removes them. One that ran on would join anew.
    package func remove() async throws(GraphError) {
        for id in ids {
            try await patience.repeating { () throws(GraphError) in
                guard let member = try await ClusterTool.view(from: client).first(where: { $0.id == id }) else {
                    return
                }
                guard member.status == nil else { throw GraphError(.unavailable, "\(member.name) still runs") }
                try await ClusterTool.removeMember(from: client, Int(id))
            }
            say("member \(id) is removed")
        }
    }
}
