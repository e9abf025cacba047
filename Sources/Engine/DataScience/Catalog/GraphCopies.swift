internal import GraphModel

/// The graphs that one member has used lately. At the master they share their parts with the register.
///
/// Nothing here says that a graph still exists. Each use asks the register first.
struct GraphCopies {
    struct Copy {
        let id: UInt64
        var usedAt: UInt64
        var parts: [UInt64: Part] = [:]
        /// The last one that was put together, with the statements for which the register has confirmed it.
        var confirmed: (graph: NamedGraph, statements: [UInt64])?
        /// The last one that an algorithm has read.
        var view: GraphView?
    }

    private static let lifetimeNanoseconds: UInt64 = 300_000_000_000
    /// So many statements can read single values at the same time without asking for each.
    private static let statementCountMaximum: Int = 32

    private var copies: [GraphKey: Copy] = [:]

    var isEmpty: Bool { copies.isEmpty }

    subscript(key: GraphKey) -> Copy? { copies[key] }

    /// Changes the copy of this very graph. That of a former one with its name is dropped, and so are former parts.
    mutating func change(_ manifest: GraphManifest, now: UInt64, _ body: (inout Copy) -> Void) {
        var copy =
            copies.removeValue(forKey: manifest.key).flatMap { $0.id == manifest.id ? $0 : nil }
            ?? Copy(id: manifest.id, usedAt: now)
        let current = Set(manifest.parts.map(\.id))
        copy.usedAt = now
        copy.parts = copy.parts.filter { current.contains($0.key) }
        if copy.confirmed?.graph.manifest.parts != manifest.parts { copy.confirmed = nil }
        body(&copy)
        copies[manifest.key] = copy
    }

    mutating func confirm(_ graph: NamedGraph, for statement: UInt64, now: UInt64) {
        change(graph.manifest, now: now) { copy in
            let earlier = copy.confirmed?.statements.suffix(Self.statementCountMaximum - 1) ?? []
            copy.confirmed = (graph, earlier + [statement])
        }
    }

    mutating func remove(_ key: GraphKey) { copies[key] = nil }

    mutating func keep(where exists: (UInt64) -> Bool) { copies = copies.filter { exists($0.value.id) } }

    mutating func forgetUnused(now: UInt64) {
        copies = copies.filter { now < $0.value.usedAt + Self.lifetimeNanoseconds }
    }
}
