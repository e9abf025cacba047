import Cypher
import DataScience
import FileSystem
import GraphModel
import ProcedureAPI
import Security
import Storage
import TestSupport
import Traversal

/// The catalogs of three members, with a network that loses and delays. One thread drives it.
final class SimulatedCluster: @unchecked Sendable {
    // Safety: only the test's thread uses it, and no catalog starts another.

    private struct Link: CatalogLink {
        unowned let cluster: SimulatedCluster
        let member: Int

        func ownTerm(_ control: any Interruptible) -> UInt64? { cluster.master == member ? cluster.term : nil }

        func askMaster(_ request: [UInt8], _ control: any Interruptible) throws(GraphError) -> [UInt8] {
            try cluster.carry(request)
        }
    }

    var random: SeededGenerator
    /// Of each kind of fault, for each message.
    var faultChance = 0.0
    /// Changes a request on its way.
    var damage: ((inout [UInt8]) -> Void)?
    private(set) var master = 0
    private(set) var term: UInt64 = 1
    private(set) var delayed: [[UInt8]] = []
    let budgets = (0..<3).map { _ in MemoryBudget() }
    private(set) var catalogs: [GraphCatalog] = []
    private let context: PlainContext

    init(seed: UInt64) throws {
        random = SeededGenerator(seed: seed)
        context = try PlainContext()
        catalogs = (0..<3).map(makeCatalog)
    }

    private func makeCatalog(_ member: Int) -> GraphCatalog {
        GraphCatalog(memory: budgets[member], link: Link(cluster: self, member: member))
    }

    // MARK: Faults

    private func happens() -> Bool { Double.random(in: 0..<1, using: &random) < faultChance }

    private func carry(_ given: [UInt8]) throws(GraphError) -> [UInt8] {
        let lost = GraphError(.noMaster, "no answer")
        var request = given
        damage?(&request)
        if happens(), happens() || Bool.random(using: &random) {
            elect()
            // It may reach the new master, or a member that has become that itself.
            if Bool.random(using: &random) { throw lost }
        }
        if happens() {
            if Bool.random(using: &random) { delayed.append(request) }
            throw lost
        }
        let reply = catalogs[master].answer(request, inTerm: term)
        if happens() { throw lost }
        return reply
    }

    /// The same member may win again.
    func elect() {
        master = Int.random(in: 0..<3, using: &random)
        term += 1
    }

    func restart(_ member: Int) {
        catalogs[member] = makeCatalog(member)
        if member == master { elect() }
    }

    func deliverDelayed() {
        for request in exchange(&delayed, with: []) { _ = catalogs[master].answer(request, inTerm: term) }
    }

    func tidy(afterSeconds seconds: UInt64) {
        let now = monotonicNanoseconds() + seconds * 1_000_000_000
        for (member, catalog) in catalogs.enumerated() {
            catalog.tidy(pastTerm: member == master ? term - 1 : term, now: now)
        }
    }

    // MARK: Clients

    private func call(at member: Int) -> GraphCall {
        let statement = GraphCall.Statement(number: 0, database: "neo4j", access: .unrestricted, control: context) {
            ""
        }
        return GraphCall(context, statement, catalogs[member], GraphCall.Helpers(countMaximum: 0) { _ in })
    }

    func project(_ name: String, _ pairs: [[Int64]], at member: Int) throws(GraphError) {
        let rows = pairs.map { [Value.string(name)] + $0.map(Value.integer) }
        let projection = try CypherProjection(beginningWith: rows[0], call(at: member))
        for row in rows { try projection.add(row) }
        _ = try projection.finish(call(at: member))
    }

    @discardableResult
    func run(_ name: String, _ given: [Value], at member: Int) throws(GraphError) -> [[Value]] {
        guard let procedure = DataScienceLibrary.procedures.first(where: { $0.name == name }) else {
            throw GraphError(.procedureNotFound, name)
        }
        let arguments = Arguments(name, procedure.parameters, given)
        var rows: [[Value]] = []
        switch procedure.body {
        case .rows(let body): rows = try body(call(at: member), arguments)
        case .stream(let body):
            try body(call(at: member), arguments) { row in
                rows.append(row)
                return true
            }
        }
        return rows
    }
}

/// A statement over an empty store, which may only read.
private final class PlainContext: ProcedureContext {
    private static let refusal = GraphError(.forbidden, "not in this test")

    private let store: Store
    let transaction: Transaction

    init() throws {
        var options = Store.Options()
        options.usesLogThread = false
        store = try Store.open("store", fileSystem: CrashableFileSystem(), options: options)
        transaction = store.beginRead()
    }

    var changeCounts: [(name: String, count: Int)] { [] }
    var traversalControl: TraversalControl { TraversalControl() }
    var answersAsNeo4j: Bool { false }

    func check() {}
    func step(_ count: Int) {}
    func sleep(milliseconds: Int) {}
    func require(_ privilege: Privilege) {}
    func warn(_ description: String) {}
    func hold(_ byteCount: Int) {}
    func release(_ byteCount: Int) {}
    func chargeRead(_ byteCount: Int) {}
    func releaseReads() {}
    func requireRoom(forValueOf byteCount: Int) {}
    func reserve(scratchByteCount: Int) {}
    func set(_ key: String, _ value: Value, of entity: Value) throws(GraphError) { throw Self.refusal }
    func change(_ labels: [String], _ isRemoval: Bool, of entity: Value) throws(GraphError) { throw Self.refusal }
    func createNode(labels: [String], properties: [MapEntry]) throws(GraphError) -> NodeID { throw Self.refusal }
    func columns(of statement: ComposedStatement) throws(GraphError) -> [String] { throw Self.refusal }
    func open(_ address: String) throws(GraphError) -> DocumentBytes { throw Self.refusal }

    func finishes(withinMilliseconds milliseconds: Int, _ body: () throws(GraphError) -> Void) throws(GraphError)
        -> Bool
    {
        throw Self.refusal
    }

    func run(
        _ statement: ComposedStatement, _ parameters: [String: Value], mayWrite: Bool,
        take: (MapValue) throws(GraphError) -> Void
    ) throws(GraphError) { throw Self.refusal }

    func commitBatch(_ body: (any ProcedureContext) throws(GraphError) -> Void) throws(GraphError) -> GraphError? {
        throw Self.refusal
    }
}
