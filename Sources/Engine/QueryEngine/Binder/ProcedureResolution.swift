internal import ProcedureAPI
internal import LuceneQuery
internal import Cypher
internal import GraphModel

extension PlanContext {
    /// Neo4j runs these in the statement's database, and the other commands in `system`.
    private static let commandsOfDatabase: Set<String> = [
        "SHOW INDEXES", "SHOW CONSTRAINTS", "SHOW FUNCTIONS", "SHOW PROCEDURES", "SHOW SETTINGS", "SHOW TRANSACTIONS",
        "TERMINATE TRANSACTIONS",
    ]

    func procedure(for call: ProcedureCall) throws(GraphError) -> Procedure {
        let procedure = try call.command.isEmpty ? procedure(call) : command(call)
        require(procedure.needs)
        if procedure.mode == .dbms, !Self.commandsOfDatabase.contains(procedure.name) { asksServer = true }
        if RoleCommand(rawValue: procedure.name) != nil { changesRoles = true }
        return procedure
    }

    private func procedure(_ call: ProcedureCall) throws(GraphError) -> Procedure {
        if let procedure = options.extensions.procedure(named: call.name) {
            guard query.isCypher25 else { return procedure }
            return Procedure.variantsInCypher25.first { $0.name == procedure.name } ?? procedure
        }
        // Another algorithm is no guess at what was meant, however near its name is.
        let isOfGraphs = call.name.lowercased().hasPrefix("gds.")
        let nearest = options.extensions.allProcedures.map(\.name).nearest(to: call.name, atMost: isOfGraphs ? 2 : nil)
        let hint =
            nearest.map { "did you mean \($0)? " }
            ?? (isOfGraphs ? "Martlet lacks this part of Graph Data Science. " : "")
        throw GraphError.syntax(
            "There is no procedure with the name `\(call.name)` registered for this database instance: \(hint)SHOW PROCEDURES lists them",
            at: call.offset, in: source, code: .procedureNotFound)
    }

    private func command(_ call: ProcedureCall) throws(GraphError) -> Procedure {
        guard var request = TableCommand.find(call.command) else {
            let verb = call.command[0].uppercased()
            let known = TableCommand.all.filter { $0.verb == verb }.map(\.noun).joined(separator: ", ")
            let wrong = call.command.dropFirst().joined(separator: " ")
            throw fail("\(verb) takes \(known), not \(wrong)", at: call.offset)
        }
        if !request.command.ending.takesNames, let argument = call.arguments?.first {
            throw fail("\(request.command.verb) \(request.command.noun) takes no names", at: argument.offset)
        }
        if query.isCypher25, request.command.noun == TableCommand.showConstraints.noun {
            request.command = .showConstraintsInCypher25
        }
        return TableCommand.procedure(for: request, yielding: Set(call.yields?.map(\.field) ?? []))
    }

}

extension Procedure {
    /// The fields of a call without YIELD, or with `YIELD *`.
    func fields(yieldingAll: Bool) -> [(index: Int, name: String)] {
        fields.enumerated().filter { $1.visibility == .always || yieldingAll && $1.visibility == .yielded }.map {
            ($0, $1.name)
        }
    }
}
