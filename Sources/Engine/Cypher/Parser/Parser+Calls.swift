internal import GraphModel

// CALL of a procedure or a subquery.
extension Parser {
    mutating func callClause(_ offset: Int) throws(GraphError) -> [Clause] {
        try expect(.call)
        if isNext(.openBrace) || isNext(.openParenthesis) {
            var imports: [String]?
            if accept(.openParenthesis) {
                imports = []
                if !accept(.star), !isNext(.closeParenthesis) {
                    imports = try list { parser throws(GraphError) in try parser.name("a variable to import") }
                } else if tokens[position - 1].kind == .star {
                    imports = ["*"]
                }
                try expect(.closeParenthesis)
            }
            let body = try bracedBody()
            if let batches = try transactionBatches() {
                return [Clause(kind: .inTransactions(body, imports: imports, batches), offset: offset)]
            }
            return [Clause(kind: .subquery(body, imports: imports), offset: offset)]
        }
        var name = try symbolicName("the name of a procedure")
        while accept(.dot) { name += "." + (try symbolicName("the name of a procedure")) }
        var arguments: [Expression]?
        if accept(.openParenthesis) {
            arguments = []
            if !isNext(.closeParenthesis) {
                arguments = try list { parser throws(GraphError) in try parser.expression() }
            }
            try expect(.closeParenthesis)
        }
        var yields: [ProcedureCall.Yield]?
        if accept(.yield) { yields = try self.yields() }
        let call = ProcedureCall(name: name, arguments: arguments, yields: yields, offset: offset)
        return try [Clause(kind: .call(call), offset: offset)] + (yields == nil ? [] : filter())
    }

    /// Parses the fields after YIELD; empty for `*`.
    mutating func yields() throws(GraphError) -> [ProcedureCall.Yield] {
        if accept(.star) { return [] }
        return try list { parser throws(GraphError) in
            let offset = parser.current.start
            let field = try parser.alias("a field of the procedure")
            let variable = parser.accept(.as) ? try parser.name("a variable") : field
            return ProcedureCall.Yield(field: field, variable: variable, offset: offset)
        }
    }

    mutating func bracedBody() throws(GraphError) -> QueryBody {
        try expect(.openBrace)
        let body = try nested { parser throws(GraphError) in try parser.queryBody(isSubquery: true) }
        try expect(.closeBrace)
        return body
    }
}
