import GraphModel
import QueryEngine
import QueryTestSupport
import Security
import Storage
import Testing

@Suite struct RoleCommandTests {
    private static let shown = "SHOW ROLE r PRIVILEGES AS COMMANDS"

    private static func graph() throws -> Graph { try Graph("CREATE ROLE r") }

    /// A command for an action, with a part wherever it takes one.
    private static func command(for action: Action, verb: String) -> String {
        let object = action.takesKeys ? " {k}" : action.takesLabels ? " L" : action.takesUsers ? " (ada)" : ""
        let scope = [
            .graph: "GRAPH `neo4j`", .database: "HOME DATABASE", .system: "DBMS", Action.Level.data: "ALL DATA",
        ]
        let elements = action.takesElements ? " NODE A" : ""
        let pattern = action.takesPatterns ? " a.b?.*" : ""
        return "\(verb) \(action.words)\(object)\(pattern) ON \(scope[action.level] ?? "")\(elements) TO `r`"
    }

    @Test func everyPrivilegeIsShownAsItWasGivenAndCanBeRevokedSo() throws {
        let graph = try Self.graph()
        var commands = Action.allCases.map { Self.command(for: $0, verb: "GRANT") }
        commands += Action.allCases.filter { $0 != .merge }.map { Self.command(for: $0, verb: "DENY") }
        for command in commands + commands { try graph.run(command) }
        #expect(try graph.lines(Self.shown) == commands)
        for command in try graph.lines("SHOW ROLE r PRIVILEGES AS REVOKE COMMANDS") { try graph.run(command) }
        #expect(try graph.lines(Self.shown).isEmpty)
    }

    @Test(arguments: [
        ("grant indexes on databases *", ["INDEX MANAGEMENT ON DATABASE *"]),
        ("GRANT ALL ON HOME GRAPH", ["ALL GRAPH PRIVILEGES ON HOME GRAPH"]),
        ("GRANT ALL PRIVILEGES ON DATABASE `graph.db`", ["ALL DATABASE PRIVILEGES ON DATABASE `neo4j`"]),
        ("GRANT CREATE NEW LABELS ON DATABASE $database", ["CREATE NEW NODE LABEL ON DATABASE `neo4j`"]),
        ("GRANT SHOW TRANSACTIONS ON DATABASE *", ["SHOW TRANSACTION (*) ON DATABASE *"]),
        (
            "GRANT EXECUTE USER DEFINED FUNCTIONS *, `a b`.c ON DBMS",
            ["EXECUTE FUNCTION * ON DBMS", "EXECUTE FUNCTION `a b.c` ON DBMS"]
        ),
        ("GRANT TRAVERSE ON GRAPH *", ["TRAVERSE ON GRAPH * NODE *", "TRAVERSE ON GRAPH * RELATIONSHIP *"]),
        (
            "GRANT READ {`a``b`, `*`} ON GRAPH * NODES TO",
            ["READ {`a``b`} ON GRAPH * NODE TO", "READ {`*`} ON GRAPH * NODE TO"]
        ),
        (
            "GRANT MATCH {*} ON GRAPH * FOR (:A|B {t: 'it\\'s \\\\'})",
            ["A", "B"].map { "MATCH {*} ON GRAPH * FOR (n:\($0)) WHERE n.t = 'it\\'s \\\\'" }
        ),
        ("GRANT TRAVERSE ON GRAPH * FOR (x WHERE -3 < x.level)", ["TRAVERSE ON GRAPH * FOR (n) WHERE n.level > -3"]),
        (
            "GRANT TRAVERSE ON GRAPH * FOR (x) WHERE NOT x.t IN $list",
            ["TRAVERSE ON GRAPH * FOR (n) WHERE NOT n.t IN [1.5, true]"]
        ),
        (
            "GRANT READ {a} ON GRAPH * FOR ()<-[o:OWNS]-() WHERE o.t IS NOT NULL",
            ["READ {a} ON GRAPH * FOR ()-[r:OWNS]-() WHERE r.t IS NOT NULL"]
        ),
    ])
    func otherSpellings(command: String, wanted: [String]) throws {
        let graph = try Self.graph()
        try graph.run(command + " TO r", ["database": .string("NEO4J"), "list": .list([.float(1.5), .boolean(true)])])
        #expect(try graph.lines(Self.shown) == wanted.map { "GRANT \($0) TO `r`" })
        for shown in wanted { try graph.run("REVOKE \(shown) FROM r") }
        #expect(try graph.lines(Self.shown).isEmpty)
    }

    @Test(arguments: [
        ("GRANT ACCESS ON GRAPH * TO r", ErrorCode.syntaxError), ("GRANT READ ON GRAPH * TO r", .syntaxError),
        ("DENY MERGE {*} ON GRAPH * TO r", .syntaxError), ("GRANT WRITE ON GRAPH * NODES A TO r", .syntaxError),
        ("GRANT DELETE ON GRAPH * FOR (n {a: 1}) TO r", .syntaxError),
        ("GRANT TRAVERSE ON GRAPH * FOR (n) WHERE n.a = 1 AND n.b = 2 TO r", .syntaxError),
        ("GRANT TRAVERSE ON GRAPH * FOR (n) WHERE m.a = 1 TO r", .syntaxError),
        ("GRANT TRAVERSE ON GRAPH * FOR (n) WHERE n.a = null TO r", .argumentError),
        ("GRANT TRAVERSE ON GRAPH * FOR (n) WHERE n.a = 0.0 / 0.0 TO r", .argumentError),
        ("GRANT IMMUTABLE ACCESS ON DATABASE * TO r", .unsupportedAdministration),
        ("GRANT EXECUTE BOOSTED PROCEDURE * ON DBMS TO r", .unsupportedAdministration),
        ("GRANT LOAD ON CIDR '10.0.0.0/8' TO r", .unsupportedAdministration),
        ("GRANT ACCESS ON DATABASE missing TO r", .databaseNotFound),
        ("GRANT ACCESS ON DATABASE * TO r, missing", .argumentError),
        ("DENY ACCESS ON DATABASE * TO reader", .argumentError), ("DROP ROLE admin", .argumentError),
        ("DROP ROLE PUBLIC", .argumentError), ("CREATE ROLE r", .argumentError), ("CREATE ROLE `a b`", .argumentError),
        ("RENAME ROLE r TO reader", .argumentError), ("CREATE ROLE s AS COPY OF missing", .argumentError),
        ("CALL `GRANT`(32, false, [], [1], [], [], null, ['r'])", .argumentError),
        ("CALL apoc.cypher.doIt('GRANT ACCESS ON DATABASE * TO r', {})", .argumentError),
    ])
    func mistakesChangeNothing(command: String, code: ErrorCode) throws {
        let graph = try Self.graph()
        let before = graph.store.accounts
        #expect(graph.error(command)?.code == code)
        #expect(graph.store.accounts == before)
    }

    @Test func rolesAreCopiedRenamedAndDropped() throws {
        let graph = try Graph()
        let builtIn = Role.allCases.map(\.name)
        #expect(try graph.lines("SHOW ROLES") == builtIn)
        try graph.run("CREATE ROLE first AS COPY OF editor")
        try graph.run("CREATE ROLE first IF NOT EXISTS")
        try graph.run("RENAME ROLE first TO r")
        #expect(try graph.lines("SHOW ROLES") == builtIn + ["PUBLIC", "r"])
        #expect(graph.store.accounts.roles["r"] == Role.editor.grants)
        try graph.run("CREATE OR REPLACE ROLE r")
        try graph.run("DENY MATCH {pay} ON GRAPH neo4j NODES A TO r")
        #expect(
            try graph.lines("SHOW ROLE r PRIVILEGES") == [
                "DENIED | match | property(pay) | neo4j | NODE(A) | r | false"
            ])
        try graph.run("REVOKE GRANT MATCH {pay} ON GRAPH neo4j NODES A FROM r")
        #expect(try graph.lines(Self.shown).count == 1)
        for _ in 0..<2 { try graph.run("DROP ROLE r IF EXISTS") }
        #expect(graph.store.accounts == Accounts())
    }

    @Test func aRoleHasABoundedSize() throws {
        let graph = try Self.graph()
        let names = (0..<64).map { "n\($0)" }.joined(separator: ", ")
        #expect(graph.error("GRANT READ {\(names)} ON GRAPH * ELEMENTS \(names) TO r")?.code == .argumentError)
        let long = Value.string(String(repeating: "x", count: 2 << 20))
        #expect(
            graph.error("GRANT TRAVERSE ON GRAPH * FOR (n {a: $long}) TO r", ["long": long])?.code == .argumentError)
    }

    @Test func aPatternMayStillBeCalledRole() throws {
        #expect(try Graph().lines("CREATE role = (:A)-[:T]->(:B) RETURN length(role)") == ["1"])
    }
}
