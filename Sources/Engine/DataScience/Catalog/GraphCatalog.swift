internal import FileSystem
internal import GraphAlgorithms
package import GraphModel

/// How a member reaches the master of its database. Both calls may block, and end when `control` says so.
package protocol CatalogLink: Sendable {
    /// The member's term if it is master and holds its lease; nil if another member is master.
    func ownTerm(_ control: any Interruptible) throws(GraphError) -> UInt64?
    /// Has the master's catalog ``GraphCatalog/answer(_:inTerm:)``.
    func askMaster(_ request: [UInt8], _ control: any Interruptible) throws(GraphError) -> [UInt8]
}

/// The named graphs of one database, as one member offers them.
///
/// 1. The master keeps the ``GraphRegister``, in memory and for one term. It answers only under its lease.
/// 2. Each use of a graph asks the register for its manifest, and then fetches the parts that this member lacks.
/// 3. A projection or a new part is sent to the register before its call returns.
///
/// Leases do not overlap, and a new term begins with an empty register. So a call gets the graph that its name has at that
/// moment, or an error. Parts never change and their ids never return, so a copy cannot be out of date.
package final class GraphCatalog: Sendable {
    private struct State {
        var register: GraphRegister = GraphRegister(term: 0)
        var copies: GraphCopies = GraphCopies()
    }

    let account: BufferAccount
    let jobs: JobList = JobList()
    /// nil for a database that stands alone.
    private let link: (any CatalogLink)?
    private let state: Monitor<State> = Monitor(State())

    package init(memory: MemoryBudget, link: (any CatalogLink)? = nil) {
        account = BufferAccount(in: memory)
        self.link = link
    }

    var isClustered: Bool { link != nil }

    // MARK: The master's side

    /// - Parameter term: the caller has made sure that this member is its master, and holds the lease.
    package func answer(_ request: [UInt8], inTerm term: UInt64) -> [UInt8] {
        let decoded: CatalogRequest
        do throws(MalformedBytes) { decoded = try CatalogRequest(decoding: request) } catch {
            return Self.refusal(GraphError(.formatVersion, "the master cannot read a request about graphs: \(error)"))
        }
        do throws(GraphError) { return try perform(decoded, inTerm: term).encode() } catch {
            return Self.refusal(error)
        }
    }

    /// The answer of a member that cannot give one.
    package static func refusal(_ error: GraphError) -> [UInt8] { CatalogReply.failure(error).encode() }

    private func perform(_ request: CatalogRequest, with parts: [Part] = [], inTerm term: UInt64) throws(GraphError)
        -> CatalogReply
    {
        let now = monotonicNanoseconds()
        return try state.withLock { state throws(GraphError) in
            guard term >= state.register.term else {
                throw GraphError(.unavailable, "the master has changed: try again")
            }
            if term > state.register.term { state = State(register: GraphRegister(term: term)) }
            for part in parts { state.register.accept(part, now: now) }
            let reply = try state.register.answer(request, now: now, Job(in: account))
            if case .drop = request { state.copies.keep(where: state.register.has) }
            return reply
        }
    }

    // MARK: Upkeep

    package var holdsAnything: Bool { state.withLock { !$0.register.isEmpty || !$0.copies.isEmpty } }

    /// Frees what nobody can use any more, and what can be had again if memory is short. Call it every second or so.
    ///
    /// - Parameter pastTerm: the last term in which this member will never answer again.
    package func tidy(pastTerm: UInt64?, now: UInt64) {
        state.withLock { state in
            if let pastTerm, state.register.term <= pastTerm, !state.register.isEmpty {
                state = State(register: GraphRegister(term: state.register.term))
            }
            state.register.forgetAbandonedUploads(now: now)
            state.copies.forgetUnused(now: now)
            if account.budget.isUnderPressure { state.copies = GraphCopies() }
        }
    }

    /// For a database that is closed.
    package func removeAll() { state.withLock { $0 = State(register: GraphRegister(term: .max)) } }

    // MARK: Asking

    /// - Parameter parts: those that the request is to put into a graph.
    private func ask(_ request: CatalogRequest, with parts: [Part] = [], _ job: Job, _ control: any Interruptible)
        throws(GraphError) -> CatalogReply
    {
        guard let link else { return try perform(request, with: parts, inTerm: 0) }
        if let term = try link.ownTerm(control) { return try perform(request, with: parts, inTerm: term) }
        if !parts.isEmpty { try job.begin("Sending the graph", stepCount: parts.reduce(0) { $0 + $1.form.byteCount }) }
        for part in parts {
            for offset in stride(from: 0, to: max(1, part.form.byteCount), by: CatalogRequest.chunkByteCount) {
                let bytes = part.read(offset..<offset + CatalogRequest.chunkByteCount)
                _ = try Self.ask(.upload(part.form, offset: offset, bytes: bytes), over: link, control)
                try job.step(bytes.count)
            }
        }
        return try Self.ask(request, over: link, control)
    }

    private static func ask(_ request: CatalogRequest, over link: any CatalogLink, _ control: any Interruptible)
        throws(GraphError) -> CatalogReply
    {
        let bytes = try link.askMaster(request.encode(), control)
        let reply: CatalogReply
        do throws(MalformedBytes) { reply = try CatalogReply(decoding: bytes) } catch { throw unreadable("\(error)") }
        if case .failure(let error) = reply { throw error }
        return reply
    }

    private static func unreadable(_ detail: String) -> GraphError {
        GraphError(.formatVersion, "the master's answer about a graph cannot be read: \(detail)")
    }

    @discardableResult
    private func manifests(
        after request: CatalogRequest, with parts: [Part] = [], _ job: Job? = nil, _ control: any Interruptible
    ) throws(GraphError) -> [GraphManifest] {
        guard case .manifests(let manifests) = try ask(request, with: parts, job ?? Job(in: account), control) else {
            throw Self.unreadable("it has no manifests")
        }
        return manifests
    }

    // MARK: Reading

    /// Those of all users.
    func list(_ control: any Interruptible) throws(GraphError) -> [GraphManifest] {
        let all = try manifests(after: .list, nil, control)
        let ids = Set(all.map(\.id))
        state.withLock { $0.copies.keep(where: ids.contains) }
        return all
    }

    func find(_ key: GraphKey, _ control: any Interruptible) throws(GraphError) -> GraphManifest? {
        let found = try manifests(after: .find(key), nil, control).first
        if found == nil { state.withLock { $0.copies.remove(key) } }
        return found
    }

    /// Fetches what this member lacks of a graph that has just been found.
    ///
    /// - Parameter statement: see ``graph(_:asConfirmedFor:)``.
    func graph(_ manifest: GraphManifest, for statement: UInt64, _ job: Job, _ control: any Interruptible)
        throws(GraphError) -> NamedGraph
    {
        var known: [UInt64: Part] = [:]
        state.withLock { state in
            state.copies.change(manifest, now: monotonicNanoseconds()) { known = $0.parts }
            for part in state.register.parts(of: manifest.id) { known[part.form.id] = part }
        }
        let missing = manifest.parts.filter { known[$0.id] == nil }
        if !missing.isEmpty {
            // Copies of dropped graphs make room.
            _ = try list(control)
            try job.begin("Fetching the graph", stepCount: missing.reduce(0) { $0 + $1.byteCount })
        }
        for form in missing { known[form.id] = try fetch(form, of: manifest.id, job, control) }
        let parts = manifest.parts.compactMap { known[$0.id] }
        let graph = try NamedGraph(manifest, parts)
        remember(parts, of: manifest)
        state.withLock { $0.copies.confirm(graph, for: statement, now: monotonicNanoseconds()) }
        return graph
    }

    /// A graph that a statement has had before, for functions that are called for each of its rows.
    func graph(_ key: GraphKey, asConfirmedFor statement: UInt64) -> NamedGraph? {
        guard statement != 0, let confirmed = state.withLock({ $0.copies[key]?.confirmed }) else { return nil }
        return confirmed.statements.contains(statement) ? confirmed.graph : nil
    }

    private func fetch(_ form: PartForm, of graph: UInt64, _ job: Job, _ control: any Interruptible) throws(GraphError)
        -> Part
    {
        let part = try Part(toReceive: form, job)
        for offset in stride(from: 0, to: form.byteCount, by: CatalogRequest.chunkByteCount) {
            guard case .bytes(let bytes) = try ask(.read(part: form.id, of: graph, offset: offset), job, control),
                bytes.count == min(CatalogRequest.chunkByteCount, form.byteCount - offset)
            else { throw Self.unreadable("it has not the bytes that were asked for") }
            part.write(bytes, at: offset)
            try job.step(bytes.count)
        }
        return part
    }

    private func remember(_ parts: [Part], of manifest: GraphManifest) {
        state.withLock { state in
            state.copies.change(manifest, now: monotonicNanoseconds()) { copy in
                for part in parts { copy.parts[part.form.id] = part }
            }
        }
    }

    /// The last view of each graph is kept, since most algorithms read the same.
    func view(_ selection: Selection, of graph: NamedGraph, _ job: Job) throws(GraphError) -> GraphView {
        var kept: GraphView?
        state.withLock { state in
            state.copies.change(graph.manifest, now: monotonicNanoseconds()) { copy in
                if copy.view?.selection != selection { copy.view = nil }
                kept = copy.view
            }
        }
        if let kept { return kept }
        let view = try GraphView(selection, of: graph, job)
        state.withLock { $0.copies.change(graph.manifest, now: monotonicNanoseconds()) { $0.view = view } }
        return view
    }

    // MARK: Changing

    func create(_ manifest: GraphManifest, of parts: [Part], _ job: Job, _ control: any Interruptible)
        throws(GraphError)
    {
        try manifests(after: .create(manifest), with: parts, job, control)
        remember(parts, of: manifest)
    }

    func add(_ part: Part, to graph: GraphManifest, _ job: Job, _ control: any Interruptible) throws(GraphError) {
        let request = CatalogRequest.add(part.form, to: graph.id, at: wallClockMilliseconds())
        for changed in try manifests(after: request, with: [part], job, control) { remember([part], of: changed) }
    }

    func remove(_ parts: [PartForm], from graph: GraphManifest, _ control: any Interruptible) throws(GraphError) {
        let request = CatalogRequest.remove(parts.map(\.id), from: graph.id, at: wallClockMilliseconds())
        for changed in try manifests(after: request, nil, control) { remember([], of: changed) }
    }

    /// nil if somebody else has been faster.
    func drop(_ graph: GraphManifest, _ control: any Interruptible) throws(GraphError) -> GraphManifest? {
        let dropped = try manifests(after: .drop(graph.id), nil, control).first
        state.withLock { $0.copies.keep { $0 != graph.id } }
        return dropped
    }

    /// Those of all users.
    package func dropAll(_ control: any Interruptible) throws(GraphError) {
        for graph in try list(control) { _ = try drop(graph, control) }
    }
}
