public import Cypher
internal import FileSystem
public import GraphModel
public import Storage

/// Parses, checks and plans queries, and keeps the plans of recent ones. Each database has one engine. It may be used
/// on any thread.
public final class QueryEngine: Sendable {
    /// How queries are planned and executed. Only tests change the defaults, because results must not depend on them.
    public struct Options: Sendable {
        /// The most plans that are kept. When the cache is full, the less recently used half is dropped.
        public var planCacheCapacity = 1024
        /// The longest text of a query, in bytes, whose plan is kept.
        public var cachedTextByteCountMaximum = 64 << 10
        /// The most executions that all plans together keep for their next run. Each keeps some memory.
        public var idleExecutionCountMaximum = 512
        /// The number of rows that an operator collects before it passes them on; at least 1.
        public var batchRowCount = 1024
        /// A batch also ends once its new values take so many bytes. A small limit of the query lowers it.
        package var batchByteCount = 4 << 20
        /// Whether plans look up entities in indexes, and in hash tables of their own.
        public var usesIndexes = true
        /// Whether the planner applies any of its rules.
        public var mergesRows = true
        package var disabledRules: Set<PlanRule> = []
        package var extensions = ExtensionCatalog.empty
        /// See ``ServerOperations/answersAsNeo4j``.
        package var answersAsNeo4j: Bool = false
        package var defaultsToCypher25: Bool = false
        /// Whether rules are counted and verified for all plans, as they are for EXPLAIN.
        package var tracesRules = checksInvariants
        package var costModel: any CostModel = StandardCostModel()
        /// Roughly the most memory of all plans that are kept, in bytes.
        package var planCacheByteCountMaximum = 128 << 20
        /// Each engine has its own.
        var statistics = GraphStatistics()
        /// The element at which a MATCH begins if it has the choice, by its number in the pattern; nil for the
        /// cheapest.
        public var forcedStart: Int?
        /// From this many rows on, a batch is computed as vectors; at least 1.
        package var vectorRowCountMinimum = 8
        /// A pattern that begins with so many nodes or more is planned with samples of the graph.
        package var sampledRowCountMinimum = 1000
        /// The work that a dependent join may spend on a node before its rows have earned it. With it, tests reach the tables
        /// in small graphs.
        package var joinHeadStart = 0
        /// A pipeline asks for other threads when its first morsels have taken so long.
        package var helpAfterNanoseconds: UInt64 = 150_000
        /// Whether a plan may rely on facts about the graph that each execution has to check.
        var makesAssumptions = true
        /// For one of the ``PlanVariants``, whether each parameter that the query tests is null.
        var nullParameters: [CodeUnitKey: Bool]?
        public init() {}
    }

    /// The text and dialect of a query. Texts are compared by code units, because `String` treats some different texts
    /// as equal.
    private struct Key: Hashable {
        let text: String
        /// nil for the key of a composed statement, which no text of a client must find.
        let dialect: Dialect?
        private let textHash: UInt64

        init(_ text: String, _ dialect: Dialect?) {
            self.text = text
            self.dialect = dialect
            var text = text
            textHash = text.withUTF8 { Key.hash(UnsafeRawBufferPointer($0)) }
        }

        /// Hashes eight bytes at a time. The dictionary hashes the result again with a secret key; this only makes its
        /// input shorter.
        private static func hash(_ bytes: UnsafeRawBufferPointer) -> UInt64 {
            var hash = UInt64(bytes.count) &* 0x9E37_79B9_7F4A_7C15
            var offset = 0
            while offset + 8 <= bytes.count {
                let word = bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
                let product = (hash ^ word).multipliedFullWidth(by: 0xA076_1D64_78BD_642F)
                hash = product.high ^ product.low ^ word
                offset += 8
            }
            while offset < bytes.count {
                hash = (hash ^ UInt64(bytes[offset])) &* 0x1000_0000_01B3
                offset += 1
            }
            return hash
        }

        static func == (a: Key, b: Key) -> Bool {
            a.textHash == b.textHash && a.dialect == b.dialect && codeUnitsEqual(a.text, b.text)
        }

        func hash(into hasher: inout Hasher) { hasher.combine(textHash) }

        /// Its place among the ``Cache/latest`` plans.
        var place: Int { Int((textHash >> 8) % UInt64(Cache.placeCount)) }
    }

    /// The cache has two generations. A plan that is used again moves to the younger one. The older one is dropped as a
    /// whole.
    private struct Cache {
        var young: [Key: PreparedQuery] = [:]
        var old: [Key: PreparedQuery] = [:]
        var youngByteCount = 0
        /// Some of the young plans: for each place the one that was used last. These are found without a second hash.
        var latest = ContiguousArray<(key: Key, query: PreparedQuery)?>(repeating: nil, count: placeCount)
        static var placeCount: Int { 64 }
    }

    private let cache = BriefMutex(Cache())
    /// The queries that run now.
    public let running: RunningQueries
    private let generations: PlanGenerations
    private let generationCapacity: Int
    private let options: Options
    private let allowance: IdleAllowance

    public convenience init(_ options: Options = Options()) { self.init(options, beside: nil) }

    /// - Parameter other: an engine of the same server, with which this one shares the memory for plans.
    package init(_ options: Options, beside other: QueryEngine?) {
        var options = options
        options.statistics = GraphStatistics()
        self.options = options
        allowance = IdleAllowance(countMaximum: options.idleExecutionCountMaximum)
        generationCapacity = max(1, options.planCacheCapacity / 2)
        running = RunningQueries(beside: other?.running)
        generations = other?.generations ?? PlanGenerations(byteCountMaximum: options.planCacheByteCountMaximum)
        generations.add(self)
    }

    /// - Parameter planCacheCapacity: the most plans that are kept. When the cache is full, the less recently used half
    ///   is dropped.
    public convenience init(planCacheCapacity: Int) {
        var options = Options()
        options.planCacheCapacity = planCacheCapacity
        self.init(options)
    }

    /// Returns the plan of a query, from the cache or newly made with the counts of `transaction`.
    ///
    /// - Parameter earlier: the query's plan, if the caller has it: the engine uses it while it still fits the graph.
    /// - Throws: `.syntaxError`, with line, column and caret, for every error that can be found before the query runs.
    public func prepare(
        _ text: String, dialect: Dialect, over transaction: Transaction, known earlier: PreparedQuery? = nil
    ) throws(GraphError) -> PreparedQuery {
        if let earlier, isCurrent(earlier, transaction) { return earlier }
        var text = text
        text.makeContiguousUTF8()
        // Plans of long texts are large, and such texts are rarely repeated.
        guard text.utf8.count <= options.cachedTextByteCountMaximum else { return try plan(text, dialect, transaction) }
        let key = Key(text, dialect)
        if let known = known(key, transaction) { return known }
        return keep(try plan(text, dialect, transaction), as: key)
    }

    /// The same for a statement that the server has put together.
    package func prepare(_ statement: ComposedStatement, over transaction: Transaction) throws(GraphError)
        -> PreparedQuery
    {
        let key = Key(statement.key, nil)
        if let known = known(key, transaction) { return known }
        var memory = MemoryMeter(.queries, in: transaction.memory)
        try memory.resize(to: Parser.byteCountMaximum(forTextOf: statement.key.utf8.count))
        defer { withExtendedLifetime(memory) {} }
        return keep(try PreparedQuery(statement.makeQuery(), over: transaction, options, running, allowance), as: key)
    }

    private func keep(_ prepared: PreparedQuery, as key: Key) -> PreparedQuery {
        if !prepared.isCacheable || prepared.byteCount > options.planCacheByteCountMaximum / 2 { return prepared }
        let crowded = cache.withLock { cache -> Cache? in
            insert(prepared, key, into: &cache)
            return allowance.isUsedUp ? cache : nil
        }
        // The idle executions of old queries must not use up the allowance for new ones.
        if let crowded { dropIdleExecutions(of: crowded) }
        generations.ageIfFull()
        return prepared
    }

    /// The same under a statement's time limit. While it is planned, it can be listed and terminated.
    package func prepare(
        _ text: String, dialect: Dialect, control: ExecutionControl, over transaction: Transaction,
        known earlier: PreparedQuery? = nil
    ) throws(GraphError) -> PreparedQuery {
        if let earlier, isCurrent(earlier, transaction) { return earlier }
        transaction.cancellation = control
        defer { transaction.cancellation = nil }
        return try prepare(text, dialect: dialect, over: transaction)
    }

    /// The plan of a query that was prepared before. nil when it is no longer kept, or would have to be made again.
    public func prepared(_ text: String, dialect: Dialect, over transaction: Transaction) -> PreparedQuery? {
        guard text.utf8.count <= options.cachedTextByteCountMaximum else { return nil }
        return known(Key(text, dialect), transaction)
    }

    func agePlans() {
        // The dropped plans are freed outside of the lock.
        _ = cache.withLock { cache in
            let aged = Cache(old: cache.young)
            return exchange(&cache, with: aged)
        }
    }

    /// Returns how many there were.
    func clearPlans() -> Int {
        let dropped = cache.withLock { exchange(&$0, with: Cache()) }
        return dropped.young.count + dropped.old.count
    }

    private func known(_ key: Key, _ transaction: Transaction) -> PreparedQuery? {
        guard let query = cache.withLock({ find(key, in: &$0) }), isCurrent(query, transaction) else { return nil }
        return query
    }

    private func plan(
        _ text: String, _ dialect: Dialect, _ transaction: Transaction
    ) throws(GraphError) -> PreparedQuery {
        let control = transaction.cancellation as? ExecutionControl
        var memory = MemoryMeter(.queries, in: transaction.memory)
        let query = try Parser.parse(
            text, dialect: dialect, isCypher25: options.defaultsToCypher25, answersAsNeo4j: options.answersAsNeo4j
        ) { byteCount throws(GraphError) in
            try control?.check()
            try memory.resize(to: byteCount)
        }
        // Before any other refusal, because applications go by this one.
        if query.databaseCommand?.changesCatalog == true { try control?.policy.requireCommands() }
        func plan() throws(GraphError) -> PreparedQuery {
            let prepared = try PreparedQuery(query, over: transaction, options, running, allowance)
            if text.utf8.count > options.cachedTextByteCountMaximum, let reservation = memory.reservation {
                _ = prepared.reservation.storeIfNil(reservation)
            }
            return prepared
        }
        guard let control else { return try plan() }
        return try running.tracking(String(decoding: query.source, as: UTF8.self), control, plan)
    }

    private func dropIdleExecutions(of cache: Cache) {
        for query in cache.old.values { query.dropIdleExecutions() }
        if !allowance.isUsedUp { return }
        for query in cache.young.values { query.dropIdleExecutions() }
    }

    private func find(_ key: Key, in cache: inout Cache) -> PreparedQuery? {
        if let latest = cache.latest[key.place], latest.key == key { return latest.query }
        if let query = cache.young[key] {
            cache.latest[key.place] = (key, query)
            return query
        }
        guard let query = cache.old.removeValue(forKey: key) else { return nil }
        insert(query, key, into: &cache)
        return query
    }

    private func insert(_ query: PreparedQuery, _ key: Key, into cache: inout Cache) {
        cache.youngByteCount -= cache.young.removeValue(forKey: key)?.byteCount ?? 0
        if cache.young.count >= generationCapacity
            || cache.youngByteCount + query.byteCount > options.planCacheByteCountMaximum / 2
        {
            cache = Cache(old: cache.young)
        }
        cache.youngByteCount += query.byteCount
        generations.count(byteCount: query.byteCount)
        cache.young[key] = query
        cache.latest[key.place] = (key, query)
    }

    /// Whether the graph still has roughly the statistics for which the plan was made, and the same indexes.
    private func isCurrent(_ query: PreparedQuery, _ transaction: Transaction) -> Bool {
        if query.plannedIndexesVersion != transaction.readableIndexesVersion { return false }
        let (before, now) = (query.plannedNodeCount + 100, transaction.estimatedNodeCount + 100)
        return now < before * 8 && before < now * 8 && !query.plannedCounts.contains { $0.hasDrifted(in: transaction) }
    }
}
