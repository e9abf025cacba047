internal import GraphModel

extension Parser {
    /// Parses `USE name`, if it comes next. Which names exist is known only when the statement runs.
    mutating func useClause() throws(GraphError) {
        guard dialect == .cypher9, accept(.use) else { return }
        var name = try symbolicName("the name of a database")
        while accept(.dot) { name += "." + (try symbolicName("the name of a database")) }
        usedDatabases.insert(name)
    }

    /// Throws for a command that manages databases, with the code of Neo4j's Community Edition.
    func refuseDatabaseCommand() throws(GraphError) {
        guard isNext(.create) || isNext(.drop) || isNext(.start) || isWord("STOP") else { return }
        var count = isNext(.or, 1) && isWord("REPLACE", 2) ? 3 : 1
        if isWord("COMPOSITE", count) { count += 1 }
        guard isNext(.database, count) || isWord("ALIAS", count), isName(count + 1) || isNext(.dollar, count + 1) else {
            return
        }
        throw .syntax(
            "Unsupported administration command: a server has one database; start another server for a second one",
            at: current.start, in: sourceWithoutStrings, code: .unsupportedAdministration)
    }

    /// Parses `ALTER DATABASE name SET OPTION txLogEnrichment mode`, or `… REMOVE OPTION txLogEnrichment`, as a call of
    /// the procedure behind it; nil when another statement begins here.
    mutating func alterDatabase() throws(GraphError) -> QueryBody? {
        guard dialect == .cypher9, isWord("ALTER"), isNext(.database, 1) else { return nil }
        let offset = current.start
        func literal(_ text: String) -> Expression { Expression(.literal(.string(text)), at: offset) }
        position += 2
        let isName = current.kind == .word || current.kind == .quotedName
        let database = try isName ? literal(symbolicName("the name of a database")) : expression()
        _ = try acceptIfExists()
        let isRemoval = accept(.remove)
        if !isRemoval { try expect(.set) }
        guard acceptWord("OPTION"), acceptWord("TXLOGENRICHMENT") else { throw expected("OPTION txLogEnrichment") }
        let mode = isRemoval ? literal("OFF") : try expression()
        // The statement always waits for its commit.
        _ = acceptWord("WAIT") || acceptWord("NOWAIT")
        let call = ProcedureCall(
            name: "martlet.setCaptureMode", arguments: [database, mode], yields: nil, offset: offset)
        return QueryBody(
            branches: [[Clause(kind: .call(call), offset: offset)]], unionIsDistinct: true, offset: offset,
            text: text(from: offset))
    }
}
