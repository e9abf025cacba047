internal import GraphModel

// USE, and the commands that manage databases, in Neo4j's syntax.
extension Parser {
    /// Parses `USE name`, if it comes next. Which names exist is known only when the statement runs.
    mutating func useClause() throws(GraphError) {
        guard dialect == .cypher9, accept(.use) else { return }
        if isWord("GRAPH"), ahead(1).namesDatabase(in: source) { position += 1 }
        usedDatabases.insert(try dottedName())
    }

    /// Parses a command as the call of the procedure behind it; nil when another statement begins here.
    mutating func databaseCommand() throws(GraphError) -> (command: DatabaseCommand, body: QueryBody)? {
        guard dialect == .cypher9, current.kind == .word else { return nil }
        let offset = current.start
        if let (command, arguments) = try allocationCommand() {
            return (command, call(of: command.rawValue, arguments, from: offset))
        }
        let replaces = isNext(.create) && isNext(.or, 1) && isWord("REPLACE", 2)
        let verbLength = replaces ? 3 : 1
        let word = text(current).uppercased()
        if isWord("ALIAS", verbLength), isDatabaseName(verbLength + 1),
            let verb = DatabaseCommand(rawValue: word + " ALIAS")
        {
            position += verbLength
            return (verb, call(of: verb.rawValue, try aliasArguments(of: verb, replaces: replaces), from: offset))
        }
        guard let verb = DatabaseCommand(rawValue: word + " DATABASE") else { return nil }
        try refuseComposite(at: verbLength)
        // ALTER DATABASE also takes a string, or any other expression.
        guard isNext(.database, verbLength), verb == .alter || isDatabaseName(verbLength + 1) else { return nil }
        position += verbLength + 1
        let name = isDatabaseName(0) ? try databaseName() : try expression()
        let (command, others) = try clauses(of: verb, replaces: replaces)
        return (command, call(of: command.procedureName(waits: try waitClause()), [name] + others, from: offset))
    }

    func call(of procedure: String, _ arguments: [Expression], from offset: Int) -> QueryBody {
        let call = ProcedureCall(name: procedure, arguments: arguments, yields: nil, offset: offset)
        return QueryBody(
            branches: [[Clause(kind: .call(call), offset: offset)]], unionIsDistinct: true, offset: offset,
            text: text(from: offset))
    }

    /// `[DRYRUN] REALLOCATE DATABASES` or `[DRYRUN] DEALLOCATE DATABASES FROM SERVER name, …`
    private mutating func allocationCommand() throws(GraphError) -> Call? {
        let verbPlace = isWord("DRYRUN") ? 1 : 0
        let reallocates = isWord("REALLOCATE", verbPlace)
        guard reallocates || isWord("DEALLOCATE", verbPlace) else { return nil }
        position += verbPlace + 1
        guard acceptWord("DATABASES") || accept(.database) else { throw expected("DATABASES") }
        let isDryRun = literal(.boolean(verbPlace > 0))
        if reallocates { return (.reallocate, [isDryRun]) }
        guard acceptWord("FROM"), acceptWord("SERVER") || acceptWord("SERVERS") else { throw expected("FROM SERVER") }
        let start = current.start
        var servers: [Expression] = []
        repeat { servers.append(try primary()) } while accept(.comma)
        return (.deallocate, [isDryRun, Expression(.list(servers), at: start)])
    }

    private func refuseComposite(at count: Int) throws(GraphError) {
        guard isWord("COMPOSITE", count), isNext(.database, count + 1) else { return }
        throw .syntax(
            "Unsupported administration command: there are no composite databases; name a database itself",
            at: current.start, in: sourceWithoutStrings, code: .unsupportedAdministration)
    }

    // MARK: What follows the name

    private typealias Call = (command: DatabaseCommand, arguments: [Expression])

    private mutating func clauses(of verb: DatabaseCommand, replaces: Bool) throws(GraphError) -> Call {
        switch verb {
        case .create: return (verb, try creation(replaces: replaces))
        case .drop: return (verb, try removal())
        case .undrop: return (verb, [accept(.as) ? try databaseName() : literal(.null)])
        case .start, .stop, .reallocate, .deallocate, .createAlias, .alterAlias, .dropAlias: return (verb, [])
        case .alter, .setOption: return try alteration()
        }
    }

    /// `[IF NOT EXISTS] [[SET] TOPOLOGY …] [OPTIONS {…}]`
    private mutating func creation(replaces: Bool) throws(GraphError) -> [Expression] {
        let ifNotExists = try acceptIfNotExists(besideOrReplace: replaces)
        if isNext(.set), isWord("TOPOLOGY", 1) { position += 1 }
        let copies = acceptWord("TOPOLOGY") ? try topology() : [literal(.null), literal(.null)]
        let options = acceptWord("OPTIONS") ? try primary() : literal(.null)
        return [literal(.boolean(ifNotExists)), literal(.boolean(replaces)), options] + copies
    }

    mutating func acceptIfNotExists(besideOrReplace replaces: Bool) throws(GraphError) -> Bool {
        guard isNext(.if) else { return false }
        if replaces { throw fail("OR REPLACE and IF NOT EXISTS contradict each other: leave one out") }
        position += 1
        try expect(.not)
        try expect(.exists)
        return true
    }

    /// `[IF EXISTS] [RESTRICT | CASCADE ALIASES] [DESTROY [DATA]]`
    private mutating func removal() throws(GraphError) -> [Expression] {
        let ifExists = try acceptIfExists()
        let cascades = isWord("CASCADE") && (isWord("ALIAS", 1) || isWord("ALIASES", 1))
        if cascades { position += 2 }
        _ = acceptWord("RESTRICT")
        if isWord("DUMP") {
            throw fail("DUMP DATA is not offered: run martlet backup --database first. UNDROP DATABASE undoes a DROP")
        }
        let destroys = acceptWord("DESTROY")
        if destroys { _ = acceptWord("DATA") }
        return [ifExists, destroys, cascades].map { literal(.boolean($0)) }
    }

    /// `[IF EXISTS]`, and then either the option `txLogEnrichment`, or access and topology.
    private mutating func alteration() throws(GraphError) -> Call {
        let ifExists = literal(.boolean(try acceptIfExists()))
        if isNext(.remove) || isWord("OPTION", 1) { return (.setOption, [try captureMode(), ifExists]) }
        var isReadOnly = Value.null
        var copies = [literal(.null), literal(.null)]
        repeat {
            try expect(.set)
            if acceptWord("TOPOLOGY") {
                copies = try topology()
            } else if isWord("ACCESS"), isWord("READ", 1), isWord("ONLY", 2) || isWord("WRITE", 2) {
                isReadOnly = .boolean(isWord("ONLY", 2))
                position += 3
            } else {
                throw expected("ACCESS READ ONLY, ACCESS READ WRITE or TOPOLOGY, or OPTION txLogEnrichment by itself")
            }
        } while isNext(.set)
        return (.alter, [ifExists, literal(isReadOnly)] + copies)
    }

    /// `SET OPTION txLogEnrichment mode` or `REMOVE OPTION txLogEnrichment`
    private mutating func captureMode() throws(GraphError) -> Expression {
        let isRemoval = accept(.remove)
        if !isRemoval { try expect(.set) }
        guard acceptWord("OPTION"), acceptWord("TXLOGENRICHMENT") else { throw expected("OPTION txLogEnrichment") }
        return isRemoval ? literal(.string("OFF")) : try expression()
    }

    /// `n PRIMARIES m SECONDARIES`, in any order. Returns both numbers, with null for one that is left out.
    private mutating func topology() throws(GraphError) -> [Expression] {
        var primaries: Expression?
        var secondaries: Expression?
        repeat {
            guard isNext(.integer) || isNext(.dollar) else { throw expected("a number of copies") }
            let count = try primary()
            if primaries == nil, acceptWord("PRIMARY") || acceptWord("PRIMARIES") {
                primaries = count
            } else if secondaries == nil, acceptWord("SECONDARY") || acceptWord("SECONDARIES") {
                secondaries = count
            } else {
                throw expected("PRIMARIES or SECONDARIES, each once")
            }
        } while isNext(.integer) || isNext(.dollar)
        return [primaries ?? literal(.null), secondaries ?? literal(.null)]
    }

    /// `WAIT [n [SECONDS]]` or `NOWAIT`. Returns whether it says WAIT. A command waits for its effect in any case.
    private mutating func waitClause() throws(GraphError) -> Bool {
        if acceptWord("NOWAIT") { return false }
        guard acceptWord("WAIT") else { return false }
        if accept(.integer) { _ = acceptWord("SEC") || acceptWord("SECOND") || acceptWord("SECONDS") }
        return true
    }

    // MARK: Names

    private func isDatabaseName(_ count: Int) -> Bool { isName(count) || isNext(.dollar, count) }

    /// A name or a parameter.
    mutating func databaseName() throws(GraphError) -> Expression {
        if isNext(.dollar) { return try primary() }
        let offset = current.start
        let name = try dottedName()
        if isNext(.minus) { throw fail("put a name with dashes between back-quotes") }
        return Expression(.literal(.string(name)), at: offset)
    }

    mutating func dottedName() throws(GraphError) -> String {
        var name = try symbolicName("the name of a database")
        while accept(.dot) { name += "." + (try symbolicName("the name of a database")) }
        return name
    }

    func literal(_ value: Value) -> Expression { Expression(.literal(value), at: current.start) }
}
