internal import GraphModel
internal import Security

// The commands for roles and privileges, in Neo4j's syntax.
extension Parser {
    /// Parses a command as the call of the procedure behind it; nil when another statement begins here.
    mutating func roleCommand() throws(GraphError) -> QueryBody? {
        guard dialect == .cypher9, current.kind == .word else { return nil }
        let offset = current.start
        var parsed = try lifeOfRole()
        if parsed == nil { parsed = try changeOfPrivileges() }
        guard let (command, arguments) = parsed else { return nil }
        return call(of: command.rawValue, arguments, from: offset)
    }

    private typealias Call = (command: RoleCommand, arguments: [Expression])

    /// CREATE, DROP or RENAME ROLE.
    private mutating func lifeOfRole() throws(GraphError) -> Call? {
        let replaces = isWord("CREATE") && isWord("OR", 1) && isWord("REPLACE", 2)
        let verbLength = replaces ? 3 : 1
        guard let command = RoleCommand(rawValue: text(current).uppercased() + " ROLE") else { return nil }
        if isWord("IMMUTABLE", verbLength), isWord("ROLE", verbLength + 1) { throw unsupported("IMMUTABLE") }
        // `CREATE role = (a)-->(b)` is a pattern.
        guard isWord("ROLE", verbLength), isText(verbLength + 1) else { return nil }
        position += verbLength + 1
        let name = try nameOrParameter()
        if command == .create { return (command, [name] + (try roleCreation(replaces: replaces))) }
        let ifExists = literal(.boolean(try acceptIfExists()))
        if command == .drop { return (command, [name, ifExists]) }
        try expectWord("TO")
        return (command, [name, ifExists, try nameOrParameter()])
    }

    /// `[IF NOT EXISTS] [AS COPY OF name]`
    private mutating func roleCreation(replaces: Bool) throws(GraphError) -> [Expression] {
        let ifNotExists = isWord("IF")
        if ifNotExists {
            if replaces { throw fail("OR REPLACE and IF NOT EXISTS contradict each other: leave one out") }
            for word in ["IF", "NOT", "EXISTS"] { try expectWord(word) }
        }
        var original = literal(.null)
        if isWord("AS") {
            for word in ["AS", "COPY", "OF"] { try expectWord(word) }
            original = try nameOrParameter()
        }
        return [literal(.boolean(ifNotExists)), literal(.boolean(replaces)), original]
    }

    // MARK: GRANT, DENY and REVOKE

    /// `verb action [what] ON where [which] TO roles`
    private mutating func changeOfPrivileges() throws(GraphError) -> Call? {
        guard var command = RoleCommand(rawValue: text(current).uppercased()) else { return nil }
        let isRoleManagement = isWord("MANAGEMENT", 2) && isWord("ON", 3)
        if command != .deny, isWord("ROLE", 1) || isWord("ROLES", 1), !isRoleManagement { return nil }
        position += 1
        let preposition = command == .revoke ? "FROM" : "TO"
        if command == .revoke, acceptWord("GRANT") { command = .revokeGrant }
        if command == .revoke, acceptWord("DENY") { command = .revokeDenial }

        let actionOffset = current.start
        let meant = try actionWords()
        var privilege = ParsedPrivilege(actionOffset)
        try objects(of: meant[0], &privilege)
        try expectWord("ON")
        let level = try scope(&privilege)
        guard let action = meant.first(where: { $0.level == level }) else {
            throw fail("\(meant[0].words) is a privilege ON \(meant[0].level.noun)", at: actionOffset)
        }
        if action == .merge, command == .deny || command == .revokeDenial {
            throw fail("MERGE cannot be denied: deny CREATE and SET PROPERTY", at: actionOffset)
        }
        privilege[.action] = literal(.integer(Int64(action.rawValue)))
        if action.takesElements { try elements(of: action, &privilege) }
        try expectWord(preposition)
        privilege[.roles] = try namesOrParameters()
        return (command, privilege.arguments)
    }

    /// The longest run of words that means an action. There are several only for `ALL`.
    private mutating func actionWords() throws(GraphError) -> [Action] {
        let wordCountMaximum = 4
        var words: [String] = []
        while words.count < wordCountMaximum, isNext(.word, words.count), !isWord("ON", words.count) {
            words.append(text(ahead(words.count)).uppercased())
        }
        for count in stride(from: words.count, to: 0, by: -1) {
            let meant = Action.meant(by: Array(words[..<count]))
            if meant.isEmpty { continue }
            position += count
            return meant
        }
        let unsupportedWords = ["IMMUTABLE", "BOOSTED", "ALIAS", "COMPOSITE", "AUTH"]
        throw words.first(where: unsupportedWords.contains).map(unsupported)
            ?? expected("ROLE, or a privilege such as MATCH")
    }

    /// The property keys, labels, users or patterns that follow an action.
    private mutating func objects(of action: Action, _ privilege: inout ParsedPrivilege) throws(GraphError) {
        if action.takesKeys {
            try expect(.openBrace)
            privilege[.keys] = try namesOrAll()
            try expect(.closeBrace)
        } else if action.takesLabels {
            privilege[.names] = try namesOrAll()
        } else if action.takesUsers, accept(.openParenthesis) {
            privilege[.names] = try namesOrAll()
            try expect(.closeParenthesis)
        } else if action.takesPatterns {
            let offset = current.start
            privilege[.names] = Expression(
                .list(try list { parser throws(GraphError) in try parser.glob() }), at: offset)
        }
    }

    private mutating func scope(_ privilege: inout ParsedPrivilege) throws(GraphError) -> Action.Level {
        if acceptWord("DBMS") { return .system }
        if isWord("CIDR") { throw unsupported("ON CIDR") }
        if acceptWord("ALL") {
            try expectWord("DATA")
            return .data
        }
        let isForHome = acceptWord("HOME")
        let isGraph = acceptWord("GRAPH") || acceptWord("GRAPHS")
        guard isGraph || acceptWord("DATABASE") || acceptWord("DATABASES") else {
            throw expected("GRAPH, DATABASE, HOME GRAPH, HOME DATABASE, DBMS or ALL DATA")
        }
        privilege[.isForHome] = literal(.boolean(isForHome))
        if !isForHome, !accept(.star) {
            let offset = current.start
            let names = try list { parser throws(GraphError) in try parser.databaseName() }
            privilege[.databases] = Expression(.list(names), at: offset)
        }
        return isGraph ? .graph : .database
    }

    /// `NODES labels`, `RELATIONSHIPS types`, `ELEMENTS names`, `FOR pattern`, or nothing.
    private mutating func elements(of action: Action, _ privilege: inout ParsedPrivilege) throws(GraphError) {
        var elements = Grant.Element.allCases
        if isWord("FOR") {
            guard action.takesRule else { throw fail("only TRAVERSE, READ and MATCH take a property rule") }
            position += 1
            let pattern = try rulePattern()
            elements = [pattern.element]
            privilege[.names] = literal(.list(pattern.names.map { .string($0) }))
            privilege[.rule] = pattern.rule
        } else if !isWord("TO"), !isWord("FROM") {
            if acceptWord("NODE") || acceptWord("NODES") {
                elements = [.node]
            } else if acceptWord("RELATIONSHIP") || acceptWord("RELATIONSHIPS") {
                elements = [.relationship]
            } else if !acceptWord("ELEMENT"), !acceptWord("ELEMENTS") {
                throw expected("NODES, RELATIONSHIPS, ELEMENTS, FOR, or the roles")
            }
            privilege[.names] = try namesOrAll()
        }
        privilege[.elements] = literal(.list(elements.map { .integer(Int64($0.rawValue)) }))
    }

    // MARK: Names

    private mutating func nameOrParameter() throws(GraphError) -> Expression {
        isNext(.dollar) ? try primary() : literal(.string(try symbolicName("a name")))
    }

    private mutating func namesOrParameters() throws(GraphError) -> Expression {
        let offset = current.start
        return Expression(.list(try list { parser throws(GraphError) in try parser.nameOrParameter() }), at: offset)
    }

    private mutating func namesOrAll() throws(GraphError) -> Expression {
        accept(.star) ? literal(.list([Value]())) : try namesOrParameters()
    }

    /// Names, dots, `*` and `?` without a space between them.
    private mutating func glob() throws(GraphError) -> Expression {
        var pattern = ""
        repeat {
            guard [.word, .quotedName, .dot, .star, .question, .integer].contains(current.kind) else {
                throw expected("a name, in which * and ? stand for any characters and any one")
            }
            pattern += Literals.name(current, source)
            position += 1
        } while current.start == tokens[position - 1].end && !isNext(.comma) && !isNext(Token.Kind.end)
        return literal(.string(pattern))
    }

    private func unsupported(_ words: String) -> GraphError {
        .syntax(
            "Unsupported administration command: there are no roles or privileges with \(words). docs/operating/privileges.md lists those that there are",
            at: current.start, in: sourceWithoutStrings, code: .unsupportedAdministration)
    }
}

/// The arguments of a command while it is parsed.
private struct ParsedPrivilege {
    private(set) var arguments: [Expression]

    init(_ offset: Int) {
        arguments = PrivilegeArgument.allCases.map { argument in
            let usual: Value = argument == .rule ? .null : argument == .isForHome ? .boolean(false) : .list([Value]())
            return Expression(.literal(usual), at: offset)
        }
    }

    subscript(argument: PrivilegeArgument) -> Expression {
        get { arguments[argument.rawValue] }
        set { arguments[argument.rawValue] = newValue }
    }
}

extension Action.Level {
    fileprivate var noun: String {
        switch self {
        case .graph: "GRAPH"
        case .database: "DATABASE"
        case .system: "DBMS"
        case .data: "ALL DATA"
        }
    }
}
