package import GraphModel
internal import Storage

/// A query or an open transaction of a client, which the server can end to get memory back.
package struct MemoryHolder: Sendable {
    /// As in SHOW TRANSACTIONS.
    package let name: String
    /// What it has of the budget.
    package let byteCount: Int
    /// 0 for an open transaction, whose statements are holders of their own.
    package let runningNanoseconds: UInt64
    /// The last transaction that it sees, and the old changes that it keeps alive.
    package let snapshotID: TransactionID
    package let retainedMemory: [MemoryReservation]
    /// Makes it end with an error.
    package let end: @Sendable (GraphError) -> Void

    init(
        name: String, byteCount: Int, runningNanoseconds: UInt64, snapshot: Snapshot?,
        end: @escaping @Sendable (GraphError) -> Void
    ) {
        self.name = name
        self.byteCount = byteCount
        self.runningNanoseconds = runningNanoseconds
        snapshotID = snapshot?.transactionID ?? .zero
        retainedMemory = snapshot?.retainedMemory ?? []
        self.end = end
    }
}
