package import Authentication
package import Database
internal import FileSystem
package import GraphModel
internal import NIOCore
package import Security
internal import Storage
internal import Synchronization

/// The transactions that clients hold open between requests, by id. Bounded; who does not come back in time is rolled
/// back, and its locks are released.
package final class OpenTransactions: Sendable {
    package struct Limits: Sendable {
        /// How long a transaction may be left alone.
        package var timeout: Milliseconds
        package var countMaximum: Int

        package init(timeout: Milliseconds = 60_000, countMaximum: Int = 1000) {
            self.timeout = timeout
            self.countMaximum = countMaximum
        }
    }

    private struct Entry {
        var transaction: DetachedTransaction
        /// The one of its path.
        let database: DatabaseID
        /// Where its first statement has taken it; nil before that.
        var destination: Database?
        /// The user who has begun it; empty while authentication is off.
        let user: String
        /// The user in whose name it runs, if that is another one.
        let impersonated: String?
        let permit: TransactionQuota.Permit?
        /// Whether its client opened it for reading.
        let isReadOnly: Bool
        /// Whether its statements may commit batches of their own.
        let isImplicit: Bool
        /// On the clock; counts while no request uses the transaction.
        var deadline: UInt64
        var isInUse: Bool
    }

    private struct State {
        var entries: [UInt64: Entry] = [:]
        /// Those that are being begun and have no entry yet.
        var reservedCount = 0
        var isClosed = false
        var counts = Counts()
    }

    /// Since the start.
    package struct Counts: Sendable {
        package var open = 0
        /// Rolled back since nobody came back for them.
        package var expired = 0
    }

    package let limits: Limits
    private let now: @Sendable () -> UInt64
    private let state = Mutex(State())

    /// Greatest id: JSON readers hold it exactly. Ids are drawn at random, since another member of a cluster must not take
    /// a request for one of its own transactions.
    private static let idMaximum: UInt64 = 1 << 53
    /// In a cluster, the remainder of an id by this number is that of its member's.
    private static let memberModulus: UInt64 = 1 << 12

    private static func drawID(at member: MemberID?) -> UInt64 {
        guard let member else { return .random(in: 1...idMaximum) }
        return .random(in: 1..<idMaximum / memberModulus) * memberModulus + UInt64(member.rawValue) % memberModulus
    }

    /// The other member at which a transaction was begun. nil unless the cluster has databases for which it passes requests on.
    static func otherOwner(of id: UInt64, _ databases: DatabaseRegistry) -> MemberID? {
        func owns(_ member: MemberID) -> Bool { UInt64(member.rawValue) % memberModulus == id % memberModulus }
        guard let member = databases.ofMember, !owns(member.memberID), databases.catalog.hasAllocations else {
            return nil
        }
        return member.memberIDs.first(where: owns)
    }

    /// - Parameter now: nanoseconds on a clock that never goes back.
    package init(
        _ limits: Limits = Limits(), now: @escaping @Sendable () -> UInt64 = monotonicNanoseconds
    ) {
        self.limits = limits
        self.now = now
    }

    package var count: Int { state.withLock { $0.entries.count } }

    package var counts: Counts {
        state.withLock { state in
            var counts = state.counts
            counts.open = state.entries.count
            return counts
        }
    }

    /// Begins one, in use by the caller.
    ///
    /// - Parameters:
    ///   - isReadOnly: for ``isReadOnly(_:)``.
    ///   - isImplicit: for ``isImplicit(_:)``.
    ///   - permit: is held until the transaction has ended.
    /// - Throws: `.overloaded` when too many are open, `.unavailable` after ``close()``, and what beginning throws.
    package func begin(
        _ request: Database.RequestOptions, in database: Database, isReadOnly: Bool = false, isImplicit: Bool = false,
        permit: TransactionQuota.Permit? = nil
    ) async throws(GraphError) -> (id: UInt64, transaction: DetachedTransaction) {
        try state.withLock { state throws(GraphError) in
            if state.isClosed { throw GraphError(.unavailable, "this server is stopping: it begins no transactions") }
            guard state.entries.count + state.reservedCount < limits.countMaximum else {
                throw GraphError(
                    .overloaded, "\(limits.countMaximum) transactions are open already: end them, or try again later")
            }
            state.reservedCount += 1
        }
        do throws(GraphError) {
            try await database.waitUntilReady(for: request)
            let transaction = try database.beginInteractive(request)
            let member = database.context.databases.ofMember?.memberID
            let impersonator = request.access.impersonator
            let id = state.withLock { state in
                state.reservedCount -= 1
                var id: UInt64
                repeat { id = Self.drawID(at: member) } while state.entries[id] != nil
                state.entries[id] = Entry(
                    transaction: transaction, database: database.id, user: impersonator ?? request.access.user,
                    impersonated: impersonator == nil ? nil : request.access.user, permit: permit,
                    isReadOnly: isReadOnly,
                    isImplicit: isImplicit,
                    deadline: .max,
                    isInUse: true)
                return id
            }
            return (id, transaction)
        } catch {
            state.withLock { $0.reservedCount -= 1 }
            throw error
        }
    }

    /// One that is open, in use by the caller from now on.
    ///
    /// - Parameter access: of the client that asks.
    /// - Throws: `.transactionNotFound` for one that is not, or belongs to another user or database,
    ///   `.transactionConfined` while another request uses it.
    package func use(_ id: UInt64?, in database: Database, by access: Access = .unrestricted) throws(GraphError)
        -> DetachedTransaction
    {
        expire()
        return try state.withLock { state throws(GraphError) in
            guard let id, var entry = state.entries[id], entry.user == access.user, entry.database == database.id else {
                throw GraphError(
                    .transactionNotFound,
                    "there is no such open transaction here: it may have ended, taken longer than \(limits.timeout) between two requests, or be another server's"
                )
            }
            if entry.isInUse {
                throw GraphError(
                    .transactionConfined,
                    "another request uses this transaction right now: a transaction does one thing at a time")
            }
            entry.isInUse = true
            state.entries[id] = entry
            return entry.transaction
        }
    }

    /// Takes a request to the database in which a transaction runs that the caller uses. The first statement chooses that one,
    /// and the transaction begins anew there.
    ///
    /// - Returns: the transaction from now on.
    func follow(
        _ id: UInt64, _ statements: [StatementInput], _ request: inout DirectedRequest
    ) throws(GraphError) -> DetachedTransaction {
        guard var entry = state.withLock({ $0.entries[id] }) else {
            throw GraphError(.transactionClosed, "this transaction has ended: begin another one")
        }
        try request.follow(statements, to: entry.destination)
        if entry.destination == nil, !statements.isEmpty {
            if request.hasMoved {
                try entry.transaction.rollBack()
                entry.transaction = try request.database.beginInteractive(request.options)
            }
            entry.destination = request.database
            state.withLock { [entry] in $0.entries[id] = entry }
        }
        return entry.transaction
    }

    /// Whether the client of one that is open began it for reading only.
    func isReadOnly(_ id: UInt64) -> Bool { state.withLock { $0.entries[id]?.isReadOnly ?? false } }

    /// Whether the client of one that is open lets its statements commit batches of their own.
    func isImplicit(_ id: UInt64) -> Bool { state.withLock { $0.entries[id]?.isImplicit ?? false } }

    /// The user in whose name one that is open runs, if that is not the one who began it.
    func impersonated(in id: UInt64) -> String? { state.withLock { $0.entries[id]?.impersonated } }

    /// Ends the use of one that stays open. The milliseconds that are left for the next request.
    package func giveBack(_ id: UInt64) -> Milliseconds {
        let deadline = now() + limits.timeout.rawValue * 1_000_000
        let isClosed = state.withLock { state in
            state.entries[id]?.deadline = deadline
            state.entries[id]?.isInUse = false
            return state.isClosed
        }
        if isClosed { close() }
        return limits.timeout
    }

    /// Forgets one that has ended.
    package func remove(_ id: UInt64) { state.withLock { _ = $0.entries.removeValue(forKey: id) } }

    /// Rolls back those whose time is over. Costs next to nothing when there are none.
    package func expire() {
        let now = now()
        rollBack { $0.deadline <= now }
    }

    /// Looks once a second, until all this is gone or closed.
    func expireRegularly(on eventLoop: any EventLoop) {
        eventLoop.scheduleRepeatedTask(initialDelay: .seconds(1), delay: .seconds(1)) { [weak self] task in
            guard let self, !state.withLock({ $0.isClosed }) else { return task.cancel() }
            expire()
        }
    }

    /// Rolls back all that no request uses, and the others once none does any more; begins no more.
    package func close() {
        state.withLock { $0.isClosed = true }
        rollBack { _ in true }
    }

    private func rollBack(_ isOver: (Entry) -> Bool) {
        let over = state.withLock { state in
            let over = state.entries.filter { !$0.value.isInUse && isOver($0.value) }
            for id in over.keys { state.entries[id] = nil }
            state.counts.expired += over.count
            return over.values.map(\.transaction)
        }
        // Nobody has found it since, so nobody uses it.
        for transaction in over { try? transaction.rollBack() }
    }
}

extension ErrorCode {
    package static let transactionNotFound = ErrorCode(
        "Neo.ClientError.Transaction.TransactionNotFound", httpStatus: 404, legacyException: "NotFoundException")
}
