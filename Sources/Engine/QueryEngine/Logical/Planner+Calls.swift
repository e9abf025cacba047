internal import ProcedureAPI
internal import Cypher
internal import GraphModel

extension Planner {
    /// Plans the call of a procedure, or a command such as SHOW INDEXES.
    func call(_ call: ProcedureCall, where filter: Expression? = nil, isOptional: Bool = false) throws(GraphError) {
        let procedure = try context.procedure(for: call)
        let arguments = try arguments(call, procedure)
        let (fields, symbols) = (procedure.fields, context.fieldSymbols[call.offset] ?? [])
        var outputs: [(field: Int, slot: Slot)] = []
        if let yields = call.yields, !yields.isEmpty {
            for yield in yields {
                guard let field = fields.firstIndex(where: { codeUnitsEqual($0.name, yield.field) }) else {
                    let known = fields.filter { $0.visibility != .named }.map(\.name).joined(separator: ", ")
                    throw fail(
                        "`\(procedure.name)` gives no field `\(yield.field)`: it has \(known)", at: yield.offset)
                }
                outputs.append((field, try declare(yield.variable, .any, at: yield.offset)))
            }
        } else {
            for (field, symbol) in zip(procedure.fields(yieldingAll: call.yields != nil), symbols) {
                outputs.append((field.index, try declare(symbol, .any, at: call.offset)))
            }
        }
        if procedure.isWrite { context.isWrite = true }
        context.randomCallCount += 1
        let first = steps.count
        steps.append(.call(.init(procedure: procedure, arguments: arguments, outputs: outputs, isUnit: fields.isEmpty)))
        if let filter { try add(filter: filter) }
        let slots = outputs.map(\.slot)
        if isOptional, !slots.isEmpty {
            // As in OPTIONAL MATCH, the condition belongs to the optional part.
            let optional = Step.optional(Array(steps[first...]), nulls: slots, row: context.slot(.node))
            steps.removeSubrange(first...)
            steps.append(.apply([optional], outputs: slots, isUnit: false, isSameForAllRows: false))
        }
        if call.yields == nil { standAlone(zip(symbols, outputs).map { ($0, $1.slot) }) }
    }

    /// Plans LOAD CSV. It reads nothing from the graph, so its rows stream into clauses that write.
    func loadCSV(_ call: ProcedureCall) throws(GraphError) {
        let arguments = try (call.arguments ?? []).map { argument throws(GraphError) in try compile(argument) }
        let (line, file) = (context.slot(.value), context.slot(.value))
        var outputs = [(field: 1, slot: line), (field: 2, slot: file)]
        for row in call.yields ?? [] { outputs.append((0, try declare(row.variable, .any, at: row.offset))) }
        context.randomCallCount += 1
        context.require(Procedure.loadCSV.needs)
        steps.append(.call(.init(procedure: .loadCSV, arguments: arguments, outputs: outputs, isUnit: false)))
        context.loadedRow = ["linenumber": line, "file": file]
    }

    private func arguments(_ call: ProcedureCall, _ procedure: Procedure) throws(GraphError) -> [Compiled] {
        guard var given = call.arguments else {
            // Without parentheses the arguments are the parameters of the query with these names.
            var arguments: [Compiled] = []
            for parameter in procedure.parameters where parameter.byDefault == nil {
                arguments.append(try compile(Expression(.parameter(parameter.name), at: call.offset)))
            }
            return arguments
        }
        if !call.command.isEmpty, given.count > 1 { given = [Expression(.list(given), at: given[0].offset)] }
        let counts = procedure.argumentCounts
        guard counts.contains(given.count) else {
            let wanted = counts.count == 1 ? "\(counts.lowerBound)" : "\(counts.lowerBound) to \(counts.upperBound)"
            throw fail(
                "`\(procedure.name)` takes \(wanted) arguments, not \(given.count): \(procedure.signature)",
                at: call.offset)
        }
        var arguments: [Compiled] = []
        for argument in given {
            if argument.containsAggregate {
                throw fail("an aggregate cannot be the argument of a procedure", at: argument.offset)
            }
            arguments.append(try compile(argument))
        }
        return arguments
    }
}

extension PlanContext {
    func commitsBatches(_ clause: Clause) -> Bool {
        guard case .call(let call) = clause.kind else { return false }
        return options.extensions.procedure(named: call.name)?.commitsBatches ?? false
    }

    /// Whether a clause changes the graph, by itself or through a procedure.
    func writes(_ clause: Clause) -> Bool {
        switch clause.kind {
        case .call(let call): options.extensions.procedure(named: call.name)?.isWrite ?? false
        case .subquery(let body, _), .inTransactions(let body, _, _):
            body.branches.contains { $0.contains(where: writes) }
        default: clause.isUpdating
        }
    }
}
