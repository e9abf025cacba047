internal import FileSystem
package import GraphModel
package import Security

/// Counts the transactions of the roles that limit them, on one server.
package final class TransactionQuota: Sendable {
    /// The place of one transaction. It is free again once it is released or dropped.
    package final class Permit: Sendable {
        private let quota: TransactionQuota
        private let roles: BriefMutex<[String]>

        fileprivate init(_ quota: TransactionQuota, _ roles: [String]) {
            self.quota = quota
            self.roles = BriefMutex(roles)
        }

        deinit { release() }

        package func release() { quota.leave(takeRoles()) }

        /// For a transaction that outlasts its request. This one then holds nothing.
        package func handOver() -> Permit { Permit(quota, takeRoles()) }

        private func takeRoles() -> [String] { roles.withLock { exchange(&$0, with: []) } }
    }

    private let counts: BriefMutex<[String: Int]> = BriefMutex([:])

    package init() {}

    /// nil for a user without limits. Throws `.roleTransactionLimit` when one of the roles has no room.
    package func admit(_ access: Access) throws(GraphError) -> Permit? {
        guard let maximums = access.limits?.byRole.compactMapValues(\.transactionCount) else { return nil }
        let full = counts.withLock { counts -> (key: String, value: Int)? in
            if let full = maximums.first(where: { counts[$0.key, default: 0] >= $0.value }) { return full }
            for role in maximums.keys { counts[role, default: 0] += 1 }
            return nil
        }
        guard let (role, maximum) = full else { return Permit(self, Array(maximums.keys)) }
        throw GraphError(
            .roleTransactionLimit,
            "the users of the role '\(role)' have \(maximum) transactions on this server, and may have no more: try again when one has ended"
        )
    }

    private func leave(_ roles: [String]) {
        counts.withLock { counts in
            for role in roles {
                invariant(counts[role, default: 0] > 0, "a transaction ends that was not counted")
                counts[role, default: 0] -= 1
            }
        }
    }
}
