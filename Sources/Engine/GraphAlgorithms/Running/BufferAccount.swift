internal import FileSystem
package import GraphModel

/// Counts the bytes of living buffers. Many small ones count by their sum, which reservations of their own would not.
package final class BufferAccount: Sendable {
    private enum Source {
        case budget(MemoryReservation)
        case account(BufferAccount, byteCountMaximum: Int)
    }

    private struct Balance {
        var byteCount: Int = 0
        var peak: Int = 0
    }

    package let budget: MemoryBudget
    private let source: Source
    private let balance: Monitor<Balance> = Monitor(Balance())

    package init(in budget: MemoryBudget) {
        self.budget = budget
        source = .budget(MemoryReservation(.graphs, in: budget))
    }

    /// A part of another account, for one job.
    package init(within account: BufferAccount, byteCountMaximum: Int) {
        budget = account.budget
        source = .account(account, byteCountMaximum: byteCountMaximum)
    }

    package var byteCount: Int { balance.withLock { $0.byteCount } }
    package var peakByteCount: Int { balance.withLock { $0.peak } }

    /// Throws `.memoryBudget` when the server has no room, and `.queryMemory` beyond the account's own limit.
    func take(_ count: Int) throws(GraphError) {
        try balance.withLock { balance throws(GraphError) in
            let total = addSaturating(balance.byteCount, count)
            switch source {
            case .budget(let reservation): try reservation.resize(to: total)
            case .account(let account, let byteCountMaximum):
                guard total <= byteCountMaximum else {
                    throw GraphError(
                        .queryMemory,
                        "the call needs more than the \(byteCountMaximum) bytes that the user's role allows: use a smaller graph"
                    )
                }
                try account.take(count)
            }
            balance = Balance(byteCount: total, peak: max(balance.peak, total))
        }
    }

    func giveBack(_ count: Int) {
        balance.withLock { balance in
            balance.byteCount -= count
            switch source {
            case .budget(let reservation): reservation.force(to: balance.byteCount)
            case .account(let account, _): account.giveBack(count)
            }
        }
    }
}
