internal import FileSystem
package import GraphModel

/// A write set on its way to the ``Sequencer``.
package enum Submission: Sendable {
    /// As its transaction has left it.
    case encoded([UInt8])
    case prepared(PreparedCommit)

    /// Prepares a write set that is large enough for that. ``DraftEntry/buildLayers()`` is left to the caller, who should
    /// drop the bytes first.
    package init(preparing bytes: [UInt8], for store: Store) {
        let isLarge = bytes.count >= store.options.preparedByteCountMinimum
        if isLarge, let commit = PreparedCommit(bytes, for: store) {
            self = .prepared(commit)
        } else {
            self = .encoded(bytes)
        }
    }

    package var draft: DraftEntry? {
        if case .prepared(let commit) = self { commit.draft } else { nil }
    }

    package var byteCount: Int {
        switch self {
        case .encoded(let bytes): bytes.count
        case .prepared(let commit): commit.byteCount
        }
    }

    /// What a member must know to read it.
    package var content: LogContent {
        switch self {
        case .encoded(let bytes): WriteSet.content(of: bytes)
        case .prepared(let commit): commit.content
        }
    }

    /// See ``WriteSet/requireHistory(in:)``. No write set is prepared without it.
    package func requireHistory() throws(GraphError) {
        if case .encoded(let bytes) = self { try WriteSet.requireHistory(in: bytes) }
    }

    func writeSet() throws(GraphError) -> WriteSet {
        switch self {
        case .prepared(let commit): return commit.writeSet
        case .encoded(let bytes):
            do throws(MalformedBytes) { return try WriteSet(decoding: bytes) } catch {
                throw GraphError(.invalidRequest, "a write set cannot be read: \(error)")
            }
        }
    }

    /// The write set, and the draft of its entry if that is still right after these names.
    func contents(after tokens: TokenTable) throws(GraphError) -> (writeSet: WriteSet, draft: DraftEntry?) {
        if case .prepared(let commit) = self, !commit.isNumbered(after: tokens) { return (try commit.undo(), nil) }
        return (try writeSet(), draft)
    }
}
