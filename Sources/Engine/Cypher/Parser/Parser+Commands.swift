internal import GraphModel

// SHOW, TERMINATE and LOAD CSV. The parser knows their form only; the engine knows which commands there are.
extension Parser {
    /// Parses `SHOW … YIELD … WHERE … RETURN …` or the same with TERMINATE; nil when another statement begins here.
    mutating func command() throws(GraphError) -> QueryBody? {
        guard dialect == .cypher9, isNext(.show) || isNext(.terminate) else { return nil }
        let (offset, start) = (current.start, position)
        var clauses: [Clause] = []
        while isNext(.show) || isNext(.terminate) { clauses += try commandClauses(isFirst: clauses.isEmpty) }
        let returnOffset = current.start
        let returned = accept(.return) ? try projection(needsAliases: false) : .all
        if isCypher25, !isNext(Token.Kind.end), !isNext(.semicolon) {
            // It is the first clause of a query.
            position = start
            return nil
        }
        clauses.append(Clause(kind: .return(returned.inYieldOrder), offset: returnOffset))
        return QueryBody(branches: [clauses], unionIsDistinct: true, offset: offset, text: text(from: offset))
    }

    /// Parses SHOW among other clauses, as Cypher 25 allows for what describes the statement's own database and server.
    mutating func showClause() throws(GraphError) -> [Clause] {
        let offset = current.start
        let clauses = try commandClauses(isFirst: true)
        let nouns = ["INDEX", "CONSTRAINT", "FUNCTION", "PROCEDURE", "SETTING", "TRANSACTION"]
        guard case .call(let call) = clauses[0].kind, call.yields != nil,
            call.command.contains(where: { nouns.contains(where: $0.uppercased().hasPrefix) })
        else {
            throw fail(
                "beside other clauses SHOW needs YIELD, and takes INDEXES, CONSTRAINTS, FUNCTIONS, PROCEDURES, SETTINGS or TRANSACTIONS",
                at: offset)
        }
        return clauses
    }

    private mutating func commandClauses(isFirst: Bool) throws(GraphError) -> [Clause] {
        let offset = current.start
        var arguments: [Expression] = []
        var words = try showAliases(&arguments) ?? []
        let table = try isNext(.show) && words.isEmpty ? accountCommand(&arguments) : nil
        while table == nil, current.kind == .word || current.kind == .quotedName, !isAtRows {
            // Behind the noun of a later command, a word is a variable.
            if !isFirst, words.count == 2 { break }
            if words.count == 2, words[1].uppercased().hasPrefix("DATABASE"), isNext(.dot, 1) {
                words.append(try dottedName())
                continue
            }
            words.append(Literals.name(current, source))
            position += 1
        }
        if table == nil, !isAtRows { arguments = try list { parser throws(GraphError) in try parser.expression() } }
        var yields: [ProcedureCall.Yield]?
        var clauses: [Clause] = []
        if accept(.yield) {
            yields = try self.yields()
            if isNext(.order) || isNext(.skip) || isNext(.offset) || isNext(.limit) {
                let written = try ordered(isDistinct: false, includesAll: true, items: [])
                let order = try written.order.map { key throws(GraphError) in
                    key.with(try key.expression.reading(isFirst ? yields ?? [] : []))
                }
                let part = Projection(
                    isDistinct: false, includesAll: true, items: [], order: order, skip: written.skip,
                    limit: written.limit)
                clauses.append(Clause(kind: .with(part), offset: offset))
            }
        }
        let call = ProcedureCall(
            name: table ?? words[0], arguments: arguments, yields: yields, offset: offset, command: words)
        clauses.insert(Clause(kind: .call(call), offset: offset), at: 0)
        let filterOffset = current.start
        if accept(.where) {
            let condition = try expression().reading(isFirst ? yields ?? [] : [])
            clauses.append(Clause(kind: .filter(condition), offset: filterOffset))
        }
        return clauses
    }

    /// Parses SHOW with users, roles or privileges up to its rows. Returns the procedure behind it; nil for other words.
    private mutating func accountCommand(_ arguments: inout [Expression]) throws(GraphError) -> String? {
        let start = position
        position += 1
        if let procedure = try accountTable(&arguments) { return procedure }
        position = start
        return nil
    }

    /// `LOAD CSV [WITH HEADERS] FROM address AS row [FIELDTERMINATOR ';']`.
    mutating func loadCSV() throws(GraphError) -> ProcedureCall {
        let offset = current.start
        try expect(.load)
        try expect(.csv)
        let hasHeaders = accept(.with)
        if hasHeaders { try expect(.headers) }
        try expect(.from)
        let address = try expression()
        try expect(.as)
        let row = ProcedureCall.Yield(field: "row", variable: try name("a name for each row"), offset: offset)
        var separator = ","
        if acceptWord("FIELDTERMINATOR") {
            separator = isNext(.string) ? try Literals.string(current, source) : ""
            guard separator.unicodeScalars.count == 1, !["\"", "\n", "\r"].contains(separator) else {
                throw expected("one character in quotes that is no line break and no double quote")
            }
            position += 1
        }
        let options = [Value.boolean(hasHeaders), .string(separator)].map { Expression(.literal($0), at: offset) }
        return ProcedureCall(
            name: "LOAD", arguments: [address] + options, yields: [row], offset: offset, command: ["LOAD", "CSV"])
    }

    /// Whether the words of a command are over.
    private var isAtRows: Bool {
        isNext(.yield) || isNext(.where) || isNext(.return) || isNext(Token.Kind.end) || isNext(.semicolon)
    }

    /// The RETURN that a statement does without: `CALL p() YIELD a WHERE a > 1` gives what it yields.
    static func impliedReturn(_ clauses: [Clause]) -> Clause? {
        guard case .call(let call)? = clauses.first?.kind, call.yields != nil, !call.loadsCSV else { return nil }
        let others = clauses.dropFirst()
        guard others.allSatisfy({ if case .filter = $0.kind { true } else { false } }) else { return nil }
        return Clause(kind: .return(.all.inYieldOrder), offset: call.offset)
    }
}

extension Expression {
    /// The same with the new name of each column that the YIELD of a command has renamed. Its WHERE and ORDER BY know both.
    fileprivate func reading(_ yields: [ProcedureCall.Yield]) throws(GraphError) -> Expression {
        let taken = Set(yields.map(\.variable))
        let renamed = yields.filter { !taken.contains($0.field) }
        if renamed.isEmpty { return self }
        switch kind {
        case .variable(let name):
            return renamed.first { $0.field == name }.map { Expression(.variable($0.variable), at: offset) } ?? self
        case .listComprehension(let own, _, _, _), .quantifier(_, let own, _, _):
            if renamed.contains(where: { $0.field == own || $0.variable == own }) { return self }
        case .reduce, .subquery, .patternComprehension: return self
        default: break
        }
        return try mappingChildren { child throws(GraphError) in try child.reading(yields) }
    }
}
