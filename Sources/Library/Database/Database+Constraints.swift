public import GraphModel
public import QueryEngine
public import Storage

extension Database {
    /// Returns once every constraint that has come since is in force. Who creates one is told of its commit earlier, while
    /// what was there before is still being looked at.
    ///
    /// - Parameters:
    ///   - known: the rules from before.
    ///   - control: ends the wait.
    /// - Throws: `.constraintCreationFailed` with what breaks a constraint, which is gone then; `.executionLimit`.
    public func untilEnforced(newSince known: [SchemaRuleID], _ control: ExecutionControl) async throws(GraphError) {
        while try await !areEnforced(newSince: known) {
            try control.check()
            // The steps of a constraint are taken by another thread, or by another member.
            let wakening = Wakening()
            try pipeline.readableStore().whenSchemaMoves { wakening.wake() }
            if try await areEnforced(newSince: known) { return }
            await wakening.wait(control)
        }
    }

    private func areEnforced(newSince known: [SchemaRuleID]) async throws(GraphError) -> Bool {
        let rules = try pipeline.readableStore().beginRead().schemaRules
        let new = rules.filter { $0.kind != .index && !known.contains($0.id) }
        guard let failed = new.first(where: { $0.state == .failed }) else {
            // The master may declare a constraint online before this member has populated its index.
            return try pipeline.readableStore().schemaStatus().allSatisfy { status in
                status.state == .online || !new.contains { $0.id == status.rule.id }
            }
        }
        // A key has two rules: without the one that has failed, the other is not what was asked for.
        let broken = new.filter { $0.entity == failed.entity && $0.token == failed.token && $0.keys == failed.keys }
        _ = try await write { transaction throws(GraphError) in
            for rule in broken { try transaction.dropSchemaRule(rule.id) }
        }
        throw GraphError(
            .constraintCreationFailed, "Unable to create constraint \"\(failed.name)\": \(failed.failure)")
    }
}
