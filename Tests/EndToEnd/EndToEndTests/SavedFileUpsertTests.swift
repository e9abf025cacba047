import FileSystem
import Testing

/// Upserts and comparisons take files as an import does, however they were saved.
extension EndToEnd.UpsertTests {
    @Test func aTableIsUpsertedOnceHoweverItIsSaved() throws {
        try withServer("upsert-saved") { directory, at, client in
            let nodes = "id:ID(p),name,born:int\n1,Zoë,1815\n2,Bob,1906\n"
            let relationships = ":START_ID(p),:END_ID(p),since:int\n1,2,1900\n"
            func save(_ change: (String) -> [UInt8]) throws {
                try POSIXFileSystem().replace(directory + "/n.csv", with: change(nodes))
                try POSIXFileSystem().replace(directory + "/r.csv", with: change(relationships))
            }
            func run(_ mode: String, _ more: [String] = []) throws -> Program.Outcome {
                try Program.run(
                    [
                        "import", mode, at, "--nodes", "P=\(directory)/n.csv", "--relationships",
                        "R=\(directory)/r.csv", "--json",
                    ] + more)
            }
            try save { Array($0.utf8) }
            #expect(try summary(try run("--upsert")).nodes == Summary(created: 2))
            func check(_ name: String, _ more: [String] = [], _ change: (String) -> [UInt8]) throws {
                try save(change)
                let outcome = try run("--upsert", more)
                #expect(outcome.status == 0, "\(name): \(outcome.output)")
                #expect(try summary(outcome).nodes == Summary(unchanged: 2), "\(name): \(outcome.output)")
                #expect(try summary(outcome).relationships == Summary(unchanged: 1), "\(name): \(outcome.output)")
                #expect(try run("--compare", more).status == 0, "\(name)")
            }
            try check("\\r") { Array($0.replacing("\n", with: "\r").utf8) }
            try check("semicolons") { Array($0.replacing(",", with: ";").utf8) }
            try check("blanks") { Array($0.replacing(",", with: ", ").utf8) }
            try check("a title", ["--skip-rows", "1"]) { Array("Title\n\($0)".utf8) }
            try check("latin-1", ["--encoding", "latin-1"]) {
                $0.unicodeScalars.map { UInt8(truncatingIfNeeded: $0.value) }
            }
            try check("utf-16") { text in
                var bytes: [UInt8] = []
                for unit in "\u{FEFF}\(text)".utf16 { bytes += [UInt8(truncatingIfNeeded: unit), UInt8(unit >> 8)] }
                return bytes
            }
            #expect(try client.rows("MATCH (p:P) RETURN count(p)") == [[.integer(2)]])
        }
    }

    @Test func whatCannotBeReadIsNeitherWrittenNorEqual() throws {
        try withServer("upsert-unreadable") { directory, at, client in
            func run(_ mode: String) throws -> Program.Outcome {
                try Program.run(["import", mode, at, "--nodes", "P=\(directory)/n.csv"])
            }
            // A quote that is never closed takes one row with it, not the others.
            try write(directory + "/n.csv", ["id:ID,t", "1,\"abc"] + (2...100).map { "\($0),name" })
            #expect(try run("--upsert").status == 0)
            #expect(try client.rows("MATCH (p:P) RETURN count(p)") == [[.integer(99)]])
            func refuse(_ lines: [String], _ part: String) throws {
                try write(directory + "/n.csv", lines)
                for mode in ["--upsert", "--compare"] {
                    let outcome = try run(mode)
                    #expect(outcome.status == 1 && outcome.output.contains(part), "\(mode): \(outcome.output)")
                }
            }
            try refuse(["id:ID,day:date", "a,01/02/2024"], "--date-format")
            try refuse(["id:ID,n:int"] + (0..<20).map { "b\($0),x" }, "no row could be taken: 20 rows as")
            #expect(try client.rows("MATCH (p:P) RETURN count(p)") == [[.integer(99)]])
        }
    }
}
