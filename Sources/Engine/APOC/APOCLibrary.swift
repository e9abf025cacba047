package import ProcedureAPI

/// The procedures and functions of Neo4j's APOC library that applications use, with its names and signatures.
package enum APOCLibrary {
    package static let procedures: [UserProcedure] = [
        CollectionFunctions.procedures, CreateProcedures.all, CypherProcedures.all, ExportProcedures.all,
        JSONFunctions.procedures, MergeProcedures.all, MetaProcedures.all, PathProcedures.all, TreeProcedures.all,
        PeriodicProcedures.all, RefactorProcedures.all, SchemaProcedures.all, StatisticsProcedures.all,
        UtilityFunctions.procedures,
    ].flatMap(\.self)

    package static let functions: [UserFunction] = [
        CollectionFunctions.all, CypherProcedures.functions, DateFunctions.all.map { $0.adding(.takesShortStrings) },
        EntityFunctions.all, JSONFunctions.all, MapFunctions.all,
        NumberFunctions.all.map { $0.adding(.takesShortStrings) },
        RegexFunctions.all.map { $0.adding(.splitsStrings) }, TextFunctions.all, UtilityFunctions.all,
    ].flatMap(\.self)
}
