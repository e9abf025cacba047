/// What was committed at one moment, for whoever reads it in several steps: each begins a transaction of its own, on any
/// thread. Keeps what has been changed or merged since in memory and on disk, for as long as it lives.
public struct Snapshot: Sendable {
    private let state: AppliedState

    fileprivate init(_ state: AppliedState) { self.state = state }

    public func beginRead() -> Transaction { Transaction(reading: state) }
}

extension Store {
    /// What is applied now.
    public func snapshot() -> Snapshot { Snapshot(state) }
}
