internal import ProcedureAPI
internal import APOC
internal import DataScience
internal import GraphModel

typealias Procedure = ProcedureDefinition<Frame>

extension Procedure {
    init(_ user: UserProcedure) {
        let body: Body =
            switch user.body {
            case .rows(let body): .rows { frame, arguments throws(GraphError) in try body(frame, arguments) }
            case .stream(let body):
                .stream { frame, arguments, emit throws(GraphError) in try body(frame, arguments, emit) }
            }
        self.init(user, body: body)
    }

    static func find(_ name: String) -> Procedure? { byName[name.lowercased()] }

    static let all: [Procedure] = [
        graphProcedures, schemaProcedures, serverProcedures, clientProcedures, maintenanceProcedures, clusterProcedures,
        vectorProcedures, searchProcedures, APOCLibrary.procedures.map { Procedure($0) }, accountProcedures,
        pathProcedures, [OperatorCatalog.procedure],
        namedIndexProcedures, operationProcedures, changeProcedures, connectionProcedures, migrationProcedures,
        [graphCounts, listDatabases], recreateDatabase, DataScienceLibrary.procedures.map { Procedure(ofGraphs: $0) },
    ].flatMap { $0 }.sorted { $0.name < $1.name }
    /// Those behind clauses and commands, which SHOW PROCEDURES leaves out.
    private static let unlisted: [Procedure] = searchClauses + databaseCommands + roleCommands
    static func isUnlisted(_ name: String) -> Bool { unlisted.contains { $0.name == name } }
    private static let byName = Dictionary((all + unlisted).map { ($0.name.lowercased(), $0) }) { a, _ in a }
}
