internal import FileSystem
internal import GraphModel
internal import SearchIndex
internal import Synchronization

/// The part of a search index that is in the files of a base. The first reader verifies them.
final class SearchRun: Sendable {
    /// The oldest first.
    let files: [SearchFile]
    private let loaded = Mutex<SegmentStack?>(nil)
    /// Set once it is known to need no merge.
    let isSettled = Atomic(false)

    init(_ files: [SearchFile]) { self.files = files }

    /// Whether searches may miss entities until files are analyzed again.
    var isOutdated: Bool { files.contains { $0.terms == .outdated } }

    /// The share of its bytes that need not be analyzed again.
    var currentShare: Double {
        let total = files.reduce(0) { $0 + $1.file.byteCount }
        let current = files.reduce(0) { $0 + ($1.terms == .current ? $1.file.byteCount : 0) }
        return Double(current) / Double(max(total, 1))
    }

    /// Maps the files of every search index. Those that `previous` has mapped are shared with it.
    static func open(_ manifest: Manifest, directory: String, _ fileSystem: any FileSystem, reusing previous: Base?)
        throws(GraphError) -> [SchemaRuleID: SearchRun]
    {
        var runs: [SchemaRuleID: SearchRun] = [:]
        for reference in manifest.indexRuns {
            guard let rule = manifest.schema.rule(reference.rule), rule.variant.isSearch else { continue }
            let old = previous?.searchRuns[rule.id]
            let files = try reference.chunks.map { chunk throws(GraphError) in
                if let known = old?.files.first(where: { $0.file.name == chunk.name }) { return known }
                let file = try SegmentFile(directory: directory, name: chunk.name, fileSystem)
                guard file.byteCount == chunk.byteCount, file.kind == .search, file.firstID == rule.id.rawValue else {
                    throw GraphError(.corrupt, "\(file.path): is not the segment that the manifest means")
                }
                return SearchFile(file, rule)
            }
            runs[rule.id] = old?.files.elementsEqual(files, by: ===) == true ? old : SearchRun(files)
        }
        return runs
    }

    func stack(_ damage: StoreDamage) throws(GraphError) -> SegmentStack {
        try loaded.withLock { loaded throws(GraphError) in
            if let loaded { return loaded }
            var stack = SegmentStack()
            do throws(GraphError) { for file in files { stack.push(try file.segment()) } } catch {
                damage.record(error)
                throw error
            }
            loaded = stack
            return stack
        }
    }
}
