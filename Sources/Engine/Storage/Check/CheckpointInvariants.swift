internal import FileSystem
internal import GraphModel

/// Checks that a checkpoint changed nothing that a reader can see.
struct CheckpointInvariants {
    /// The old base with the overlays that were merged.
    private let before: StoreView
    /// The new base alone.
    private let after: StoreView
    private let transaction: UInt64

    init(_ frozen: AppliedState, mergedInto base: Base) {
        before = frozen.view
        after = StoreView(base: base, layers: [Overlay()], schema: frozen.view.schema)
        transaction = frozen.position.transactionID.rawValue
    }

    /// Changed entities are sampled beyond this number, which keeps tests with large stores fast.
    private static let sampleCount = 500

    /// Throws `.corrupt` instead of trapping, because a damaged file can be the cause.
    func check() throws(GraphError) {
        if let entity = firstDifference() {
            throw GraphError(.corrupt, "invariant violated: a checkpoint changed \(entity)")
        }
    }

    private func firstDifference() -> String? {
        func sample(_ ids: [UInt64]) -> [UInt64] {
            stride(from: 0, to: ids.count, by: ids.count / Self.sampleCount + 1).map { ids[$0] }
        }
        for id in sample(before.changedIDs(ofNodes: true)) where node(id, in: before) != node(id, in: after) {
            return "node \(id)"
        }
        for id in sample(before.changedIDs(ofNodes: false))
        where relationship(id, in: before) != relationship(id, in: after) {
            return "relationship \(id)"
        }
        return nil
    }

    private func node(_ id: UInt64, in view: StoreView) -> [UInt8]? {
        guard view.nodeExists(id, at: transaction) else { return nil }
        let degrees = [Direction.outgoing, .incoming].map { UInt64(view.degree(id, $0, types: [], at: transaction)) }
        let labels = view.labels(ofNode: id, at: transaction).map { UInt64($0) }.sorted()
        return encode(degrees + labels, view.properties(ofNode: id, at: transaction))
    }

    private func relationship(_ id: UInt64, in view: StoreView) -> [UInt8]? {
        view.relationship(id, at: transaction).map {
            encode(
                [UInt64($0.type), $0.start.rawValue, $0.end.rawValue],
                view.properties(ofRelationship: id, at: transaction))
        }
    }

    private func encode(_ numbers: [UInt64], _ properties: [Property]) -> [UInt8] {
        var writer = ByteWriter()
        for number in numbers { writer.write(number) }
        for property in properties.sorted(by: { $0.key < $1.key }) {
            writer.write(property.key)
            ValueCodec.encode(property.value, into: &writer)
        }
        return writer.bytes
    }
}
