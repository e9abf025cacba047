internal import Cypher
internal import Security
internal import FileSystem
internal import GraphModel
internal import ProcedureAPI
internal import Storage
internal import Traversal

extension Frame: ProcedureContext {
    func check() throws(GraphError) { try checkControl() }
    func require(_ privilege: Privilege) throws(GraphError) {
        try control.access.require(privilege, or: [.part(privilege)], at: .innerStatement)
    }

    func chargeRead(_ byteCount: Int) throws(GraphError) {
        // The values, and the text or the list that the reader makes of them.
        let copyCount = 3
        share.readByteCount = addSaturating(share.readByteCount, copyCount * byteCount)
        if share.readByteCount > Self.unreservedByteCount { try reserve(scratchByteCount: share.readByteCount) }
    }

    func releaseReads() { share.readByteCount = 0 }

    func warn(_ description: String) { statistics.warn(description) }

    var changeCounts: [(name: String, count: Int)] { statistics.counts }

    var answersAsNeo4j: Bool { operations?.answersAsNeo4j ?? false }

    var traversalControl: TraversalControl {
        TraversalControl(byteCountMaximum: control.byteCountMaximum, in: transaction.memory, check: control.check)
    }

    func sleep(milliseconds: Int) throws(GraphError) {
        let start = monotonicNanoseconds()
        while case let left = milliseconds - Int((monotonicNanoseconds() - start) / 1_000_000), left > 0 {
            let pause = (control.surroundings as? any OperatedSurroundings)?.pause ?? pauseThread(nanoseconds:)
            pause(UInt64(min(left, 20)) * 1_000_000)
            try check()
        }
    }

    func createNode(labels: [String], properties: [MapEntry]) throws(GraphError) -> NodeID {
        NodeID(
            try create(.node(Slot(index: 0, holding: .node), labels: labels, properties: .none), properties, batch, 0))
    }

    func finishes(withinMilliseconds milliseconds: Int, _ body: () throws(GraphError) -> Void) throws(GraphError)
        -> Bool
    {
        try control.finishes(withinMilliseconds: milliseconds, body)
    }

    func columns(of statement: ComposedStatement) throws(GraphError) -> [String] {
        try innerStatements.plan(statement, over: transaction, running, extensions, operations).columns
    }

    func commitBatch(_ body: (any ProcedureContext) throws(GraphError) -> Void) throws(GraphError) -> GraphError? {
        guard transaction.isReadOnly else {
            warn("The batches are not committed one by one: they are part of the transaction around them.")
            try body(self)
            return nil
        }
        let (commits, inside) = (try requireCommits(), makeInner())
        defer { inside.end() }
        do throws(GraphError) {
            try commits.commit { transaction throws(GraphError) in
                inside.end()
                inside.begin(transaction, within: self)
                try body(inside)
            }
        } catch {
            // Nobody knows what became of the batch, or no later one could succeed.
            let isRefusal = [.unauthorized, .credentialsExpired, .forbidden].contains(error.code)
            if error.code == .outcomeUnknown || isRefusal || control.isOver { throw error }
            return error
        }
        statistics.add(inside.statistics)
        return nil
    }

    func open(_ address: String) throws(GraphError) -> DocumentBytes {
        try control.access.require(.anybody, or: [.action(.load)], at: .innerStatement)
        guard let documents = control.surroundings as? any DocumentOpening else {
            throw GraphError(.externalResource, "LOAD CSV has no directory to read from")
        }
        return try documents.open(address, control)
    }
}
