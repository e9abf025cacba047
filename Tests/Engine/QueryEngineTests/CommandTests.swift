import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// SHOW, TERMINATE, prefixes, and constraints as commands show them.
@Suite struct CommandTests {
    /// The columns of Neo4j 5: those that come by themselves, and those that YIELD adds.
    @Test(arguments: [
        (
            "SHOW INDEXES",
            "id name state populationPercent type entityType labelsOrTypes properties indexProvider owningConstraint lastRead readCount",
            "trackedSince options failureMessage createStatement"
        ),
        (
            "SHOW CONSTRAINTS", "id name type entityType labelsOrTypes properties ownedIndex propertyType",
            "options createStatement"
        ),
        (
            "SHOW PROCEDURES", "name description mode worksOnSystem",
            "signature argumentDescription returnDescription admin rolesExecution rolesBoostedExecution isDeprecated deprecatedBy option"
        ),
        (
            "SHOW FUNCTIONS", "name category description",
            "signature isBuiltIn argumentDescription returnDescription aggregating rolesExecution rolesBoostedExecution isDeprecated deprecatedBy"
        ),
        (
            "SHOW SETTINGS", "name value isDynamic defaultValue description",
            "startupValue isExplicitlySet validValues isDeprecated"
        ),
        (
            "SHOW DATABASES",
            "name type aliases access address role writer requestedStatus currentStatus statusMessage default home constituents",
            "databaseID serverID currentPrimariesCount currentSecondariesCount requestedPrimariesCount requestedSecondariesCount creationTime lastStartTime lastStopTime store lastCommittedTxn replicationLag options"
        ),
    ])
    func commandsHaveTheColumnsOfNeo4j(command: String, byDefault: String, others: String) throws {
        let graph = try Graph()
        #expect(try graph.run(command).columns.joined(separator: " ") == byDefault)
        #expect(try graph.run(command + " YIELD *").columns.joined(separator: " ") == byDefault + " " + others)
    }

    @Test(arguments: [
        ("SHOW ALL INDEXES YIELD name", "ages, names"), ("SHOW RANGE INDEXES YIELD name", "ages, names"),
        ("SHOW VECTOR INDEXES YIELD name, options", ""), ("SHOW FULLTEXT INDEX YIELD name", ""),
        ("SHOW LOOKUP INDEXES", ""), ("SHOW INDEXES YIELD name WHERE name STARTS WITH 'a'", "ages"),
        ("SHOW INDEXES YIELD * ORDER BY name DESC SKIP 1 LIMIT 1 RETURN name", "ages"),
        ("SHOW INDEXES YIELD name AS n WHERE n <> 'ages' RETURN count(*) AS c", "1"),
        ("SHOW INDEXES YIELD owningConstraint AS o WHERE o IS NOT NULL RETURN o", "names"),
        ("SHOW INDEXES YIELD name, options WHERE name = 'ages' RETURN options.indexProvider", "range-1.0"),
        ("SHOW UNIQUENESS CONSTRAINTS YIELD name", "names"), ("SHOW NODE KEY CONSTRAINTS YIELD name", ""),
        ("SHOW CONSTRAINTS YIELD type", "UNIQUENESS"), ("SHOW DEFAULT DATABASE YIELD name", "neo4j"),
        ("SHOW HOME DATABASE YIELD name", "neo4j"), ("SHOW DATABASE system YIELD name", "system"),
        ("SHOW DATABASES YIELD name, default ORDER BY default RETURN name", "system, neo4j"),
        ("CYPHER 25 SHOW DATABASES YIELD name", "neo4j, system"),
        ("SHOW PROCEDURES EXECUTABLE BY CURRENT USER YIELD name WHERE name = 'db.ping'", "db.ping"),
        ("SHOW BUILT IN FUNCTIONS EXECUTABLE YIELD name WHERE name = 'abs'", "abs"),
        (
            "SHOW PROCEDURE YIELD name, signature WHERE name = 'db.ping' RETURN signature",
            "db.ping() :: (success :: BOOLEAN)"
        ),
        ("TERMINATE TRANSACTION 'none' YIELD message", "Transaction not found."),
        ("CALL dbms.procedures YIELD name WHERE name = 'db.ping' RETURN name", "db.ping"),
        ("CYPHER 5 runtime=parallel RETURN 1", "1"), ("CYPHER planner=cost RETURN 1", "1"),
        ("CYPHER 9 RETURN 1", "1"),
    ])
    func formsOfCommands(command: String, wanted: String) throws {
        let graph = try Graph()
        try graph.run("CREATE INDEX ages FOR (p:P) ON (p.age)")
        try graph.run("CREATE CONSTRAINT names FOR (p:P) REQUIRE p.name IS UNIQUE")
        let answer = try graph.run(command)
        #expect(answer.rows.map { $0[0].text }.joined(separator: ", ") == wanted)
    }

    @Test(arguments: ["SHOW NONSENSE", "SHOW ODD INDEXES", "SHOW INDEXES YIELD odd", "TERMINATE TRANSACTIONS"])
    func whatNoCommandIsIsASyntaxError(command: String) throws {
        #expect(try Graph().error(command)?.code == .syntaxError)
    }

    @Test func unknownProceduresHaveTheirCode() throws {
        let error = try Graph().error("CALL n10s.version()")
        #expect(error?.code.name == "Neo.ClientError.Procedure.ProcedureNotFound")
    }

    // MARK: Node keys

    private let keys = "FOR (n:P) REQUIRE (n.a, n.b) IS NODE KEY"

    private func constraints(_ graph: Graph) throws -> [String] {
        try graph.lines("SHOW CONSTRAINTS YIELD name, type ORDER BY name")
    }

    @Test func aNodeKeyIsOneConstraint() throws {
        let graph = try Graph()
        let made = try graph.run("CREATE CONSTRAINT k \(keys)")
        #expect(made.statistics.constraintsAdded == 1)
        #expect(try constraints(graph) == ["k | NODE_KEY"])
        #expect(try graph.run("CREATE CONSTRAINT IF NOT EXISTS \(keys)").statistics.constraintsAdded == 0)
        #expect(graph.error("CREATE CONSTRAINT \(keys)")?.code == .constraintExists)
        #expect(try graph.run("DROP CONSTRAINT k").statistics.constraintsRemoved == 1)
        #expect(graph.store.beginRead().schemaRules.isEmpty)
    }

    /// The rule of uniqueness is there: the key needs the other one, too.
    @Test func aKeyBesideAUniquenessRuleIsWhole() throws {
        let graph = try Graph()
        try graph.run("CREATE CONSTRAINT u FOR (n:P) REQUIRE (n.a, n.b) IS UNIQUE")
        #expect(try constraints(graph) == ["u | UNIQUENESS"])
        try graph.run("CREATE CONSTRAINT k IF NOT EXISTS \(keys)")
        #expect(try constraints(graph) == ["u | NODE_KEY"])
        try graph.run("DROP CONSTRAINT ON (n:P) ASSERT (n.a, n.b) IS NODE KEY")
        #expect(try constraints(graph).isEmpty)
    }

    /// The two rules as the first release made them for a key without a name.
    @Test func keysOfTheFirstReleaseAreWhole() throws {
        let graph = try Graph()
        let transaction = graph.committer.begin(nodes: 0, relationships: 0)
        try transaction.createUniquenessConstraint(label: "P", keys: ["a", "b"], name: nil)
        try transaction.createExistenceConstraint(label: "P", keys: ["a", "b"], name: nil)
        try graph.committer.commitAndWait(transaction)
        let found = try graph.lines("SHOW CONSTRAINTS YIELD name, type RETURN type, name")
        #expect(found.count == 1)
        let name = try #require(found.first?.split(separator: " ").last)
        try graph.run("DROP CONSTRAINT \(name)")
        #expect(graph.store.beginRead().schemaRules.isEmpty)
    }
}
