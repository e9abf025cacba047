internal import FileSystem
package import GraphModel

extension DatabaseRegistry {
    /// Whether a change of users or roles that is older than `age` has reached this server. It takes that to be so while the
    /// database that has them has heard a master within that time, or been one.
    package func hasAccounts(notOlderThan age: Milliseconds) -> Bool {
        guard let member = (system ?? (try? resolve(nil)))?.clusterMember else { return true }
        let inTouchAt = member.snapshot.withLock { $0.inTouchAt }
        return inTouchAt.map { .now < $0 + age } ?? false
    }
}
