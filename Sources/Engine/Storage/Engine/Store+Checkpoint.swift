internal import FileSystem
public import GraphModel

extension Store {
    /// A checkpoint syncs after each slice of this many bytes, which keeps the disk about as long as a commit does.
    /// Commits so wait only a little.
    static let checkpointSliceByteCount = 128 << 10

    /// Whether the overlay has grown enough for the next checkpoint.
    public var isCheckpointDue: Bool { !options.isReadOnly && overlayByteCount >= options.checkpointByteCount }

    /// Merges everything applied so far into new segments, while reads and writes go on. Returns the transaction that
    /// the base now ends with. Does nothing once the store is closed.
    ///
    /// 1. A new, empty overlay takes the changes from now on. The old ones are frozen.
    /// 2. The ranges of ids that have changed are written to new segment files and synced.
    /// 3. The new manifest replaces the old one by renaming. A crash before or after this leaves one whole base.
    /// 4. Readers get the new base without the frozen overlays. The log is pruned.
    @discardableResult
    public func checkpoint() throws(GraphError) -> TransactionID { try checkpoint(installing: nil) }

    /// Makes a checkpoint that also puts a newly populated index into the base.
    @discardableResult
    func checkpoint(installing populated: PopulatedIndex?) throws(GraphError) -> TransactionID {
        try checkpointing.withLock { isClosed throws(GraphError) in
            if isClosed { return checkpointed.transactionID }
            try damage.requireNone()
            let frozen = applying.withLock { _ -> (state: AppliedState, requests: [RequestLedger.Entry])? in
                let state = state
                guard let overlay = state.view.layers.first,
                    populated != nil
                        || state.position.transactionID > state.view.base.manifest.position.transactionID
                else { return nil }
                // After a failed checkpoint there are frozen overlays already. This one merges them too.
                let lower = state.view.layers.count > 1 ? state.view.layers : [overlay]
                publish(
                    state,
                    StoreView(
                        base: state.view.base, layers: [Overlay()] + lower,
                        schema: state.view.schema.withFreshLayers(installing: populated?.rule)))
                let merged = AppliedState(
                    view: StoreView(base: state.view.base, layers: lower, schema: state.view.schema),
                    position: state.position,
                    counts: state.counts, tokens: state.tokens, nextNodeID: state.nextNodeID,
                    nextRelationshipID: state.nextRelationshipID, wallClockMilliseconds: state.wallClockMilliseconds)
                return (merged, requests.entries)
            }
            guard let (frozen, requests) = frozen else { return checkpointed.transactionID }
            let manifest: Manifest
            do throws(FileError) {
                manifest = try writeSegments(frozen, requests, installing: populated)
                // Damaged segments read as empty. Merged now, the missing data would be lost for good.
                if let error = damage.error {
                    throw FileError(.other, operation: "merge", path: directory, detail: error.message)
                }
                try fileSystem.syncDirectory(directory)
                try fileSystem.writeAside(directory + "/" + Manifest.fileName, manifest.encode())
            } catch {
                throw damage.error ?? GraphError(error)
            }
            let base: Base
            do throws(GraphError) {
                try translatingErrors(of: fileSystem.putInPlace(directory + "/" + Manifest.fileName))
                base = try Base.open(
                    manifest, directory: directory, fileSystem, damage: damage, reusing: frozen.view.base)
                // Verified here, so that no reader has to wait for it.
                try base.verifyNew()
                if checksInvariants { try CheckpointInvariants(frozen, mergedInto: base).check() }
            } catch {
                uncertainManifests.add(1, ordering: .relaxed)
                if error.code == .corrupt { damage.record(error) }
                throw error
            }
            applying.withLock { _ in
                let state = state
                let merged = frozen.view.layers.map(ObjectIdentifier.init)
                let layers = state.view.layers.filter { !merged.contains(ObjectIdentifier($0)) }
                let schema = state.view.schema.merged(frozen.view.schema, runs: base.indexRuns)
                publish(state, StoreView(base: base, layers: layers, schema: schema))
            }
            if populated != nil { schemaWatch.wake() }
            let kept = Set(base.files.map(\.name))
            for file in frozen.view.base.files + (populated?.run.files ?? []) where !kept.contains(file.name) {
                file.markObsolete(in: ownership)
            }
            try pruneLogWhileCheckpointing(options.changeRetention)
            return manifest.position.transactionID
        }
    }

    private func publish(_ state: AppliedState, _ view: StoreView) {
        let next = AppliedState(
            view: view, position: state.position, counts: state.counts, tokens: state.tokens,
            nextNodeID: state.nextNodeID, nextRelationshipID: state.nextRelationshipID,
            wallClockMilliseconds: state.wallClockMilliseconds)
        current.withLock { $0 = next }
        measureOverlay()
    }

    private func writeSegments(
        _ frozen: AppliedState, _ requests: [RequestLedger.Entry], installing populated: PopulatedIndex?
    ) throws(FileError) -> Manifest {
        var manifest = frozen.view.base.manifest
        manifest.generation += uncertainManifests.load(ordering: .relaxed)
        var nodeRanges: Set<UInt64> = []
        var relationshipRanges: Set<UInt64> = []
        for layer in frozen.view.layers {
            layer.nodes.forEach { id, _ in nodeRanges.insert(id >> UInt64(manifest.nodeRangeBits)) }
            layer.relationships.forEach { id, _ in
                relationshipRanges.insert(id >> UInt64(manifest.relationshipRangeBits))
            }
        }
        let transaction = frozen.position.transactionID
        for range in nodeRanges.sorted() {
            let bytes = try damage.verifying(frozen.view.base.files(of: .node, range: range)) {
                Self.nodeSegment(frozen.view, range, manifest.nodeRangeBits, transaction)
            }
            let name = Manifest.segmentName(.nodes, range: range, generation: manifest.generation)
            try Self.writeNewFile(
                directory + "/" + name, bytes, fileSystem, sliceByteCount: Self.checkpointSliceByteCount)
            Self.replace(&manifest.nodeSegments, range, name, bytes.count)
        }
        for range in relationshipRanges.sorted() {
            let bytes = try damage.verifying(frozen.view.base.files(of: .relationship, range: range)) {
                Self.relationshipSegment(frozen.view, range, manifest.relationshipRangeBits, transaction)
            }
            let name = Manifest.segmentName(.relationships, range: range, generation: manifest.generation)
            try Self.writeNewFile(
                directory + "/" + name, bytes, fileSystem, sliceByteCount: Self.checkpointSliceByteCount)
            Self.replace(&manifest.relationshipSegments, range, name, bytes.count)
        }
        manifest.indexRuns = try writeIndexRuns(frozen, installing: populated, generation: manifest.generation)
        manifest.schema = frozen.view.schema.schema
        manifest.generation += 1
        manifest.position = frozen.position
        manifest.wallClockMilliseconds = frozen.wallClockMilliseconds
        manifest.nextNodeID = frozen.nextNodeID
        manifest.nextRelationshipID = frozen.nextRelationshipID
        manifest.counts = frozen.counts
        manifest.tokens = frozen.tokens
        manifest.requests = requests
        return manifest
    }

    private static func replace(
        _ list: inout [Manifest.SegmentReference], _ range: UInt64, _ name: String, _ byteCount: Int
    ) {
        list.removeAll { $0.range == range }
        list.append(.init(range: range, name: name, byteCount: UInt64(byteCount)))
        list.sort { $0.range < $1.range }
    }

    private static func nodeSegment(
        _ view: StoreView, _ range: UInt64, _ bits: UInt8, _ transaction: TransactionID
    ) -> [UInt8] {
        let first = range << UInt64(bits)
        let transactionID = transaction.rawValue
        var builder = NodeSegmentBuilder(firstID: first, expectedCount: 1 << Int(bits))
        for id in first..<first + (1 << UInt64(bits)) where view.nodeExists(id, at: transactionID) {
            while builder.slotCount < Int(id - first) { builder.addAbsent() }
            builder.addEntity(
                labels: view.labels(ofNode: id, at: transactionID),
                properties: view.properties(ofNode: id, at: transactionID))
            view.copyAdjacency(id, isIncoming: false, at: transactionID, to: &builder.outgoing)
            view.copyAdjacency(id, isIncoming: true, at: transactionID, to: &builder.incoming)
            builder.endNode()
        }
        return builder.finish(transactionID: transaction)
    }

    private static func relationshipSegment(
        _ view: StoreView, _ range: UInt64, _ bits: UInt8, _ transaction: TransactionID
    ) -> [UInt8] {
        let first = range << UInt64(bits)
        let transactionID = transaction.rawValue
        var builder = RelationshipSegmentBuilder(firstID: first, expectedCount: 1 << Int(bits))
        for id in first..<first + (1 << UInt64(bits)) {
            guard let record = view.relationship(id, at: transactionID) else { continue }
            while builder.slotCount < Int(id - first) { builder.addAbsent() }
            builder.add(
                type: record.type, start: record.start.rawValue, end: record.end.rawValue,
                properties: view.properties(ofRelationship: id, at: transactionID))
        }
        return builder.finish(transactionID: transaction)
    }
}
