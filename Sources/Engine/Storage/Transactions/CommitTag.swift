internal import FileSystem
package import GraphModel

/// Marks the log entry of a forwarded commit, so that its member can learn the outcome from the log of the next master.
///
/// It travels as a request id, which all releases can store, but is not entered in the ``RequestLedger``.
package struct CommitTag: Hashable, Sendable {
    /// The only epoch in which the write set may be ordered.
    package let epoch: Epoch
    private let number: UInt64
    private static let prefix = "~fwd~"

    /// - Parameter number: unique among the commits of all members in this epoch.
    package init(epoch: Epoch, number: UInt64) { (self.epoch, self.number) = (epoch, number) }

    init?(_ id: RequestID) {
        guard id.text.utf8.starts(with: Self.prefix.utf8) else { return nil }
        let rest = id.text.utf8.dropFirst(Self.prefix.utf8.count)
        guard let dot = rest.firstIndex(of: UInt8(ascii: ".")), let epoch = UInt64(Substring(rest[..<dot]), radix: 36),
            let number = UInt64(Substring(rest[dot...].dropFirst()), radix: 36)
        else { return nil }
        self.init(epoch: Epoch(epoch), number: number)
    }

    var text: String { Self.prefix + String(epoch.rawValue, radix: 36) + "." + String(number, radix: 36) }
}

/// Notes in which transactions a store applies the tags that its member waits for.
package final class CommitTagWatch: Sendable {
    /// Zero until the tag is applied.
    private let watched = BriefMutex<[CommitTag: TransactionID]>([:])

    package func add(_ tag: CommitTag) { watched.withLock { $0[tag] = .zero } }
    package func remove(_ tag: CommitTag) { watched.withLock { $0[tag] = nil } }

    /// Known just before that transaction becomes readable.
    package func transaction(of tag: CommitTag) -> TransactionID? {
        watched.withLock { $0[tag] }.flatMap { $0 == .zero ? nil : $0 }
    }

    func note(_ tag: CommitTag, in transaction: TransactionID) { watched.withLock { $0[tag]? = transaction } }
}
