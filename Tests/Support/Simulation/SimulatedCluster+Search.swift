package import GraphModel
import Replication
import Storage
import Synchronization

// Full-text indexes in scripted runs.
extension SimulatedCluster {
    /// Creates a full-text index that has the name of its analyzer, and waits. Returns the error, if any.
    package func createFullTextIndex(analyzer: String, at member: Int) -> GraphError? {
        let node = nodes[member - 1]
        guard let engine = node.engine, let transaction = engine.store?.beginWrite(engine.reserve) else {
            return GraphError(.unavailable, "member \(member) has no store")
        }
        let outcome = Outcome()
        do throws(GraphError) {
            let options = try FullTextOptions([("fulltext.analyzer", .string(analyzer))])
            try transaction.create(.index, .node, "Doc", [analyzer], analyzer, variant: .fullText(options))
            engine.commit(try transaction.finish(), now: node.now) { result in outcome.value.withLock { $0 = result } }
        } catch {
            return error
        }
        settle(node)
        advance(milliseconds: 2000)
        return switch outcome.value.withLock({ $0 }) {
        case .success: nil
        case .failure(let error): error
        case nil: GraphError(.outcomeUnknown, "no answer")
        }
    }

    package func analyzerVersion(ofIndex name: String, at member: Int) -> AnalyzerVersion? {
        nodes[member - 1].engine?.store?.beginRead().searchRule(named: name)?.variant.fullTextOptions?.analyzerVersion
    }

    private final class Outcome: Sendable {
        let value = Mutex<Result<TransactionID, GraphError>?>(nil)
    }
}
