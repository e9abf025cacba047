internal import CMartlet

/// Whether costly consistency checks run: in builds with `MARTLET_INVARIANTS=1`, as the tests use.
///
/// The value is fixed at link time, so tests run the same optimised code as users.
@usableFromInline package let checksInvariants = martlet_checks_invariants() != 0

/// With ``checksInvariants``, ends the process unless the condition holds. Unlike `precondition`, it prints its message in
/// an optimised build.
@inlinable @inline(__always)
package func invariant(
    _ condition: @autoclosure () -> Bool, _ message: @autoclosure () -> String, file: StaticString = #fileID,
    line: UInt = #line
) {
    if checksInvariants, !condition() { violated(message(), file, line) }
}

@usableFromInline @inline(never)
func violated(_ message: String, _ file: StaticString, _ line: UInt) -> Never {
    fatalError("invariant violated: \(message)", file: file, line: line)
}
