package import GraphModel

/// Slows down who guesses passwords. After a few wrong ones for a name, nobody is heard for some seconds who gives that
/// name from that address; after many from one address, whatever the names, nobody from there.
///
/// A try counts as wrong while it is compared, so many at once do not help either. Knows no clock.
package struct LoginLimiter: Sendable {
    private enum Key: Hashable {
        case name(String, address: String)
        case address(String)
    }

    private struct Failures {
        var count = 0
        /// When the latest of them began.
        var latest = Instant(nanoseconds: 0)
        /// Up to when those of an address have been forgiven.
        var forgivenUntil = Instant(nanoseconds: 0)
    }

    private let failureCountMaximum: Int
    private let lockTime: Milliseconds
    private var failures: [Key: Failures] = [:]

    /// Names and addresses that are remembered. Beyond that, those are forgotten who are not locked out.
    static let countMaximum = 10_000

    /// - Parameters:
    ///   - failureCountMaximum: wrong passwords for a name before it is locked; 0 locks nobody out.
    ///   - lockTime: how long that lasts. Then each further wrong password locks again.
    package init(failureCountMaximum: Int = 3, lockTime: Milliseconds = 5000) {
        self.failureCountMaximum = failureCountMaximum
        self.lockTime = lockTime
    }

    private func maximum(_ key: Key) -> Int {
        switch key {
        case .name: failureCountMaximum
        // Behind one address there may be a whole office.
        case .address: max(100, 10 * failureCountMaximum)
        }
    }

    private func isLocked(_ key: Key, _ now: Instant) -> Bool {
        guard let known = failures[key], known.count >= maximum(key) else { return false }
        return now < known.latest + lockTime
    }

    /// Whether somebody who gives this name from this address is not heard now.
    package func isLocked(_ name: String, from address: String, now: Instant) -> Bool {
        if failureCountMaximum == 0 { return false }
        return isLocked(.name(name, address: address), now) || isLocked(.address(address), now)
    }

    /// A password is about to be compared.
    package mutating func begin(_ name: String, from address: String, now: Instant) {
        if failureCountMaximum == 0 { return }
        if failures.count >= Self.countMaximum { forget(now) }
        forgive(address, now)
        for key in [Key.name(name, address: address), .address(address)] {
            failures[key, default: Failures()].count += 1
            failures[key]?.latest = now
        }
    }

    /// Forgets one failure of an address for each lock time that has passed. All clients behind a proxy have one
    /// address, and their typing errors must not add up over months.
    private mutating func forgive(_ address: String, _ now: Instant) {
        var known = failures[.address(address)] ?? Failures(forgivenUntil: now)
        let count = now.milliseconds(since: known.forgivenUntil).rawValue / max(1, lockTime.rawValue)
        known.count = max(0, known.count - Int(clamping: count))
        known.forgivenUntil = known.forgivenUntil + Milliseconds(count * lockTime.rawValue)
        failures[.address(address)] = known
    }

    /// The password was right.
    package mutating func succeed(_ name: String, from address: String) {
        failures[.name(name, address: address)] = nil
        withdraw(.address(address))
    }

    /// The password was known to be right, so no comparison had begun.
    package mutating func reset(_ name: String, from address: String) { failures[.name(name, address: address)] = nil }

    /// The password was not compared after all.
    package mutating func withdraw(_ name: String, from address: String) {
        withdraw(.name(name, address: address))
        withdraw(.address(address))
    }

    private mutating func withdraw(_ key: Key) {
        guard let known = failures[key] else { return }
        if known.count > 1 { failures[key]?.count -= 1 } else { failures[key] = nil }
    }

    private mutating func forget(_ now: Instant) {
        failures = failures.filter { isLocked($0.key, now) }
        // All of them are locked out: somebody makes up names. Addresses are fewer, and go on counting.
        if failures.count >= Self.countMaximum {
            failures = failures.filter { if case .address = $0.key { true } else { false } }
        }
        if failures.count >= Self.countMaximum { failures = [:] }
    }
}
