internal import GraphModel

// Statements for users and roles, in Neo4j's syntax.
extension Parser {
    /// Parses a statement that changes users or gives them roles; nil when another statement begins here.
    mutating func accountCommand() throws(GraphError) -> AccountCommand? {
        guard dialect == .cypher9, current.kind == .word else { return nil }
        var texts: [Expression] = []
        let action: AccountCommand.Action
        switch text(current).lowercased() {
        case "create":
            let replaces = isNext(.or, 1) && isWord("REPLACE", 2)
            let start = replaces ? 3 : 1
            guard isWord("USER", start), isText(start + 1) else { return nil }
            position += start + 1
            let name = try name(&texts)
            let ifNotExists = accept(.if)
            if ifNotExists {
                try expect(.not)
                try expect(.exists)
            }
            let settings = try settings(&texts)
            guard settings.password != nil else { throw expected("SET PASSWORD") }
            action = .create(name, settings, ifNotExists: ifNotExists, replaces: replaces)
        case "alter":
            position += 1
            if acceptWord("CURRENT") {
                action = try ownPassword(&texts)
            } else {
                try expect("USER")
                let (name, ifExists) = (try name(&texts), try acceptIfExists())
                action = .alter(name, try settings(&texts), ifExists: ifExists)
            }
        case "rename":
            position += 1
            try expect("USER")
            let (old, ifExists) = (try name(&texts), try acceptIfExists())
            try expect("TO")
            action = .alter(old, AccountCommand.Settings(name: try name(&texts)), ifExists: ifExists)
        case "drop":
            guard isWord("USER", 1) else { return nil }
            position += 2
            action = .drop(try name(&texts), ifExists: try acceptIfExists())
        case "grant":
            let (roles, users) = try rolesAndUsers("TO", &texts)
            action = .grant(roles: roles, users: users)
        case "revoke":
            let (roles, users) = try rolesAndUsers("FROM", &texts)
            action = .revoke(roles: roles, users: users)
        default: return nil
        }
        return AccountCommand(action: action, texts: texts)
    }

    // MARK: SHOW

    /// Parses what follows SHOW when it is about users, roles or privileges. Returns the name of the procedure behind it;
    /// nil for other words.
    mutating func accountTable(_ arguments: inout [Expression]) throws(GraphError) -> String? {
        if isWord("CURRENT"), isWord("USER", 1) {
            position += 2
            return "dbms.security.showCurrentUser"
        }
        if isWord("SUPPORTED"), isWord("PRIVILEGES", 1) || isWord("PRIVILEGE", 1) {
            position += 2
            return "dbms.security.showSupportedPrivileges"
        }
        let adjective = isNext(.all) || isWord("POPULATED") ? 1 : 0
        if isWord("USERS") || isWord("USER"), !isNameOfAccount(1) {
            position += 1
            guard accept(.with) else { return "dbms.security.showUsers" }
            try expect("AUTH")
            return "dbms.security.showUsersWithAuth"
        }
        if isWord("ROLES", adjective) || isWord("ROLE", adjective), !isNameOfAccount(adjective + 1) {
            arguments = [Expression(.literal(.boolean(isWord("POPULATED"))), at: current.start)]
            position += adjective + 1
            guard accept(.with) else { return "dbms.security.showRoles" }
            guard acceptWord("USERS") || acceptWord("USER") else { throw expected("USERS") }
            return "dbms.security.showMembers"
        }
        let isOfUser = isWord("USER") || isWord("USERS")
        guard isOfUser || isWord("ROLE") || isWord("ROLES") || isWord("PRIVILEGES", adjective) else { return nil }
        let offset = current.start
        var texts: [Expression] = []
        position += isWord("PRIVILEGES", adjective) ? adjective : 1
        if !isWord("PRIVILEGES") { _ = try names(&texts) }
        guard acceptWord("PRIVILEGES") || acceptWord("PRIVILEGE") else { throw expected("PRIVILEGES") }
        arguments = [Expression(.list(texts), at: offset)]
        let asCommands = accept(.as)
        if asCommands {
            arguments.append(literal(.boolean(acceptWord("REVOKE"))))
            try expectWord("COMMANDS", or: "COMMAND")
        }
        return "dbms.security.show\(isOfUser ? "User" : "Role")\(asCommands ? "Commands" : "Privileges")"
    }

    /// Whether a name comes there, and not the next part of the statement.
    private func isNameOfAccount(_ count: Int) -> Bool {
        isText(count) && ![.with, .yield, .where, .return].contains(ahead(count).keyword)
    }

    // MARK: Words

    private mutating func expect(_ word: String) throws(GraphError) {
        guard acceptWord(word) else { throw expected(word) }
    }

    mutating func acceptIfExists() throws(GraphError) -> Bool {
        guard accept(.if) else { return false }
        try expect(.exists)
        return true
    }

    // MARK: Names and passwords

    /// Whether a name or a parameter comes there, so that `CREATE user = (a)-->(b)` stays a pattern.
    func isText(_ count: Int) -> Bool {
        [.word, .quotedName, .dollar].contains(ahead(count).kind)
    }

    private static func add(_ text: Expression, to texts: inout [Expression]) -> AccountCommand.Text {
        texts.append(text)
        return texts.count - 1
    }

    private mutating func name(_ texts: inout [Expression]) throws(GraphError) -> AccountCommand.Text {
        if isNext(.dollar) { return Self.add(try primary(), to: &texts) }
        let offset = current.start
        return Self.add(Expression(.literal(.string(try symbolicName("a name"))), at: offset), to: &texts)
    }

    private mutating func password(_ texts: inout [Expression]) throws(GraphError) -> AccountCommand.Text {
        guard isNext(.string) || isNext(.dollar) else { throw expected("a string or a parameter") }
        return Self.add(try primary(), to: &texts)
    }

    // MARK: Parts

    /// `USER SET PASSWORD FROM 'old' TO 'new'`
    private mutating func ownPassword(_ texts: inout [Expression]) throws(GraphError) -> AccountCommand.Action {
        try expect("USER")
        try expect(.set)
        try expect("PASSWORD")
        try expect(.from)
        let old = try password(&texts)
        try expect("TO")
        return .changeOwnPassword(from: old, to: try password(&texts))
    }

    /// `SET PASSWORD 'secret' CHANGE NOT REQUIRED SET STATUS ACTIVE`
    private mutating func settings(_ texts: inout [Expression]) throws(GraphError) -> AccountCommand.Settings {
        var settings = AccountCommand.Settings()
        if accept(.remove) {
            try expect("HOME")
            try expect(.database)
            settings.removesHome = true
            guard isNext(.set) else { return settings }
        }
        var isInAuth = false
        repeat {
            try expect(.set)
            if !isInAuth, acceptWord("AUTH") {
                _ = acceptWord("PROVIDER")
                guard isNext(.string), try Literals.string(current, source) == "native" else {
                    throw expected("'native', the only provider")
                }
                position += 1
                try expect(.openBrace)
                isInAuth = true
                continue
            }
            if isWord("PLAINTEXT") || isWord("ENCRYPTED") {
                settings.isEncrypted = isWord("ENCRYPTED")
                position += 1
                guard isWord("PASSWORD") else { throw expected("PASSWORD") }
            }
            if acceptWord("PASSWORD") {
                if !isWord("CHANGE") { settings.password = try password(&texts) }
                if isWord("CHANGE") { settings.mustChangePassword = try changeIsRequired() }
            } else if acceptWord("STATUS") {
                settings.isSuspended = isWord("SUSPENDED")
                guard acceptWord("SUSPENDED") || acceptWord("ACTIVE") else { throw expected("ACTIVE or SUSPENDED") }
            } else if acceptWord("HOME") {
                try expect(.database)
                settings.home = Self.add(try databaseName(), to: &texts)
            } else {
                throw expected("PASSWORD, STATUS or HOME DATABASE")
            }
            if isInAuth, accept(.closeBrace) { isInAuth = false }
        } while isNext(.set) || isInAuth
        return settings
    }

    private mutating func changeIsRequired() throws(GraphError) -> Bool {
        try expect("CHANGE")
        let isRequired = !accept(.not)
        try expect("REQUIRED")
        return isRequired
    }

    /// `GRANT ROLE reader, editor TO alice`
    private mutating func rolesAndUsers(
        _ preposition: String, _ texts: inout [Expression]
    ) throws(GraphError) -> (roles: [AccountCommand.Text], users: [AccountCommand.Text]) {
        position += 2
        let roles = try names(&texts)
        try expect(preposition)
        return (roles, try names(&texts))
    }

    private mutating func names(_ texts: inout [Expression]) throws(GraphError) -> [AccountCommand.Text] {
        var names = [try name(&texts)]
        while accept(.comma) { names.append(try name(&texts)) }
        return names
    }
}

extension Parser {
    /// The query with `******` in the place of every string: who looks at what runs must not see passwords.
    var sourceWithoutStrings: [UInt8] {
        var result: [UInt8] = []
        var end = 0
        for token in tokens where token.kind == .string {
            result += source[end..<token.start]
            result += Array("'******'".utf8)
            end = token.end
        }
        return result + source[end...]
    }
}
