import Database
import FileSystem
import GraphModel
import Security
import Storage
import TestSupport
import Testing

/// Draws commands and writes, breaks the disk at some operation, and starts again on what a power failure leaves. Then the
/// server must be as a plain model is, before or after the step that failed.
@Suite(.timeLimit(.minutes(10))) struct CatalogCrashTests {
    private struct Model: Equatable {
        /// The numbers that were written to each database.
        var databases: [String: [Int]] = [:]
        var stopped: Set<String> = []
        /// By name, the oldest first.
        var dropped: [String: [[Int]]] = [:]
        var users: Set<String> = []

        /// What a client can see.
        var visible: Model { Model(databases: databases, stopped: stopped, users: users) }

        mutating func drop(_ name: String, keeps: Bool) {
            guard let numbers = databases.removeValue(forKey: name) else { return }
            stopped.remove(name)
            if keeps { dropped[name, default: []].append(numbers) }
        }
    }

    private struct Step {
        let text: String
        /// The states in which a failure may leave the server, besides the one before. A success leaves the last.
        let outcomes: [Model]
    }

    private static let names = ["one", "two"]

    private static func step(_ number: Int, from model: Model, _ random: inout SeededGenerator) -> Step {
        let name = names.randomElement(using: &random) ?? ""
        var next = model
        func step(_ text: String, orElse others: [Model] = []) -> Step { Step(text: text, outcomes: others + [next]) }
        let choice = Int.random(in: 0..<10, using: &random)
        if choice == 0 {
            next.users.insert("user\(number)")
            return step("CREATE USER user\(number) SET PASSWORD 'long enough'")
        }
        if choice < 5, let numbers = next.dropped[name]?.last, model.databases[name] == nil {
            next.dropped[name]?.removeLast()
            next.databases[name] = numbers
            return step("UNDROP DATABASE \(name)")
        }
        if choice == 1 || model.databases[name] == nil {
            next.drop(name, keeps: true)
            let withoutIt = next
            next.databases[name] = []
            return step("CREATE OR REPLACE DATABASE \(name)", orElse: [withoutIt])
        }
        if choice < 4 {
            next.drop(name, keeps: choice == 2)
            return step("DROP DATABASE \(name)\(choice == 2 ? "" : " DESTROY DATA")")
        }
        if next.stopped.remove(name) != nil { return step("START DATABASE \(name)") }
        if choice == 4 {
            next.stopped.insert(name)
            return step("STOP DATABASE \(name)")
        }
        next.databases[name]?.append(number)
        return step("USE \(name) CREATE ({number: \(number)})")
    }

    private static func observe(_ server: TestInstallation) throws -> Model {
        var model = Model(users: Set(try server.run("SHOW USERS YIELD user")))
        model.stopped = Set(
            try server.run("SHOW DATABASES YIELD name, requestedStatus AS s WHERE s = 'offline' RETURN name"))
        for name in try server.run("SHOW DATABASES YIELD name") where names.contains(name) {
            try server.run("START DATABASE \(name)")
            let numbers = try server.run("MATCH (n) RETURN n.number AS number ORDER BY number", in: name)
            model.databases[name] = numbers.compactMap { Int($0) }
        }
        return model
    }

    /// Returns whether the fault has ended a step.
    private static func run(seed: UInt64, _ fault: CrashableFileSystem.Fault, after operationCount: Int) throws -> Bool
    {
        var random = SeededGenerator(seed: seed)
        let failing = CrashableFileSystem()
        let server = try TestInstallation(on: failing)
        try server.run("CREATE USER first SET PASSWORD 'long enough'")
        failing.inject(fault, at: failing.operationCount + operationCount)
        var possible = [Model(users: ["first"])]
        var history: [String] = []
        for number in 0..<14 where possible.count == 1 {
            let step = step(number, from: possible[0], &random)
            history.append(step.text)
            possible = server.failure(of: step.text) == nil ? step.outcomes.suffix(1) : possible + step.outcomes
            if number % 4 == 3 { try? server.keepUp() }
        }
        let disk = failing.crashClone(using: &random)
        server.close()

        let restarted = try TestInstallation(on: disk)
        defer { restarted.close() }
        try restarted.keepUp()
        // The server's own thread may be at a creation. This waits for it.
        for entry in restarted.databases.catalog.entries where entry.state == .creating {
            try restarted.run("START DATABASE \(entry.name)")
        }
        let found = try observe(restarted)
        let comment: Comment = "seed \(seed), \(fault) after \(operationCount): \(history)"
        #expect(possible.map(\.visible).contains(found), comment)
        try restarted.passKeepTime()
        #expect(restarted.directories.count { $0 != "system" } == found.databases.count, comment)
        return possible.count > 1
    }

    /// The first operations are those that move the users. Each of them is tried.
    @Test(arguments: [CrashableFileSystem.Fault.crash, .noSpace, .ioError])
    func nothingAcknowledgedIsLostOrMisplaced(fault: CrashableFileSystem.Fault) async throws {
        try await onOwnThread {
            let places = Array(0..<90) + Array(stride(from: 90, to: 400, by: 7))
            let endedCount = try places.count { try Self.run(seed: UInt64($0), fault, after: $0) }
            #expect(endedCount > places.count / 3)
        }
    }
}
