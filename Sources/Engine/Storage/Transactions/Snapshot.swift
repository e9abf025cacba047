package import GraphModel

/// What was committed at one moment, for whoever reads it in several steps: each begins a transaction of its own, on any
/// thread. Keeps what has been changed or merged since in memory and on disk, for as long as it lives.
public struct Snapshot: Sendable {
    private let state: AppliedState

    package init(of transaction: Transaction) { state = transaction.state }

    fileprivate init(_ state: AppliedState) { self.state = state }

    public func beginRead() -> Transaction { Transaction(reading: state) }

    package var transactionID: TransactionID { state.position.transactionID }

    /// The memory of changes that it keeps although a checkpoint has merged them. Snapshots of about the same age share it.
    package var retainedMemory: [MemoryReservation] { state.view.layers.compactMap { $0.retirement.load() } }
}

extension Store {
    /// What is applied now.
    public func snapshot() -> Snapshot { Snapshot(state) }
}
