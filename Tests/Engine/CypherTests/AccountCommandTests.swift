import Cypher
import GraphModel
import Testing

@Suite struct AccountCommandTests {
    /// The statement in words: what the parser has understood.
    private static func meaning(_ text: String) throws -> String {
        guard case .accounts(let command) = try Parser.parse(text, dialect: .cypher9).statement else { return "other" }
        func word(_ index: AccountCommand.Text) -> String {
            switch command.texts[index].kind {
            case .literal(.string(let text)): text.text
            case .parameter(let name): "$" + name
            default: "?"
            }
        }
        func words(_ settings: AccountCommand.Settings) -> String {
            var words: [String] = []
            if let password = settings.password { words.append((settings.isEncrypted ? "hash " : "") + word(password)) }
            if let mustChange = settings.mustChangePassword { words.append(mustChange ? "change" : "keep") }
            if let isSuspended = settings.isSuspended { words.append(isSuspended ? "suspended" : "active") }
            return words.joined(separator: " ")
        }
        switch command.action {
        case .create(let name, let settings, let ifNotExists, let replaces):
            return
                "create \(word(name)): \(words(settings))\(ifNotExists ? " if new" : "")\(replaces ? " or replace" : "")"
        case .alter(let name, let settings, let ifExists):
            return "alter \(word(name)): \(words(settings))\(ifExists ? " if there" : "")"
        case .drop(let name, let ifExists): return "drop \(word(name))\(ifExists ? " if there" : "")"
        case .changeOwnPassword(let old, let new): return "own \(word(old)) \(word(new))"
        case .grant(let roles, let users):
            return "grant \(roles.map(word).joined(separator: "+")) to \(users.map(word).joined(separator: "+"))"
        case .revoke(let roles, let users):
            return "revoke \(roles.map(word).joined(separator: "+")) from \(users.map(word).joined(separator: "+"))"
        }
    }

    @Test(arguments: [
        ("CREATE USER alice SET PASSWORD 'secret'", "create alice: secret"),
        ("create user `a-b` if not exists set plaintext password $p change not required", "create a-b: $p keep if new"),
        (
            "CREATE OR REPLACE USER $name SET PASSWORD 'x' SET PASSWORD CHANGE REQUIRED SET STATUS SUSPENDED",
            "create $name: x change suspended or replace"
        ),
        ("CREATE USER a SET ENCRYPTED PASSWORD '$scrypt$' SET HOME DATABASE neo4j;", "create a: hash $scrypt$"),
        ("ALTER USER alice SET STATUS ACTIVE", "alter alice: active"),
        ("ALTER USER alice IF EXISTS SET PASSWORD 'n' CHANGE NOT REQUIRED", "alter alice: n keep if there"),
        ("ALTER USER alice SET PASSWORD CHANGE REQUIRED", "alter alice: change"),
        ("ALTER CURRENT USER SET PASSWORD FROM 'old' TO $new", "own old $new"),
        ("DROP USER alice", "drop alice"), ("DROP USER alice IF EXISTS", "drop alice if there"),
        ("GRANT ROLE reader, editor TO alice, $b", "grant reader+editor to alice+$b"),
        ("REVOKE ROLES admin FROM alice", "revoke admin from alice"),
        ("EXPLAIN DROP USER a", "drop a"),
        // Patterns and indexes that look alike.
        ("CREATE user = (a)-[:T]->(b)", "other"), ("CREATE (user)", "other"), ("DROP INDEX user", "other"),
    ])
    func statements(text: String, wanted: String) throws { #expect(try Self.meaning(text) == wanted) }

    @Test(arguments: [
        "CREATE USER alice", "CREATE USER alice SET STATUS ACTIVE", "CREATE USER SET PASSWORD 'hidden'",
        "CREATE USER alice SET PASSWORD hidden", "ALTER USER alice", "ALTER USER alice SET PASSWORD CHANGE 'hidden'",
        "ALTER CURRENT USER SET PASSWORD 'hidden'", "GRANT READ ON GRAPH * TO reader", "CREATE ROLE mine AS reader",
        "DROP ROLE mine, yours", "CREATE USER alice SET PASSWORD 'hidden' AND MORE",
        "CREATE USER a SET PASSWORD 'hidden",
    ])
    func mistakesAreErrorsThatRepeatNoPassword(text: String) {
        #expect {
            try Parser.parse(text, dialect: .cypher9)
        } throws: { error in
            guard let error = error as? GraphError else { return false }
            return error.code == .syntaxError && !error.message.contains("hidden")
        }
    }

    /// The source is what SHOW TRANSACTIONS shows.
    @Test func theSourceHasNoPasswords() throws {
        let query = try Parser.parse("ALTER USER eve SET PASSWORD 'hid\\'den' SET STATUS ACTIVE", dialect: .cypher9)
        #expect(
            String(decoding: query.source, as: UTF8.self) == "ALTER USER eve SET PASSWORD '******' SET STATUS ACTIVE")
    }

    @Test func theManualsEndpointsTellThemApart() {
        #expect(Dialect.detect(in: "CREATE USER alice SET PASSWORD 'secret'") == .cypher9)
        #expect(Dialect.detect(in: "GRANT ROLE reader TO alice") == .cypher9)
        for text in [
            "CREATE ROLE mine", "CREATE OR REPLACE ROLE mine", "DROP ROLE mine", "DENY ACCESS ON DATABASE * TO mine",
        ] {
            #expect(Dialect.detect(in: text) == .cypher9, "\(text)")
        }
    }
}
