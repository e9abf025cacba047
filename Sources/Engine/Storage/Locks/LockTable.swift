public import GraphModel

/// How strongly an entity is locked.
///
/// | held | others may have |
/// | --- | --- |
/// | `.shared` | `.shared` |
/// | `.attaching` | `.attaching` |
/// | `.exclusive` | nothing |
public enum LockMode: UInt8, Sendable, CaseIterable {
    /// An explicit read lock: nobody can change the entity while it is held.
    case shared
    /// The holder adds relationships to the node or removes some. Others may do the same at the same time, because
    /// relationships do not depend on each other. So many transactions can write at a node with millions of
    /// relationships. All other writers have to wait.
    case attaching
    /// Nobody else can lock the entity.
    case exclusive

    func allows(_ other: LockMode) -> Bool { self == other && self != .exclusive }

    /// The weakest mode that includes both.
    func joined(with other: LockMode) -> LockMode { self == other ? self : .exclusive }
}

/// Identifies a holder of locks: a transaction of this process or, on a master, one of another member. An id is never
/// used again within a table.
public struct LockSessionID: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64
    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
    public static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
    public var description: String { "session \(rawValue)" }
}

/// A deadlock: each session waits for the next one, and the last waits for the first.
public struct LockCycle: Sendable, Equatable, CustomStringConvertible {
    public struct Link: Sendable, Equatable {
        public let session: LockSessionID
        public let waitsFor: EntityID
        public let mode: LockMode
    }
    /// The first link is the session whose request was refused.
    public let links: [Link]

    public var description: String {
        let steps = links.map { "\($0.session) waits for \(LockTable.Key($0.waitsFor))" }
        return steps.joined(separator: ", held by ") + ", held by \(links.first?.session.description ?? "")"
    }
}

/// Decides who holds which lock and who waits. This is the whole locking protocol as a value: it never blocks, reads no
/// clock and does no I/O. ``LockManager`` makes sessions wait and wakes them.
///
/// - Requests for an entity are granted in the order in which they came. There is one exception: a holder that wants a
///   stronger mode goes before sessions that hold nothing, because these could never be granted first.
/// - There are no deadlocks. Before a session begins to wait, the graph of waiting sessions is searched (Holt 1972). A
///   request that would close a cycle is refused.
package struct LockTable: Sendable {
    package enum Outcome: Sendable, Equatable {
        /// The session holds the lock, now or since before.
        case granted
        /// The session is in the queue. It must not ask for another lock until its wait has ended: either
        /// ``release(_:)`` or ``cancelWait(_:)`` of another session returns its id, or it cancels the wait itself.
        case waits
        /// Waiting would never end. Nothing has changed.
        case deadlock(LockCycle)
    }

    private struct Waiter {
        let session: LockSessionID
        let mode: LockMode
    }

    /// An entity that is locked. All holders have the same mode, because different modes exclude each other.
    private struct Entry {
        var mode: LockMode
        var first: LockSessionID
        var rest: [LockSessionID] = []
        /// The queue. Holders that want a stronger mode come first, then all others in the order in which they came.
        var waiters: [Waiter] = []
        /// How many of ``waiters`` are holders that want a stronger mode.
        var upgradingCount = 0

        func isHeld(by session: LockSessionID) -> Bool { first == session || rest.contains(session) }

        func forEachHolder(_ body: (LockSessionID) -> Void) {
            body(first)
            for session in rest { body(session) }
        }
    }

    private struct Session {
        var held: [Key] = []
        var waitsFor: Key?
    }

    /// An entity in a single word.
    package struct Key: Hashable, Sendable {
        let bits: UInt64

        init(bits: UInt64) { self.bits = bits }
        package init(_ node: NodeID) { bits = node.rawValue << 1 }
        package init(_ relationship: RelationshipID) { bits = relationship.rawValue << 1 | 1 }

        package init(_ entity: EntityID) {
            switch entity {
            case .node(let id): self.init(id)
            case .relationship(let id): self.init(id)
            }
        }

        package var entity: EntityID {
            bits & 1 == 0 ? .node(NodeID(bits >> 1)) : .relationship(RelationshipID(bits >> 1))
        }
    }

    private var entries: [Key: Entry] = [:]
    private var sessions: [LockSessionID: Session] = [:]

    package init() {}

    /// The number of locked entities.
    package var lockedCount: Int { entries.count }
    package var waitingCount: Int { sessions.values.count { $0.waitsFor != nil } }

    var listing: [LockManager.Lock] {
        entries.map {
            .init(
                entity: $0.entity, mode: $1.mode, holders: [$1.first] + $1.rest,
                waiters: $1.waiters.map { ($0.session, 0) })
        }
    }

    func isLocked(_ key: Key) -> Bool { entries[key] != nil }

    /// Whether a session would have to wait. nil stands for one that holds nothing.
    func isBlocked(_ key: Key, _ mode: LockMode, for session: LockSessionID?) -> Bool {
        guard let entry = entries[key] else { return false }
        if let session, entry.isHeld(by: session) { return !entry.rest.isEmpty && !entry.mode.allows(mode) }
        return !entry.waiters.isEmpty || !entry.mode.allows(mode)
    }

    /// The lock that a session waits for, and the others that hold it.
    func wait(of session: LockSessionID) -> (key: Key, holders: [LockSessionID])? {
        guard let key = sessions[session]?.waitsFor, let entry = entries[key] else { return nil }
        return (key, ([entry.first] + entry.rest).filter { $0 != session })
    }

    /// The mode in which a session holds a lock; nil when it does not hold it.
    package func mode(of key: Key, heldBy session: LockSessionID) -> LockMode? {
        guard let entry = entries[key], entry.isHeld(by: session) else { return nil }
        return entry.mode
    }

    // MARK: Acquiring

    package mutating func acquire(_ key: Key, _ mode: LockMode, for session: LockSessionID) -> Outcome {
        guard let index = entries.index(forKey: key) else {
            entries[key] = Entry(mode: mode, first: session)
            sessions[session, default: Session()].held.append(key)
            return .granted
        }
        if entries.values[index].isHeld(by: session) {
            let wanted = entries.values[index].mode.joined(with: mode)
            if wanted == entries.values[index].mode { return .granted }
            if entries.values[index].rest.isEmpty {
                entries.values[index].mode = wanted
                return .granted
            }
            let place = entries.values[index].upgradingCount
            entries.values[index].waiters.insert(Waiter(session: session, mode: wanted), at: place)
            entries.values[index].upgradingCount += 1
        } else {
            if entries.values[index].waiters.isEmpty && entries.values[index].mode.allows(mode) {
                entries.values[index].rest.append(session)
                sessions[session, default: Session()].held.append(key)
                return .granted
            }
            entries.values[index].waiters.append(Waiter(session: session, mode: mode))
        }
        sessions[session, default: Session()].waitsFor = key
        // Nobody waits for a session that holds nothing and is the last in its queue.
        if sessions[session]?.held.isEmpty == false, let cycle = findCycle(from: session) {
            // The session was last in its part of the queue, so nobody can have been let in because of it.
            removeWaiter(session, key)
            sessions[session]?.waitsFor = nil
            return .deadlock(cycle)
        }
        checkInvariants(key)
        return .waits
    }

    /// Holders are compatible, the queue agrees with the sessions, and the first waiter cannot be granted yet.
    private func checkInvariants(_ key: Key) {
        guard checksInvariants, let entry = entries[key] else { return }
        invariant(entry.mode != .exclusive || entry.rest.isEmpty, "\(key) has several exclusive holders")
        for (place, waiter) in entry.waiters.enumerated() {
            invariant(sessions[waiter.session]?.waitsFor == key, "\(waiter.session) is in the wrong queue")
            invariant(entry.isHeld(by: waiter.session) == (place < entry.upgradingCount), "upgrades of \(key) go first")
        }
        guard let first = entry.waiters.first?.session else { return }
        invariant(!blockers(of: first).isEmpty, "\(first) waits for \(key), which it could have")
    }

    private mutating func removeWaiter(_ session: LockSessionID, _ key: Key) {
        guard let index = entries.index(forKey: key),
            let place = entries.values[index].waiters.firstIndex(where: { $0.session == session })
        else { return }
        if place < entries.values[index].upgradingCount { entries.values[index].upgradingCount -= 1 }
        entries.values[index].waiters.remove(at: place)
    }

    // MARK: Releasing

    /// Ends a session's wait. It keeps the locks that it holds. Returns the sessions that get a lock because of this,
    /// in the order of their turn.
    package mutating func cancelWait(_ session: LockSessionID) -> [LockSessionID] {
        guard let key = sessions[session]?.waitsFor else { return [] }
        sessions[session]?.waitsFor = nil
        removeWaiter(session, key)
        var granted: [LockSessionID] = []
        grantWaiters(key, &granted)
        return granted
    }

    /// Releases all locks of a session and ends its wait. Returns the sessions that get a lock because of this.
    package mutating func release(_ session: LockSessionID) -> [LockSessionID] {
        var granted = cancelWait(session)
        guard let state = sessions.removeValue(forKey: session) else { return granted }
        for key in state.held {
            guard let index = entries.index(forKey: key) else { continue }
            if entries.values[index].first == session {
                if let other = entries.values[index].rest.popLast() {
                    entries.values[index].first = other
                } else if entries.values[index].waiters.isEmpty {
                    entries.remove(at: index)
                    continue
                } else {
                    handOver(key, index, &granted)
                    continue
                }
            } else {
                entries.values[index].rest.removeAll { $0 == session }
            }
            if !entries.values[index].waiters.isEmpty { grantWaiters(key, &granted) }
        }
        return granted
    }

    /// Makes the first session of the queue the new holder, after the only holder has gone.
    private mutating func handOver(
        _ key: Key, _ index: Dictionary<Key, Entry>.Index, _ granted: inout [LockSessionID]
    ) {
        let next = entries.values[index].waiters.removeFirst()
        entries.values[index].first = next.session
        entries.values[index].mode = next.mode
        entries.values[index].upgradingCount = 0
        becomeHolder(next.session, key, isNew: true, &granted)
        grantWaiters(key, &granted)
    }

    private mutating func becomeHolder(
        _ session: LockSessionID, _ key: Key, isNew: Bool, _ granted: inout [LockSessionID]
    ) {
        sessions[session]?.waitsFor = nil
        if isNew { sessions[session]?.held.append(key) }
        granted.append(session)
    }

    /// Grants the lock to sessions from the head of the queue, as long as their modes allow it.
    private mutating func grantWaiters(_ key: Key, _ granted: inout [LockSessionID]) {
        guard let index = entries.index(forKey: key) else { return }
        defer { checkInvariants(key) }
        while let next = entries.values[index].waiters.first {
            let isUpgrade = entries.values[index].upgradingCount > 0
            if isUpgrade {
                guard entries.values[index].rest.isEmpty, entries.values[index].first == next.session else { return }
                entries.values[index].mode = next.mode
                entries.values[index].upgradingCount -= 1
            } else {
                guard entries.values[index].mode.allows(next.mode) else { return }
                entries.values[index].rest.append(next.session)
            }
            entries.values[index].waiters.removeFirst()
            becomeHolder(next.session, key, isNew: !isUpgrade, &granted)
        }
    }

    // MARK: The wait-for graph

    /// The sessions that a waiting session waits for: holders in a mode that excludes its own, and sessions before it
    /// in the queue that want such a mode.
    package func blockers(of session: LockSessionID) -> [LockSessionID] {
        guard let key = sessions[session]?.waitsFor, let entry = entries[key],
            let place = entry.waiters.firstIndex(where: { $0.session == session })
        else { return [] }
        let mode = entry.waiters[place].mode
        var result: [LockSessionID] = []
        if place < entry.upgradingCount || !entry.mode.allows(mode) {
            entry.forEachHolder { if $0 != session { result.append($0) } }
        }
        for waiter in entry.waiters[..<place] where !waiter.mode.allows(mode) && !result.contains(waiter.session) {
            result.append(waiter.session)
        }
        return result
    }

    /// Searches the graph depth first, from a session that has just begun to wait. A new cycle must contain this
    /// session.
    private func findCycle(from start: LockSessionID) -> LockCycle? {
        var visited: Set<LockSessionID> = [start]
        // The path so far. Each session has the list of those that it waits for and that are still to be searched.
        var path: [(session: LockSessionID, open: [LockSessionID])] = [(start, blockers(of: start))]
        while let last = path.indices.last {
            guard let next = path[last].open.popLast() else {
                path.removeLast()
                continue
            }
            if next == start { return cycle(path.map(\.session)) }
            guard visited.insert(next).inserted, sessions[next]?.waitsFor != nil else { continue }
            path.append((next, blockers(of: next)))
        }
        return nil
    }

    private func cycle(_ path: [LockSessionID]) -> LockCycle {
        LockCycle(
            links: path.compactMap { session in
                guard let key = sessions[session]?.waitsFor,
                    let waiter = entries[key]?.waiters.first(where: { $0.session == session })
                else { return nil }
                return LockCycle.Link(session: session, waitsFor: key.entity, mode: waiter.mode)
            })
    }
}
