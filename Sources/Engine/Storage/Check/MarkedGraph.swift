public import GraphModel

/// The graph as it was right after one transaction, kept for working out its checksum. Its memory is not freed as long
/// as this value exists.
public struct MarkedGraph: Sendable {
    private let state: AppliedState

    init(_ state: AppliedState) { self.state = state }

    /// The position of that transaction.
    public var position: LogPosition { state.position }

    /// Verifies all files, reads the whole graph and returns its checksum. Asks `isCancelled` every few thousand entities, and returns nil
    /// once it is true. Throws `.corrupt` when a file of the store is damaged.
    public func checksum(unless isCancelled: () -> Bool) throws(GraphError) -> GraphChecksum? {
        let transaction = Transaction(reading: state)
        defer { transaction.close() }
        for file in state.view.base.files {
            if isCancelled() { return nil }
            try state.view.base.damage.verify([file])
        }
        let checksum = transaction.graphChecksum(unless: isCancelled)
        try transaction.requireIntact()
        return checksum
    }
}
