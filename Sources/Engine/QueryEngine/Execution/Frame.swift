internal import MartletText
internal import Cypher
internal import FileSystem
internal import GraphModel
internal import Storage

/// The parameters, names, searches in lists and remembered values that a plan refers to by number. They are collected while the plan is made.
/// Each execution looks the names up once.
struct References: Sendable {
    struct Name: Sendable {
        let kind: TokenKind
        let text: String
    }
    private(set) var parameters: [String] = []
    private(set) var names: [Name] = []
    private var parameterIndexes: [CodeUnitKey: Int] = [:]
    private var nameIndexes: [TokenKind: [CodeUnitKey: Int]] = [:]
    private(set) var listSearchCount = 0
    private(set) var rememberedValueCount = 0

    mutating func parameter(_ name: String) -> Int {
        if let index = parameterIndexes[CodeUnitKey(name)] { return index }
        parameterIndexes[CodeUnitKey(name)] = parameters.count
        parameters.append(name)
        return parameters.count - 1
    }

    mutating func name(_ kind: TokenKind, _ text: String) -> Int {
        if let index = nameIndexes[kind]?[CodeUnitKey(text)] { return index }
        nameIndexes[kind, default: [:]][CodeUnitKey(text)] = names.count
        names.append(Name(kind: kind, text: text))
        return names.count - 1
    }

    mutating func listSearch() -> Int {
        defer { listSearchCount += 1 }
        return listSearchCount
    }

    mutating func rememberedValue() -> Int {
        defer { rememberedValueCount += 1 }
        return rememberedValueCount
    }
}

/// Stands for a name that the store does not have yet.
let noToken = TokenID.max

/// What a frame has while no query runs in it.
private let noControl = ExecutionControl()

/// The state that all operators and expressions of an execution share: the transaction, the parameters, the numbers of
/// names, and the rows that expressions read. A frame serves one execution after the other.
final class Frame {
    let running: RunningQueries
    private let plan: Plan
    let slotCount: Int
    let missingPropertyIsError: Bool
    /// The unit by which strings are ordered and counted.
    let textUnit: TextUnit
    /// The number of rows that an operator collects before it passes them on. The relationships of a single node may
    /// exceed it.
    let batchRowCount: Int
    /// The same for the memory of the values that an operator makes. A single row may exceed it.
    var batchByteCount: Int { min(plan.batchByteCount, max(control.byteCountMaximum / 16, 256 << 10)) }
    /// From this many rows on, a batch is computed as vectors.
    let vectorRowCountMinimum: Int
    private var current: Transaction?
    private(set) var parameters: ContiguousArray<Value> = []
    private(set) var control = noControl
    /// Commits parts of the query; nil when it runs in an open transaction.
    private var commits: (any PartialCommits)?
    private var isReadOnly = true
    /// The address at which the thread's stack is used up.
    private var stackFloor: UInt = 0
    private var tokens: ContiguousArray<TokenID>
    /// The version of the store's names to which `tokens` belong; 0 when they must be looked up again.
    private var namesVersion: UInt64 = 0
    /// Increases whenever `tokens` are looked up again.
    private(set) var namesGeneration = 0
    /// The rows that expressions read. Each operator sets this before it evaluates an expression.
    var batch: Batch
    private let noBatch: Batch
    /// Whether the index seek at the beginning of the plan finds its rows in the order that ORDER BY wants. Not when the
    /// index has been dropped since the query was planned.
    var isInIndexOrder = false
    /// Whether the further sort keys change nothing about that order, because the second one rises with the ids.
    var areTiesInIndexOrder = false
    /// How many of the rows that SKIP leaves out that seek has passed over.
    var skippedInIndexCount = 0
    /// For the slot of a hash join, whether its equalities are true for all rows that it has made so far.
    var isJoinExact: [Slot: Bool] = [:]
    /// nil until something asks for ``findings``.
    var lastFindings: Findings?
    /// By the numbers of their joins; nil once there was no room for them.
    var lookups: [Int: NodeLookup]? = [:]
    /// Roughly their memory, in bytes.
    var lookupByteCount = 0
    var statistics = QueryStatistics()
    /// Set when the query is profiled.
    var profile: Profile?
    /// The number of properties that were looked up, for profiles.
    var hitCount = 0
    /// Roughly the memory that operators keep, in bytes.
    var heldByteCount = 0
    /// The most memory that they kept before they released some.
    var heldByteCountPeak = 0
    /// Their share of the budget.
    var share = QueryReservation()
    var work = WorkMeter()
    /// While an ``ExchangeOperator`` deals out rows: how many times as many it has as it has dealt so far. Otherwise nil.
    var morselGrowth: Int?
    /// Steps of loops within expressions since the last check whether the query must end.
    var stepCount = 0
    /// One for each IN.
    var listSearches: ContiguousArray<ListSearch>
    var rememberedValues: ContiguousArray<RememberedValue?>
    var patterns = PatternCache()
    var random = FastRandom()
    /// Variables that expressions bind while they run, such as the x of `[x IN list | …]`.
    var locals: ContiguousArray<Value>
    var loopScratch: LoopScratch?
    /// For the elements of lists that expressions make.
    var strings = StringCache()
    var propertyKeys = PropertyKeys()
    /// The tests for connections between nodes in expressions, by number.
    var connections: ContiguousArray<ConnectionTest>
    /// The subplans of expressions and operators, by number. Each is made when it is first run.
    var subplans: ContiguousArray<SubplanInstance?>
    /// For each ``ListSubquery`` by the number of its subplan, the lists of all rows of the batch. Mostly empty.
    var batchLists: ContiguousArray<ContiguousArray<Value>>
    /// The statements that procedures run on behalf of this one.
    var innerStatements = InnerStatements()
    /// The current time for `datetime()` and similar functions. It stays the same for the whole execution.
    var statementInstant: StatementInstant {
        if let instant { return instant }
        let now = control.statementInstant ?? .current
        instant = now
        return now
    }
    private var instant: StatementInstant?

    init(_ plan: Plan, _ running: RunningQueries) {
        self.plan = plan
        self.running = running
        slotCount = plan.slotCount
        batchRowCount = plan.batchRowCount
        vectorRowCountMinimum = plan.vectorRowCountMinimum
        missingPropertyIsError = plan.dialect.missingPropertyIsError
        textUnit = plan.dialect == .cypher18 ? .utf16 : .codePoint
        noBatch = Batch(slotCount: plan.slotCount)
        batch = noBatch
        locals = ContiguousArray(repeating: .null, count: plan.localCount)
        subplans = ContiguousArray(repeating: nil, count: plan.subplanCount)
        batchLists = ContiguousArray(repeating: [], count: plan.subplanCount)
        connections = ContiguousArray(plan.connections.map { ConnectionTest($0.direction, $0.types) })
        tokens = ContiguousArray(repeating: noToken, count: plan.references.names.count)
        rememberedValues = ContiguousArray(repeating: nil, count: plan.references.rememberedValueCount)
        listSearches = ContiguousArray(repeating: ListSearch(), count: plan.references.listSearchCount)
    }

    /// Begins an execution. Throws `.parameterMissing`.
    func begin(
        _ transaction: Transaction, _ parameters: [String: Value], _ control: ExecutionControl,
        _ commits: (any PartialCommits)?
    ) throws(GraphError) {
        for name in plan.references.parameters {
            guard let value = parameters[name] else {
                throw GraphError(.parameterMissing, "Expected a parameter named \(name)")
            }
            self.parameters.append(try Self.limitedInDepth(value))
        }
        self.control = control
        self.commits = commits
        stackFloor = ThreadStack.floor
        use(transaction)
    }

    /// Makes a frame for a part of the same plan that runs in other transactions.
    func makeInner() -> Frame { Frame(plan, running) }

    /// Begins an execution for a part of one that runs.
    func begin(_ transaction: Transaction, within outer: Frame) {
        parameters = outer.parameters
        control = outer.control
        stackFloor = outer.stackFloor
        profile = outer.profile
        instant = outer.statementInstant
        transaction.shareVirtualEntities(of: outer.transaction)
        use(transaction)
    }

    /// Hands the frame to the calling thread, which has a stack and a control of its own.
    func adopt(_ control: ExecutionControl) {
        self.control = control
        stackFloor = ThreadStack.floor
    }

    /// Lets everything from now on read another transaction. Returns the one before.
    func exchange(_ transaction: Transaction) -> Transaction {
        let before = self.transaction
        if before === transaction { return before }
        transaction.shareVirtualEntities(of: before)
        use(transaction)
        forgetGraph()
        return before
    }

    /// Forgets what holds only in one transaction.
    private func forgetGraph() {
        lastFindings = nil
        propertyKeys.reset()
        if lookups?.isEmpty != true { (lookups, lookupByteCount) = ([:], 0) }
        for index in connections.indices { connections[index].reset() }
        for index in rememberedValues.indices { rememberedValues[index] = nil }
    }

    /// Whether parts of the query are committed in transactions of their own.
    var commitsParts: Bool { commits != nil }

    /// What commits parts of the query. Throws `.transactionStartFailed` in an open transaction.
    func requireCommits() throws(GraphError) -> any PartialCommits {
        guard let commits else { throw .needsImplicitTransaction }
        return commits
    }

    private func use(_ transaction: Transaction) {
        current = transaction
        transaction.restrict(to: control.filter)
        isReadOnly = transaction.isReadOnly
        if namesVersion != transaction.namesVersion || !isReadOnly {
            for (index, name) in plan.references.names.enumerated() {
                tokens[index] = transaction.token(name.kind, name.text) ?? noToken
            }
            // A write transaction may introduce names of its own.
            namesVersion = isReadOnly ? transaction.namesVersion : 0
            namesGeneration += 1
        }
    }

    /// Forgets everything that belongs to the execution.
    func end() {
        current = nil
        // It refers to the database, which keeps this frame for the next run.
        control = noControl
        commits = nil
        profile = nil
        parameters.removeAll(keepingCapacity: true)
        statistics = QueryStatistics()
        heldByteCount = 0
        heldByteCountPeak = 0
        endReservation()
        for index in listSearches.indices { listSearches[index] = ListSearch() }
        patterns.removeAll()
        (batch, loopScratch, strings) = (noBatch, nil, StringCache())
        for index in locals.indices { locals[index] = .null }
        for index in subplans.indices { subplans[index]?.argument.trim() }
        forgetGraph()
        if !isJoinExact.isEmpty { isJoinExact = [:] }
        instant = nil
        innerStatements.removeAll()
    }

    @inline(__always)
    var transaction: Transaction {
        guard let current else { preconditionFailure("an operator runs outside of an execution") }
        return current
    }

    private var names: [References.Name] { plan.references.names }

    /// The number of a name; `noToken` as long as the store does not have the name. A query that writes may introduce
    /// it while it runs.
    @inline(__always)
    func token(_ index: Int) -> TokenID {
        let token = tokens[index]
        return token == noToken && !isReadOnly ? lookUp(index) : token
    }

    private func lookUp(_ index: Int) -> TokenID {
        let token = transaction.token(names[index].kind, names[index].text) ?? noToken
        tokens[index] = token
        return token
    }

    func name(_ index: Int) -> String { names[index].text }

    /// The numbers of those names that the store has. nil when names were given but none of them exists, so that
    /// nothing can match.
    func tokens(_ indexes: [Int]) -> [TokenID]? {
        if indexes.isEmpty { return [] }
        let known = indexes.map { token($0) }.filter { $0 != noToken }
        return known.isEmpty ? nil : known
    }

    /// Throws when the query was cancelled or has run too long. Called for each batch.
    func checkControl() throws(GraphError) { try control.check() }

    /// Throws `.syntaxError` when the thread's stack is nearly used up. Operators call one another, so a plan of many
    /// operators needs much of it. Called whenever rows go from one to the next.
    @inline(__always)
    func checkStack() throws(GraphError) { if ThreadStack.position < stackFloor { throw Self.tooManySteps } }

    private static let tooManySteps = GraphError(
        .syntaxError,
        "the statement has too many clauses, or too many subqueries inside one another, to run at once: split it")

    /// A property of a node. When the node lacks it, the result is null or an error.
    func property(_ key: Int, ofNode id: UInt64, _ missingIsError: Bool) throws(GraphError) -> Value {
        let token = token(key)
        hitCount &+= 1
        if token != noToken, let value = transaction.property(token, ofNode: NodeID(id)) { return value }
        if case let node = Value.node(NodeID(id)), node.isVirtual {
            return try transaction.virtualProperty(name(key), of: node)
        }
        if !isReadOnly, !transaction.nodeExists(NodeID(id)) {
            throw GraphError(.entityNotFound, "Node \(id) has been deleted in this transaction").with(.deletedEntity)
        }
        if missingIsError {
            throw GraphError(.propertyNotFound, "The property '\(name(key))' does not exist on Node[\(id)]")
        }
        return .null
    }

    func property(_ key: Int, ofRelationship id: UInt64, _ missingIsError: Bool) throws(GraphError) -> Value {
        let token = token(key)
        hitCount &+= 1
        if token != noToken, let value = transaction.property(token, ofRelationship: RelationshipID(id)) {
            return value
        }
        if case let relationship = Value.relationship(RelationshipID(id)), relationship.isVirtual {
            return try transaction.virtualProperty(name(key), of: relationship)
        }
        if !isReadOnly, transaction.relationship(RelationshipID(id)) == nil {
            throw GraphError(.entityNotFound, "Relationship \(id) has been deleted in this transaction").with(
                .deletedEntity)
        }
        if missingIsError {
            throw GraphError(.propertyNotFound, "The property '\(name(key))' does not exist on Relationship[\(id)]")
        }
        return .null
    }
}

/// The numbers of some relationship types. They are looked up again only when the store has new names.
struct TypeNumbers {
    private let names: [Int]
    private var numbers: [TokenID]? = []
    private var generation = -1

    init(_ names: [Int]) { self.names = names }

    /// nil when types were given but none of them exists, so that nothing can match.
    mutating func resolve(_ frame: Frame) -> [TokenID]? {
        if names.isEmpty { return [] }
        // A write transaction may create one of the types while the query runs.
        if generation != frame.namesGeneration || (numbers?.count ?? 0) < names.count && !frame.transaction.isReadOnly {
            numbers = frame.tokens(names)
            generation = frame.namesGeneration
        }
        return numbers
    }
}
