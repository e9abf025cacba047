internal import GraphModel

// The commands for local aliases of databases, in Neo4j's syntax.
extension Parser {
    /// Parses CREATE, ALTER or DROP ALIAS from the word ALIAS on. Returns the arguments of its procedure.
    mutating func aliasArguments(of command: DatabaseCommand, replaces: Bool) throws(GraphError) -> [Expression] {
        position += 1
        let name = try databaseName()
        switch command {
        case .createAlias:
            let ifNotExists = try acceptIfNotExists(besideOrReplace: replaces)
            try forDatabase()
            let target = try databaseName()
            try refuseRemoteAlias()
            return [name, target, literal(.boolean(ifNotExists)), literal(.boolean(replaces))]
        case .alterAlias:
            let ifExists = try acceptIfExists()
            try expect(.set)
            try expect(.database)
            try refuseRemoteAlias()
            guard acceptWord("TARGET") else { throw expected("TARGET") }
            let target = try databaseName()
            try refuseRemoteAlias()
            return [name, target, literal(.boolean(ifExists))]
        default:
            let ifExists = try acceptIfExists()
            try forDatabase()
            return [name, literal(.boolean(ifExists))]
        }
    }

    /// Parses `SHOW ALIASES [name] FOR DATABASES`, also in the singular. Returns its words; nil for another command.
    mutating func showAliases(_ arguments: inout [Expression]) throws(GraphError) -> [String]? {
        guard isNext(.show), isWord("ALIAS", 1) || isWord("ALIASES", 1) else { return nil }
        position += 2
        let isAtEnd = isWord("FOR") && (isNext(.database, 1) || isWord("DATABASES", 1))
        if !isAtEnd { arguments = [try databaseName()] }
        try forDatabase()
        return ["SHOW", "ALIASES"]
    }

    private mutating func forDatabase() throws(GraphError) {
        guard acceptWord("FOR"), accept(.database) || acceptWord("DATABASES") else { throw expected("FOR DATABASE") }
    }

    private func refuseRemoteAlias() throws(GraphError) {
        guard ["AT", "USER", "PASSWORD", "DRIVER", "PROPERTIES"].contains(where: { isWord($0) }) else { return }
        throw .syntax(
            "Unsupported administration command: an alias names a database of this server, and has no properties",
            at: current.start, in: sourceWithoutStrings, code: .unsupportedAdministration)
    }
}
