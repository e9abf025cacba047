package import TestSupport

/// Which messages arrive, and when. Nodes are numbers; a node may have several addresses.
package struct VirtualNetwork {
    /// Messages from the first to the second get lost.
    private var blocked: Set<[Int]> = []
    /// For two members whose connection was reset, until when what arrives was sent on the old one.
    private var resetUntil: [Set<Int>: UInt64] = [:]
    /// Names that still lead to another member.
    var staleNames: [String: String] = [:]
    /// For each node, its connections that have reached another member than it dialled.
    var crossedLinks: [Int: [String: String]] = [:]
    /// Nanoseconds that every message to or from a node takes in addition.
    var distances: [Int: UInt64] = [:]
    package var lossPercent: UInt64 = 0
    package var duplicatePercent: UInt64 = 0
    package var delayMaximumMicroseconds: UInt64 = 800

    package init() {}

    package mutating func block(_ source: Int, _ target: Int) { blocked.insert([source, target]) }
    package mutating func unblock(_ source: Int, _ target: Int) { blocked.remove([source, target]) }
    package mutating func heal() {
        blocked.removeAll()
        staleNames = [:]
        distances = [:]
        lossPercent = 0
        duplicatePercent = 0
        delayMaximumMicroseconds = 800
    }

    mutating func reset(_ a: Int, _ b: Int, now: UInt64) {
        resetUntil[[a, b]] = now + 100_000 + delayMaximumMicroseconds * 1000
    }

    func isLostInReset(_ a: Int, _ b: Int, now: UInt64) -> Bool {
        !resetUntil.isEmpty && now <= resetUntil[[a, b]] ?? 0
    }

    package func isBlocked(_ source: Int, _ target: Int) -> Bool { blocked.contains([source, target]) }

    /// Delays, in nanoseconds, of each copy that arrives; independent, so messages overtake one another.
    package func delays(_ source: Int, _ target: Int, _ random: inout SeededGenerator) -> [UInt64] {
        if source == target { return [20_000] }
        if isBlocked(source, target) || random.below(100) < lossPercent { return [] }
        var delays = [100_000 + random.below(delayMaximumMicroseconds) * 1000]
        if random.below(100) < duplicatePercent {
            delays.append(100_000 + random.below(delayMaximumMicroseconds * 4) * 1000)
        }
        if distances.isEmpty { return delays }
        return delays.map { $0 + max(distances[source] ?? 0, distances[target] ?? 0) }
    }
}
