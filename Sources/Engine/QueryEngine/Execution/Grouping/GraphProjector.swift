internal import DataScience
internal import GraphModel

/// The aggregate `gds.graph.project`, whose argument is the list of those that the query has written. A group without rows
/// makes no graph, and gives null.
final class GraphProjector: Aggregator {
    private let argument: Compiled
    private unowned let frame: Frame
    private var projections: [CypherProjection?] = []

    init(_ argument: Compiled, _ frame: Frame) {
        self.argument = argument
        self.frame = frame
    }

    override func grow(to count: Int) { projections += repeatElement(nil, count: count - projections.count) }

    override func accumulate(_ frame: Frame, _ groups: Groups, _ vectors: inout VectorEvaluator) throws(GraphError) {
        for row in 0..<frame.batch.rowCount {
            guard case .list(let arguments) = try argument.evaluate(frame, row) else { continue }
            let group = groups?[row] ?? 0
            if projections[group] == nil {
                projections[group] = try CypherProjection(beginningWith: arguments.elements, GraphCall(in: frame))
            }
            try projections[group]?.add(arguments.elements)
        }
    }

    override func appendResults(_ groups: Range<Int>, to values: inout ContiguousArray<Value>) throws(GraphError) {
        for group in groups { values.append(try projections[group].take()?.finish(GraphCall(in: frame)) ?? .null) }
    }

    override func reset() { projections = [] }
}
