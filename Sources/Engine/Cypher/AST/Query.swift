package import GraphModel

/// A parsed statement: the root of the syntax tree.
public struct Query: Sendable {
    public enum Mode: Sendable { case run, explain, profile }

    public enum Statement: Sendable {
        case query(QueryBody)
        case schema(SchemaCommand)
        case accounts(AccountCommand)
    }

    public let dialect: Dialect
    public let mode: Mode
    public let statement: Statement
    /// The bytes of the query, to find line and column of an error. Without the strings when it changes users.
    public let source: [UInt8]
    /// Whether it is Cypher 25, by its prefix or by default.
    package var isCypher25 = false
    package var directives: [Directive] = []
    /// The names in its USE clauses.
    package var usedDatabases: [String] = []
    /// The functions of libraries that it calls, and that the parser has turned into others.
    package var rewrittenFunctions: [String] = []
    /// Set for the commands that manage databases. Their statement is the call of a procedure.
    package var databaseCommand: DatabaseCommand?

    /// Whether it begins with SHOW TRANSACTIONS or TERMINATE TRANSACTIONS.
    package var managesTransactions: Bool {
        guard case .query(let body) = statement, case .call(let call)? = body.branches.first?.first?.kind else {
            return false
        }
        return call.command.contains { ["transaction", "transactions"].contains($0.lowercased()) }
    }
}

/// The clauses of a query or subquery. There are several lists of them when UNION joins several queries.
public struct QueryBody: Sendable {
    public let branches: [[Clause]]
    /// Whether equal rows appear once. This is so for UNION without ALL.
    public let unionIsDistinct: Bool
    /// Byte offset in the source.
    public let offset: Int
    /// The text as written. Two subqueries count as the same when their texts are equal.
    public let text: String
    /// The depth of the deepest expression in it, with those in its own subqueries.
    let depth: Int

    public init(branches: [[Clause]], unionIsDistinct: Bool, offset: Int, text: String = "") {
        self.init(branches: branches, unionIsDistinct: unionIsDistinct, offset: offset, text: text, depth: 0)
    }

    init(branches: [[Clause]], unionIsDistinct: Bool, offset: Int, text: String, depth: Int) {
        self.depth = depth
        self.branches = branches
        self.unionIsDistinct = unionIsDistinct
        self.offset = offset
        self.text = text
    }
}

/// A statement that creates or drops an index or a constraint.
public struct SchemaCommand: Sendable {
    public enum Target: Sendable, Equatable {
        case label(String)
        case relationshipType(String)

        public var name: String {
            switch self {
            case .label(let name), .relationshipType(let name): name
            }
        }
    }

    public enum Rule: Sendable, Equatable {
        case index
        case unique
        /// The properties are unique together, and every node has all of them.
        case key
        case exists
    }

    public enum Action: Sendable {
        /// A LOOKUP index has no keys.
        case create(name: String?, Rule, on: Target, keys: [String], ifNotExists: Bool)
        case drop(name: String, ifExists: Bool, isConstraint: Bool)
        /// The older form of DROP. It describes the rule instead of naming it.
        case dropRule(Rule, on: Target, keys: [String])
    }

    public let action: Action
    public let offset: Int
    /// Whether it is written with ON in place of FOR. Programs that do so know one code for all rules that exist.
    package var hasLegacySyntax = false
    /// The parameter that gives the name, if one does.
    package var nameParameter: String?
    package var variant = SchemaVariant.plain
    /// Further labels or types, and the OPTIONS, of a search index.
    package var otherTargets: [String] = []
    package var options: Expression?
}
