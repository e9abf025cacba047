package import ProcedureAPI

/// The procedures and functions of Neo4j's APOC library that applications use, with its names and signatures.
package enum APOCLibrary {
    package static let procedures: [UserProcedure] = [
        AlgorithmProcedures.all, AtomicProcedures.all, BatchedChanges.all, CollectionFunctions.procedures,
        CreateProcedures.all,
        CypherProcedures.all,
        ExportProcedures.all, ImportProcedures.all, JSONFunctions.procedures, MergeProcedures.all, MetaProcedures.all,
        NeighborProcedures.all, PathProcedures.all, TreeProcedures.all, PeriodicProcedures.all, RefactorProcedures.all,
        SchemaProcedures.all, ScriptProcedures.all, StatisticsProcedures.all, UtilityFunctions.procedures,
        CountProcedures.all, LookupProcedures.all, SequenceFunctions.procedures,
        [IdentifierFunctions.uuids, SimilarityFunctions.phoneticDelta, XMLProcedures.load],
        VirtualProcedures.procedures, GraphMapProcedures.all, CloneProcedures.all, RemodelProcedures.all,
        DocumentGraph.procedures, LabelGraph.procedures, [NodeGrouping.procedure, NodeCollapse.procedure],
    ].flatMap(\.self)

    package static let functions: [UserFunction] = [
        CollectionFunctions.all, CypherProcedures.functions, DateFunctions.all.map { $0.adding(.takesShortStrings) },
        EntityFunctions.all, Fingerprint.functions, JSONFunctions.all, MapFunctions.all,
        (NumberFunctions.all + ExactFunctions.all).map { $0.adding(.takesShortStrings) },
        RegexFunctions.all.map { $0.adding(.splitsStrings) }, SimilarityFunctions.all.map { $0.adding(.splitsStrings) },
        SortFunctions.all, TextFunctions.all, UtilityFunctions.all, CharacterFunctions.all,
        [Collation.function, CountProcedures.nodeCount], IdentifierFunctions.all, MathFunctions.all,
        NeighborhoodFunctions.all, NestedMapFunctions.all, PathFunctions.all, SequenceFunctions.all,
        VirtualProcedures.functions, CompressionFunctions.all,
        [XMLProcedures.parse, DoubleMetaphone.function, CypherText.function],
    ].flatMap(\.self)

    package static let aggregates: [UserAggregate] = AggregateFunctions.all
}
