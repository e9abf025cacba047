internal import FileSystem
public import GraphModel

extension Store {
    /// A checkpoint syncs after each slice of this many bytes, which keeps the disk about as long as a commit does.
    /// Commits so wait only a little.
    static let checkpointSliceByteCount = 128 << 10

    /// Whether the overlay has grown enough for the next checkpoint.
    public var isCheckpointDue: Bool {
        guard !options.isReadOnly else { return false }
        // Only a checkpoint returns the space of what was deleted.
        if space.level == .full, applied.transactionID > checkpointed.transactionID { return true }
        let threshold = min(options.checkpointByteCount, space.backlogByteCountMaximum)
        return backlogByteCount >= threshold || backPressure.crowdsOthers
    }

    /// Roughly the time that readers have lost to unmerged changes since the last checkpoint.
    package var readerLoss: Milliseconds { state.view.base.readerLoss.time }

    /// Whether checkpoints may begin to write format 3. A member's store needs the word of the cluster.
    package var allowsFormat3: Bool {
        get { !options.isClustered || clusterReadsFormat3.load(ordering: .relaxed) }
        set { clusterReadsFormat3.store(newValue, ordering: .relaxed) }
    }

    /// Whether the store is large enough to give up the format that earlier releases read.
    package var gainsFromFormat3: Bool {
        state.view.base.byteCount + overlayByteCount >= options.compaction.storeByteCountMinimum
    }

    /// Merges everything applied so far into new segments, while reads and writes go on. Returns the transaction that
    /// the base now ends with. Does nothing once the store is closed.
    ///
    /// 1. A new, empty overlay takes the changes from now on. The old ones are frozen.
    /// 2. Each range of ids that has changed gets a new file, often a delta (``CompactionPolicy``), which is synced.
    /// 3. The new manifest replaces the old one by renaming. A crash before or after this leaves one whole base.
    /// 4. Readers get the new base without the frozen overlays. The log is pruned.
    @discardableResult
    public func checkpoint() throws(GraphError) -> TransactionID { try checkpoint(installing: nil) }

    /// The same, but gives up before the next slice of a file once `isCancelled` says so. The store is then as after a checkpoint
    /// that has failed: the log has everything, and the next opening removes the files that were written.
    package func checkpoint(isCancelled: @escaping () -> Bool) throws(GraphError) {
        do throws(GraphError) { try checkpoint(installing: nil, isCancelled: isCancelled) } catch {
            if !isCancelled() { throw error }
        }
    }

    /// Makes a checkpoint that also puts a newly populated index into the base.
    @discardableResult
    func checkpoint(
        installing populated: PopulatedIndex?, search built: BuiltSearchFiles? = nil,
        isCancelled: @escaping () -> Bool = { false }
    ) throws(GraphError) -> TransactionID {
        try checkpointing.withLock { isClosed throws(GraphError) in
            if isClosed { return checkpointed.transactionID }
            try damage.requireNone()
            defer { backPressure.isCheckpointing = false }
            let start = monotonicNanoseconds()
            let hasOtherWork = populated != nil || built != nil
            let freezing = applying.withLock { _ in freeze(installing: populated?.rule, evenIfUnchanged: hasOtherWork) }
            guard let (frozen, freshSchema, requests) = freezing else { return checkpointed.transactionID }
            defer { backPressure.noteCheckpoint(hasFailed: checkpointed != frozen.position) }
            var search = SearchCheckpoint()
            let manifest: Manifest
            do throws(GraphError) {
                try search.write(frozen, installing: built, to: self)
                manifest = try prepareManifest(frozen, requests, populated, search, isCancelled)
            } catch {
                for file in search.newFiles { file.markObsolete(in: ownership) }
                throw error
            }
            let base: Base
            do throws(GraphError) {
                try translatingErrors(of: fileSystem.putInPlace(directory + "/" + Manifest.fileName))
                base = try Base.open(
                    manifest, directory: directory, fileSystem, damage: damage, memory: memory,
                    reusing: frozen.view.base)
                // Verified here, so that no reader has to wait for it.
                try base.verifyNew(except: Set(frozen.view.base.files.map(\.name)))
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
                let schema = state.view.schema.merged(frozen.view.schema, continuedAs: freshSchema, into: base)
                let unmergedBefore = overlayByteCount
                publish(state, StoreView(base: base, layers: layers, schema: schema))
                backPressure.endAllowance()
                Overlay.retire(frozen.view.layers, byteCount: unmergedBefore - overlayByteCount, in: memory)
            }
            if hasOtherWork { schemaWatch.wake() }
            let kept = Set(base.files.map(\.name))
            for file in frozen.view.base.files + (populated?.run.files ?? []) + search.newFiles
            where !kept.contains(file.name) {
                file.markObsolete(in: ownership)
            }
            checkpointMeter.noteCheckpoint(since: start)
            try pruneLogWhileCheckpointing(options.changeRetention)
            return manifest.position.transactionID
        }
    }

    /// Puts empty layers on top, and returns the state below them. That has several overlays after a prepared commit or a
    /// failed checkpoint. The caller holds `applying`.
    private func freeze(
        installing populated: SchemaRuleID?, evenIfUnchanged: Bool
    ) -> (frozen: AppliedState, freshSchema: SchemaView, requests: [RequestLedger.Entry])? {
        let frozen = state
        guard evenIfUnchanged || frozen.position.transactionID > checkpointed.transactionID else { return nil }
        let schema = frozen.view.schema.withFreshLayers(installing: populated)
        publish(frozen, StoreView(base: frozen.view.base, layers: [Overlay()] + frozen.view.layers, schema: schema))
        backPressure.grantAllowance()
        backPressure.isCheckpointing = true
        return (frozen, schema, requests.entries)
    }

    /// Writes the segments, and the manifest beside the one that is in force.
    private func prepareManifest(
        _ frozen: AppliedState, _ requests: [RequestLedger.Entry], _ populated: PopulatedIndex?,
        _ search: SearchCheckpoint, _ isCancelled: @escaping () -> Bool
    ) throws(GraphError) -> Manifest {
        do throws(FileError) {
            var manifest = try writeSegments(frozen, requests, installing: populated, isCancelled)
            manifest.indexRuns = (manifest.indexRuns + search.references).sorted { $0.rule < $1.rule }
            // Damaged segments read as empty. Merged now, the missing data would be lost for good.
            if let error = damage.error {
                throw FileError(.other, operation: "merge", path: directory, detail: error.message)
            }
            try fileSystem.syncDirectory(directory)
            try fileSystem.writeAside(directory + "/" + Manifest.fileName, manifest.encode())
            return manifest
        } catch { throw damage.error ?? GraphError(error) }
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
        _ frozen: AppliedState, _ requests: [RequestLedger.Entry], installing populated: PopulatedIndex?,
        _ isCancelled: @escaping () -> Bool
    ) throws(FileError) -> Manifest {
        var manifest = frozen.view.base.manifest
        manifest.generation += uncertainManifests.load(ordering: .relaxed)
        let base = frozen.view.base
        let context = MergeContext(
            view: frozen.view, transaction: frozen.position.transactionID, nodeLimit: frozen.nextNodeID,
            policy: options.compaction.adapted(toRangeCount: base.nodeSegments.count + base.relationshipSegments.count),
            allowsFormat3: manifest.hasFormat3 || allowsFormat3 && gainsFromFormat3, space: space)
        manifest.nodeSegments = try writeRanges(
            NodeMerge.self, frozen.view.changedIDs(ofNodes: true), base.nodeSegments, bits: manifest.nodeRangeBits,
            manifest.generation, context, isCancelled)
        manifest.relationshipSegments = try writeRanges(
            RelationshipMerge.self, frozen.view.changedIDs(ofNodes: false), base.relationshipSegments,
            bits: manifest.relationshipRangeBits, manifest.generation, context, isCancelled)
        manifest.noteFormats(hasVectors: frozen.view.layers.contains(where: \.hasVectors))
        manifest.indexRuns = try writeIndexRuns(
            frozen, installing: populated, generation: manifest.generation, isCancelled)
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

    /// Writes a file for each range with changes. Returns the files of all ranges.
    ///
    /// - Parameter changed: ascending.
    private func writeRanges<Merge: RangeMerge>(
        _ merge: Merge.Type, _ changed: [UInt64], _ segments: [Merge.Stored?], bits: UInt8, _ generation: UInt64,
        _ context: MergeContext, _ isCancelled: @escaping () -> Bool
    ) throws(FileError) -> [Manifest.SegmentReference] {
        var references: [Manifest.SegmentReference] = []
        var rest = changed[...]
        for range in 0..<max(UInt64(segments.count), rest.last.map { $0 >> bits + 1 } ?? 0) {
            let (ids, old) = (rest.prefix { $0 >> bits == range }, range < segments.count ? segments[Int(range)] : nil)
            rest.removeFirst(ids.count)
            let target = SegmentTarget(Merge.kind, range: range, generation: generation, in: directory, fileSystem)
            let (kept, next) =
                ids.isEmpty
                ? (old?.files ?? [], nil)
                : try Merge.nextFile(ids, firstID: range << bits, to: old, for: target, context)
            references += kept.map { .init(range: range, name: $0.name, byteCount: UInt64($0.byteCount)) }
            guard let next else { continue }
            references.append(
                try target.write(next, syncByteCount: Self.checkpointSliceByteCount, isCancelled: isCancelled))
        }
        return references
    }
}
