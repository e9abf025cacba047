/// Which nodes get matches, and which may be one.
package struct PairFilter: Sendable {
    /// One for each node; nil for all.
    package var sources: Buffer<Bool>?
    package var targets: Buffer<Bool>?

    package init() {}

    @inline(__always)
    func isSource(_ node: Int) -> Bool { sources?[node] ?? true }

    @inline(__always)
    func isTarget(_ node: Int) -> Bool { targets?[node] ?? true }
}
