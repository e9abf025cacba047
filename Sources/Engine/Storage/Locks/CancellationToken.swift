package import GraphModel

/// Tells waits and long computations that their statement is cancelled or has timed out. They poll it.
package protocol CancellationToken: AnyObject, Sendable {
    /// nil while the work may go on.
    var cancellationError: GraphError? { get }
}
