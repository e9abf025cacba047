internal import ProcedureAPI
package import Security

extension QueryEngine {
    /// A statement for each procedure and each command such as SHOW INDEXES, with what a client needs for it. Tests try
    /// them as every kind of user. Arguments are null.
    package static var catalogue: [(text: String, privilege: Privilege)] {
        let calls = Procedure.all.map { procedure in
            let arguments = repeatElement("null", count: procedure.argumentCounts.lowerBound).joined(separator: ", ")
            return ("CALL \(procedure.name)(\(arguments))", procedure.privilege)
        }
        return calls
            + TableCommand.all.map { ("\($0.verb) \($0.noun)" + ($0.ending.takesNames ? " 'x'" : ""), $0.privilege) }
    }
}
