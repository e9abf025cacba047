internal import FileSystem
internal import GraphModel

/// Holds the locks that have a single holder and that nobody else has asked for. These are nearly all. They are spread
/// over 64 stripes with a mutex each, because the single mutex of the ``LockTable`` would be taken by every commit of
/// every thread.
///
/// When a second session asks for a lock, it moves to the table, and a mark stays here. While there is a mark, only the
/// table counts. Deadlock detection need not know the locks here, because nobody waits for them.
final class UncontendedLocks: Sendable {
    enum Claim {
        /// The session has the lock now, and did not have it before.
        case isNew
        /// The session had the lock already.
        case isHeld
        /// Another session holds the lock, or it is in the table.
        case isContended
    }

    struct Holder {
        let session: LockSessionID
        var mode: LockMode
    }

    /// The locked entities of a stripe, by the bits of their keys. The element nil is a mark: the lock is in the table.
    private typealias Places = IDMap<Holder?>

    private final class Stripe: Sendable {
        let places = BriefMutex(Places())
    }

    private let stripes: [Stripe]

    init() { stripes = (0..<64).map { _ in Stripe() } }

    private func withPlaces<R>(of key: LockTable.Key, _ body: (inout sending Places) -> sending R) -> R {
        stripes[key.stripe].places.withLock(body)
    }

    /// Takes a lock that is free or belongs to the session already.
    func claim(_ key: LockTable.Key, _ mode: LockMode, for session: LockSessionID) -> Claim {
        withPlaces(of: key) { Self.claim(key, mode, for: session, in: &$0) }
    }

    /// The same for many, up to the first one that is contended. Returns whether there was none.
    ///
    /// - Parameter held: gets those that are new.
    func claim(_ keys: [LockTable.Key], _ mode: LockMode, for session: LockSessionID, held: inout [LockTable.Key])
        -> Bool
    {
        var next = 0
        while next < keys.count {
            // Neighbouring ids share a stripe.
            let stripe = keys[next].stripe
            let areGranted = withPlaces(of: keys[next]) { places in
                while next < keys.count, keys[next].stripe == stripe {
                    let claim = Self.claim(keys[next], mode, for: session, in: &places)
                    if claim == .isContended { return false }
                    if claim == .isNew { held.append(keys[next]) }
                    next += 1
                }
                return true
            }
            if !areGranted { return false }
        }
        return true
    }

    @inline(__always)
    private static func claim(
        _ key: LockTable.Key, _ mode: LockMode, for session: LockSessionID, in places: inout Places
    ) -> Claim {
        guard let index = places.index(of: key.bits) else {
            _ = places.add(key.bits, Holder(session: session, mode: mode))
            return .isNew
        }
        guard let holder = places[at: index], holder.session == session else { return .isContended }
        places[at: index]?.mode = holder.mode.joined(with: mode)
        return .isHeld
    }

    /// Whether a lock is free or belongs to the session. Returns false when it is in the table.
    func isFree(_ key: LockTable.Key, for session: LockSessionID) -> Bool {
        withPlaces(of: key) { places in
            guard let place = places[key.bits] else { return true }
            return place.map { $0.session == session } ?? false
        }
    }

    /// Whether a session would have to wait; nil when the lock is in the table.
    func isBlocked(_ key: LockTable.Key, _ mode: LockMode, for session: LockSessionID?) -> Bool? {
        withPlaces(of: key) { places in
            guard let place = places[key.bits] else { return false }
            return place.map { $0.session != session && !$0.mode.allows(mode) }
        }
    }

    /// Releases the locks of a session. Returns the keys of those that are in the table.
    func release(_ keys: [LockTable.Key], of session: LockSessionID) -> [LockTable.Key] {
        // A bit for each stripe that had only locks of this session. A large transaction mostly has many to itself.
        var emptied: UInt64 = 0
        for index in keys.count > 4 * stripes.count ? stripes.indices : 0..<0 {
            stripes[index].places.withLock { places in
                guard places.entries.allSatisfy({ $0.element?.session == session }) else { return }
                places.removeAll()
                emptied |= 1 << index
            }
        }
        // The newest first: the last entry of a stripe leaves no gap that another one has to fill.
        return keys.reversed().filter { emptied >> $0.stripe & 1 == 0 && !release($0, of: session) }
    }

    /// Returns false when the lock is in the table.
    private func release(_ key: LockTable.Key, of session: LockSessionID) -> Bool {
        withPlaces(of: key) { places in
            guard let index = places.index(of: key.bits) else { return true }
            guard let holder = places[at: index] else { return false }
            if holder.session == session { places.remove(at: index) }
            return true
        }
    }

    // MARK: Within the table's mutex

    /// Moves a lock to the table by leaving a mark. Returns its holder, which the caller must enter in the table.
    func mark(_ key: LockTable.Key) -> Holder? {
        withPlaces(of: key) { places in
            let holder = places[key.bits] ?? nil
            places.set(key.bits, nil)
            return holder
        }
    }

    /// Removes the mark, once the table no longer has the lock.
    func unmark(_ key: LockTable.Key) {
        withPlaces(of: key) { places in
            if let index = places.index(of: key.bits), places[at: index] == nil { places.remove(at: index) }
        }
    }

    /// The locks that are not in the table.
    func listing(countMaximum: Int) -> [LockManager.Lock] {
        var locks: [LockManager.Lock] = []
        for stripe in stripes {
            stripe.places.withLock { places in
                for case (let bits, let holder?) in places.entries.prefix(max(0, countMaximum - locks.count)) {
                    let entity = LockTable.Key(bits: bits).entity
                    locks.append(.init(entity: entity, mode: holder.mode, holders: [holder.session], waiters: []))
                }
            }
        }
        return locks
    }

    /// Whether no entity is locked, neither here nor in the table.
    var isEmpty: Bool { stripes.allSatisfy { $0.places.withLock { $0.isEmpty } } }
    /// The number of locked entities, here and in the table.
    var count: Int { stripes.reduce(0) { $0 + $1.places.withLock { $0.count } } }
}

extension LockTable.Key {
    /// The number of the stripe, 0 to 63. Keys that lie side by side in an ``IDMap`` have the same one.
    fileprivate var stripe: Int { Int(truncatingIfNeeded: ((bits >> 6) &* 0x9E37_79B9_7F4A_7C15) >> 58) }
}
