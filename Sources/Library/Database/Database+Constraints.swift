public import GraphModel
public import QueryEngine
public import Storage

/// A constraint that the graph violated when it was created, and that nobody has dropped. It is not in force.
package struct FailedConstraint: Sendable {
    package let database: String
    package let name: String
}

extension Database {
    /// Returns once every constraint that has come since is in force. A statement waits for its constraints by itself:
    /// this is for those that a program creates by the calls of `Transaction`.
    ///
    /// - Parameters:
    ///   - known: the rules from before.
    ///   - control: ends the wait.
    /// - Throws: `.constraintCreationFailed` with what breaks a constraint, which is gone then; `.executionLimit`.
    public func untilEnforced(newSince known: [SchemaRuleID], _ control: ExecutionControl) async throws(GraphError) {
        let new = try pipeline.readableStore().beginRead().schemaRules.filter { !known.contains($0.id) }
        try await ConstraintWait(for: new.map(\.name), control).suspend(in: self)
    }

    /// Empty while it has no store to read.
    package var failedConstraints: [FailedConstraint] {
        guard let store = try? pipeline.readableStore() else { return [] }
        let failed = store.schemaStatus().filter { $0.rule.state == .failed }
        return failed.map { FailedConstraint(database: name, name: $0.rule.name) }
    }
}
