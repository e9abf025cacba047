package import GraphModel
internal import SearchIndex
internal import Synchronization

/// A store's state for writing the files of search indexes.
final class SearchMerges: Sendable {
    /// Held during a merge.
    let running = Mutex(())
    private let fileCount = Atomic(0)

    func nextFileNumber() -> Int { fileCount.add(1, ordering: .relaxed).oldValue }
}

/// One population or merge. It reads the graph as of one snapshot, while commits and checkpoints go on.
private struct SearchBuild {
    static let cancelled = GraphError(.unavailable, "the store was closed")

    let store: Store
    let rule: SchemaRule
    private let memory: MemoryReservation

    init(_ store: Store, _ rule: SchemaRule) {
        self.store = store
        self.rule = rule
        memory = MemoryReservation(.maintenance, in: store.memory)
    }

    private func check(_ isCancelled: () -> Bool) throws(GraphError) {
        if isCancelled() || store.populations.isStopped || store.state.view.schema.search[rule.id] == nil {
            throw Self.cancelled
        }
    }

    func populate(_ isCancelled: () -> Bool) throws(GraphError) -> BuiltSearchFiles {
        let read = store.beginRead()
        let ids = read.entities(rule.entity, withAnyOf: rule.tokens)
        let readingShare = rule.variant.isFullText ? 0.8 : 0.1
        var (rest, files) = (ids[...], [SearchFile]())
        do throws(GraphError) {
            while !rest.isEmpty {
                let (builder, first) = (try makeBuilder(), rest.startIndex)
                func report(_ share: Double, upTo end: Int) throws(GraphError) {
                    try check(isCancelled)
                    memory.force(to: builder.heapByteCount)
                    store.populations.set(
                        rule.id, 0.99 * (Double(first) + share * Double(end - first)) / Double(ids.count))
                }
                rest = try read.add(rest, rule, to: builder, byteCountMaximum: store.searchBuildByteCount) {
                    end throws(GraphError) in try report(readingShare, upTo: end)
                }
                files += try write(
                    builder.finishWithGraphs { share throws(GraphError) in
                        try report(readingShare + (1 - readingShare) * share, upTo: rest.startIndex)
                    })
            }
        } catch {
            for written in files { written.file.markObsolete(in: store.ownership) }
            throw error
        }
        return BuiltSearchFiles(rule: rule.id, files: files, transaction: read.at)
    }

    /// - Parameter base: has the run of the plan. Its graph has exactly the values that this run has indexed.
    func merge(_ plan: MergePlan, of base: Base, _ isCancelled: () -> Bool) throws(GraphError) -> BuiltSearchFiles {
        let builder = try makeBuilder()
        _ = try Transaction(reading: AppliedState(base)).add(plan.ids[...], rule, to: builder) { _ throws(GraphError) in
            memory.force(to: builder.heapByteCount)
            try check(isCancelled)
        }
        plan.tombstones.forEach(builder.addTombstone)
        let segment = try builder.finishWithGraphs(reusing: plan) { _ throws(GraphError) in try check(isCancelled) }
        return BuiltSearchFiles(rule: rule.id, files: try write(segment), replaced: plan.range)
    }

    private func makeBuilder() throws(GraphError) -> SegmentBuilder {
        try rule.segmentBuilder(in: store.searchBuildSpace(for: store.searchBuildByteCount))
    }

    private func write(_ segment: SearchSegment) throws(GraphError) -> [SearchFile] {
        segment.isEmpty ? [] : [try SearchFile(writing: segment, rule, to: store)]
    }
}

extension Store {
    /// The memory for building one segment.
    var searchBuildByteCount: Int { min(options.searchBuildByteCount, memory.limit / 4) }

    /// For segments that end at this size. Their last document may take them a little further on the heap.
    func searchBuildSpace(for byteCount: Int) -> BufferSpace {
        BufferSpace(heapByteCountMaximum: addSaturating(byteCount, byteCount / 4), directory: directory)
    }

    func populate(search rule: SchemaRule, _ isCancelled: () -> Bool) throws(GraphError) {
        defer { populations.remove(rule.id) }
        try install { () throws(GraphError) in try SearchBuild(self, rule).populate(isCancelled) }
    }

    /// The names of the full-text indexes with terms of another stemmer or Unicode version than this process has.
    package var outdatedSearchIndexes: [String] {
        state.view.schema.search.all.filter { $0.run?.isOutdated == true }.map(\.rule.name)
    }

    /// Whether ``mergeSearchIndexes(isCancelled:)`` may find work.
    package var isSearchMergeDue: Bool { !unsettledSearchIndexes.isEmpty }

    private var unsettledSearchIndexes: [SchemaRule] {
        state.view.schema.search.all.filter { $0.run?.isSettled.load(ordering: .relaxed) == false }.map(\.rule)
    }

    /// Merges files of search indexes, builds their graphs, and analyzes the text of files with another fingerprint again,
    /// until nothing is due. Call it on a background thread.
    package func mergeSearchIndexes(isCancelled: () -> Bool = { false }) throws(GraphError) {
        try searchMerges.running.withLock { _ throws(GraphError) in
            while !isCancelled(), !populations.isStopped, case let rules = unsettledSearchIndexes, !rules.isEmpty {
                // In turns, so that a busy index does not starve the others.
                for rule in rules { try mergeOnce(rule, isCancelled) }
            }
        }
    }

    private func mergeOnce(_ rule: SchemaRule, _ isCancelled: () -> Bool) throws(GraphError) {
        let base = state.view.base
        guard let run = base.searchRuns[rule.id] else { return }
        let stack = try run.stack(damage)
        let rebuild = run.files.firstIndex { $0.terms != .current }.map { MergePlan(rebuilding: $0, of: stack) }
        guard let plan = rebuild ?? MergePlan(stack, byteCountMaximum: searchBuildByteCount) else {
            return run.isSettled.store(true, ordering: .relaxed)
        }
        try damage.verify(run.files[plan.range].map(\.file))
        try install { () throws(GraphError) in try SearchBuild(self, rule).merge(plan, of: base, isCancelled) }
    }

    private func install(_ build: () throws(GraphError) -> BuiltSearchFiles) throws(GraphError) {
        do throws(GraphError) { try checkpoint(installing: nil, search: build()) } catch {
            if error != SearchBuild.cancelled { throw error }
        }
    }
}
