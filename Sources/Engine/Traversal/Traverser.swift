public import GraphModel
internal import Storage

/// A traversal of one graph from given nodes. It searches only as far as results are needed. Each iteration begins
/// anew.
///
/// It belongs to the thread of its transaction. A `Sequence` cannot throw: an error ends the iteration, and is then in
/// ``failure``. ``forEachPath(_:)`` and ``cursor()`` throw errors.
public final class Traverser: Sequence {
    private let description: TraversalDescription
    private let starts: [NodeID]
    private let transaction: Transaction
    private let control: TraversalControl
    /// The error that ended the last iteration early; nil when there was none.
    public private(set) var failure: GraphError?

    init(
        _ description: TraversalDescription, from starts: [NodeID], in transaction: Transaction,
        control: TraversalControl
    ) {
        self.description = description
        self.starts = starts
        self.transaction = transaction
        self.control = control
    }

    /// Goes from result to result without making paths.
    public func cursor() -> TraversalCursor {
        TraversalCursor(
            TraversalState(description, from: starts, in: transaction, control: control), in: transaction)
    }

    /// Calls `body` with each path until it returns false.
    ///
    /// - Throws: `.entityNotFound` when a start node does not exist, `.queryMemory` when the traversal takes too much
    ///   memory, and the errors of evaluators, expanders, the control and `body`.
    public func forEachPath(_ body: (Path) throws(GraphError) -> Bool) throws(GraphError) {
        var cursor = cursor()
        while try cursor.next() {
            if try !body(cursor.path()) { return }
        }
    }

    // MARK: As sequences

    public func makeIterator() -> Results<Path> { Results(self) { $0.path() } }

    /// The last node of each result.
    public var nodes: ResultSequence<NodeID> { ResultSequence(self) { $0.endNode } }

    /// The last relationship of each result. Start nodes are left out, because they have none.
    public var relationships: ResultSequence<RelationshipID> { ResultSequence(self) { $0.lastRelationship } }

    public struct ResultSequence<Element>: Sequence {
        private let traverser: Traverser
        private let element: (borrowing TraversalCursor) -> Element?

        init(_ traverser: Traverser, _ element: @escaping (borrowing TraversalCursor) -> Element?) {
            self.traverser = traverser
            self.element = element
        }
        public func makeIterator() -> Results<Element> { Results(traverser, element) }
    }

    public struct Results<Element>: IteratorProtocol {
        private let traverser: Traverser
        private var cursor: TraversalCursor
        private let element: (borrowing TraversalCursor) -> Element?

        init(_ traverser: Traverser, _ element: @escaping (borrowing TraversalCursor) -> Element?) {
            self.traverser = traverser
            self.element = element
            cursor = traverser.cursor()
            traverser.failure = nil
        }

        public mutating func next() -> Element? {
            do throws(GraphError) {
                while try cursor.next() {
                    if let element = element(cursor) { return element }
                }
            } catch {
                traverser.failure = error
            }
            return nil
        }
    }
}

/// The current result of a traversal. It may only be used after ``next()`` has returned true.
public struct TraversalCursor {
    private var state: TraversalState
    private let transaction: Transaction

    init(_ state: TraversalState, in transaction: Transaction) {
        self.state = state
        self.transaction = transaction
    }

    /// Goes to the next result. Returns false when there are no more. Throws the same errors as
    /// ``Traverser/forEachPath(_:)``.
    public mutating func next() throws(GraphError) -> Bool { try state.advance(in: transaction) }

    /// The number of relationships in the path; 0 at a start node.
    public var length: Int { state.length }
    public var endNode: NodeID { state.endNode }
    /// nil at a start node.
    public var lastRelationship: RelationshipID? { state.lastRelationship }
    /// The whole path. O(length).
    public func path() -> Path { state.path() }
}
