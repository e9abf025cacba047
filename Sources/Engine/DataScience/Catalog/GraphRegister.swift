internal import GraphAlgorithms
internal import GraphModel

/// The named graphs of one database, as its master keeps them for one term. A value without a clock, I/O or threads.
///
/// A change names its graph by id. So one that was made for a graph that has been dropped since cannot reach its successor.
struct GraphRegister {
    private struct Entry {
        var manifest: GraphManifest
        var parts: [Part]
        var manifestByteCount: Int
    }

    /// A part that is to enter a graph.
    private struct Upload {
        let part: Part
        var receivedByteCount: Int
        var touchedAt: UInt64
    }

    /// For all manifests together, since one message lists them.
    private static let manifestByteCountMaximum: Int = 8 << 20
    /// After so long without an upload, the sender of a part is taken to be gone.
    private static let uploadPatienceNanoseconds: UInt64 = 60_000_000_000

    let term: UInt64
    private var entries: [UInt64: Entry] = [:]
    private var ids: [GraphKey: UInt64] = [:]
    private var uploads: [UInt64: Upload] = [:]

    init(term: UInt64) { self.term = term }

    var isEmpty: Bool { entries.isEmpty && uploads.isEmpty }

    func has(_ graph: UInt64) -> Bool { entries[graph] != nil }

    func parts(of graph: UInt64) -> [Part] { entries[graph]?.parts ?? [] }

    /// Takes a whole part that was made here.
    mutating func accept(_ part: Part, now: UInt64) {
        uploads[part.form.id] = Upload(part: part, receivedByteCount: part.form.byteCount, touchedAt: now)
    }

    mutating func forgetAbandonedUploads(now: UInt64) {
        // A large graph takes a while, so its first parts stay as long as any part moves.
        guard let last = uploads.values.map(\.touchedAt).max() else { return }
        if now >= last + Self.uploadPatienceNanoseconds { uploads = [:] }
    }

    mutating func answer(_ request: CatalogRequest, now: UInt64, _ job: Job) throws(GraphError) -> CatalogReply {
        switch request {
        case .find(let key): return .manifests([ids[key].flatMap { entries[$0]?.manifest }].compactMap(\.self))
        case .list: return .manifests(entries.values.map(\.manifest))
        case .create(let manifest):
            let parts = try takeUploads(manifest.parts)
            guard ids[manifest.key] == nil else { throw .graphExists(manifest.key.name) }
            return try keep(manifest, parts, job)
        case .add(let form, let graph, let time):
            let parts = try takeUploads([form])
            var entry = try entry(graph)
            try entry.manifest.requireNone(form.kind, named: form.name)
            entry.manifest.parts.append(form)
            entry.manifest.modifiedAt = time
            return try keep(entry.manifest, entry.parts + parts, job)
        case .remove(let partIDs, let graph, let time):
            var entry = try entry(graph)
            entry.parts.removeAll { $0.form.kind != .nodes && partIDs.contains($0.form.id) }
            entry.manifest.parts = entry.parts.map(\.form)
            entry.manifest.modifiedAt = time
            entry.manifestByteCount = entry.manifest.ownByteCount
            entries[graph] = entry
            return .manifests([entry.manifest])
        case .drop(let graph):
            guard let entry = entries.removeValue(forKey: graph) else { return .manifests([]) }
            ids[entry.manifest.key] = nil
            return .manifests([entry.manifest])
        case .read(let partID, let graph, let offset):
            guard let part = try entry(graph).parts.first(where: { $0.form.id == partID }) else { throw Self.changed }
            return .bytes(part.read(offset..<offset + CatalogRequest.chunkByteCount))
        case .upload(let form, let offset, let bytes):
            try receive(bytes, at: offset, of: form, now: now, job)
            return .bytes([])
        }
    }

    private static let changed: GraphError = GraphError(
        .conflict,
        "the graph was dropped, changed or lost with its master during the call: nothing was applied, try again")

    private func entry(_ graph: UInt64) throws(GraphError) -> Entry {
        guard let entry = entries[graph] else { throw Self.changed }
        return entry
    }

    private mutating func receive(_ bytes: [UInt8], at offset: Int, of form: PartForm, now: UInt64, _ job: Job)
        throws(GraphError)
    {
        if offset == 0, uploads[form.id] == nil {
            uploads[form.id] = Upload(part: try Part(toReceive: form, job), receivedByteCount: 0, touchedAt: now)
        }
        guard var upload = uploads[form.id], upload.receivedByteCount == offset,
            bytes.count <= upload.part.form.byteCount - offset
        else { throw Self.changed }
        upload.part.write(bytes, at: offset)
        upload.receivedByteCount += bytes.count
        upload.touchedAt = now
        uploads[form.id] = upload
    }

    /// They are gone afterwards, also if the change is refused.
    private mutating func takeUploads(_ forms: [PartForm]) throws(GraphError) -> [Part] {
        let whole = forms.compactMap { uploads.removeValue(forKey: $0.id) }
            .filter { $0.receivedByteCount == $0.part.form.byteCount }
        guard whole.map(\.part.form) == forms else { throw Self.changed }
        return whole.map(\.part)
    }

    private mutating func keep(_ manifest: GraphManifest, _ parts: [Part], _ job: Job) throws(GraphError)
        -> CatalogReply
    {
        try GraphManifest.requireRoom(forName: manifest.key.name, after: manifest.parts.count - 1)
        let entry = Entry(manifest: manifest, parts: parts, manifestByteCount: manifest.ownByteCount)
        let all = entries.values.filter { $0.manifest.id != manifest.id } + [entry]
        guard all.reduce(0, { $0 + $1.manifestByteCount }) <= Self.manifestByteCountMaximum else {
            throw GraphError(
                .queryMemory,
                "the names and settings of the database's \(all.count) graphs would take more than \(Self.manifestByteCountMaximum) bytes: drop some"
            )
        }
        let byteCount = all.reduce(0) { $0 + $1.manifest.byteCount }
        let byteCountMaximum = job.account.budget.limit / 2
        guard byteCount <= byteCountMaximum else {
            throw GraphError(
                .queryMemory,
                "the database's graphs would take \(byteCount) bytes, and may have \(byteCountMaximum), which is half of martlet.memory.budget: drop one, or raise the budget"
            )
        }
        entries[manifest.id] = entry
        ids[manifest.key] = manifest.id
        return .manifests([manifest])
    }
}

extension GraphError {
    /// Applications look for these words.
    static func graphExists(_ name: String) -> GraphError {
        GraphError(.argumentError, "A graph with name '\(name)' already exists. Drop it, or choose another name")
    }
}
