internal import GraphModel
internal import ProcedureAPI

/// The procedures and functions of Neo4j's Graph Data Science library that Martlet has, with its names and signatures.
/// ``CypherProjection`` is its aggregate.
package enum DataScienceLibrary {
    package static let procedures: [GraphProcedure] = (current + OlderNames.procedures(for: current)).map(
        failingAsProcedure)

    /// Without the older names.
    static let current: [GraphProcedure] = [
        ProjectionProcedures.all, DerivedGraphProcedures.all, [GeneratedGraph.procedure], CatalogProcedures.all,
        NodePropertyProcedures.all, NodeLabelProcedures.all, RelationshipProcedures.all, SystemProcedures.all,
        algorithms.flatMap(\.procedures), [CommunityAlgorithms.triangles],
    ].flatMap(\.self)

    package static let functions: [GraphFunction] =
        UtilityFunctions.all + SimilarityFunctions.all + LinkPredictionFunctions.all

    private static let algorithms: [Algorithm] = [
        CentralityAlgorithms.all, CommunityAlgorithms.all, GroupingAlgorithms.all, PathAlgorithms.all,
        TreeAlgorithms.all,
        SimilarityAlgorithms.all, EmbeddingAlgorithms.all,
    ].flatMap(\.self)

    /// Applications expect Neo4j's code for whatever a procedure refuses.
    private static func failingAsProcedure(_ procedure: GraphProcedure) -> GraphProcedure {
        @Sendable func reworded(_ error: GraphError) -> GraphError {
            guard error.code == .argumentError else { return error }
            return GraphError(.procedureCallFailed, "Failed to invoke procedure `\(procedure.name)`: \(error.message)")
        }
        let body: GraphProcedure.Body =
            switch procedure.body {
            case .rows(let body):
                .rows { call, arguments throws(GraphError) in
                    do throws(GraphError) { return try body(call, arguments) } catch { throw reworded(error) }
                }
            case .stream(let body):
                .stream { call, arguments, emit throws(GraphError) in
                    // An error of a later clause is not the procedure's.
                    var isLater = false
                    do throws(GraphError) {
                        try body(call, arguments) { row throws(GraphError) in
                            isLater = true
                            let wantsMore = try emit(row)
                            isLater = false
                            return wantsMore
                        }
                    } catch {
                        throw isLater ? error : reworded(error)
                    }
                }
            }
        return GraphProcedure(procedure, body: body)
    }
}
