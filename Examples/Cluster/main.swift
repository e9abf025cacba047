import Foundation
import MartletServer

// A guest book that is a member of a cluster. Start it three times, each with a properties file of its own.
// Every line of input signs the book. At the end of the input the member leaves gracefully.

struct Guest: Codable {
    let name: String
    let number: Int
}

func say(_ line: String) { FileHandle.standardOutput.write(Data((line + "\n").utf8)) }

var configuration = ServerConfiguration(file: CommandLine.arguments.dropFirst().first)
configuration.extensions.addProcedure("book.guests", parameters: ["prefix"], yields: ["name", "number"], needs: .read) {
    (call, prefix: String) in
    try call.execute("MATCH (g:Guest) WHERE g.name STARTS WITH \(prefix) RETURN g.name, g.number ORDER BY g.number")
}

let db = try await GraphDatabase.open(configuration)
let server = Task { try await db.serve { say("bolt \($0.bolt)") } }
Task { for await role in db.roleChanges() { say("role \(role)") } }

/// Signing twice changes nothing, so it is safe to retry when the master is lost.
func sign(_ name: String, in db: GraphDatabase) async throws -> Guest {
    while true {
        do {
            return try await db.write { tx in
                // Both the unique node and its lock hold across the cluster.
                let book = try tx.nodeIndex("books").getOrCreate(key: "title", value: "guests")
                try book.acquireWriteLock()
                let number = try db.execute("MATCH (g:Guest) RETURN count(g) + 1", in: tx).single(as: Int.self)
                let query: CypherQuery =
                    "MERGE (g:Guest {name: \(name)}) ON CREATE SET g.number = \(number) RETURN g {.*}"
                return try db.execute(query, in: tx).rows[0].decode(Guest.self)
            }
        } catch let error as GraphError where error.isRetryable || error.code == .outcomeUnknown {
            try await Task.sleep(for: .milliseconds(100))
        }
    }
}

let names = AsyncStream<String> { names in
    Thread.detachNewThread {
        while let line = readLine() { names.yield(line) }
        names.finish()
    }
}
for await name in names {
    let guest = try await sign(name, in: db)
    say("signed \(guest.name) \(guest.number) \(db.bookmark)")
}
server.cancel()
try await server.value
