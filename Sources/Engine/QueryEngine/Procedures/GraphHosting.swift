package import DataScience
internal import GraphModel
internal import ProcedureAPI

/// Surroundings that keep named graphs, for the procedures and functions of `DataScience`.
package protocol GraphHosting: OperatedSurroundings, QueryHelping {
    var graphCatalog: GraphCatalog { get }
}

extension GraphCall {
    /// - Parameter context: the frame of the statement.
    init(in context: any ProcedureContext) throws(GraphError) {
        guard let frame = context as? Frame, let host = frame.control.surroundings as? any GraphHosting else {
            throw GraphError(.procedureCallFailed, "a query engine on its own keeps no named graphs: use a database")
        }
        let control = frame.control
        let statement = Statement(
            number: control.statementNumber, database: host.name, access: control.access, control: control
        ) {
            host.engine.running.text(of: control) ?? ""
        }
        let helpers = Helpers(countMaximum: host.helperCountMaximum) { work in
            guard host.hasIdleCore else { return }
            host.help {
                work()
                return false
            }
        }
        self.init(frame, statement, host.graphCatalog, helpers)
    }
}

extension Procedure {
    init(ofGraphs procedure: GraphProcedure) {
        let body: Body =
            switch procedure.body {
            case .rows(let body):
                .rows { frame, arguments throws(GraphError) in try body(GraphCall(in: frame), arguments) }
            case .stream(let body):
                .stream { frame, arguments, emit throws(GraphError) in try body(GraphCall(in: frame), arguments, emit) }
            }
        self.init(procedure, body: body)
    }
}

extension UserFunction {
    init(ofGraphs function: GraphFunction) {
        let body: Body =
            switch function.body {
            case .plain(let body): body
            case .withCatalog(let body):
                { context, arguments throws(GraphError) in try body(GraphCall(in: context), arguments) }
            }
        self.init(function.name, function.parameters, function.result, traits: function.traits, function.summary, body)
    }
}
