internal import GraphModel

/// How many databases of a member may copy their stores, and find their masters, at once.
///
/// Too many awake databases keep each other from electing and from resting.
struct Admission {
    /// A member serves four copies at once, and one is left for a backup.
    private static let copyCountMaximum: Int = 3
    /// The sum of the weights of the databases that are finding their masters.
    private static let weightMaximum: Int = 32
    /// So long a database counts for these limits, unless it rests or has its store before.
    static let youth: Milliseconds = 2000
    /// One that takes longer counts more, but only for so long: it may have clients, or need members that are down.
    private static let patience: Milliseconds = 30_000
    private static let overdueWeight: Int = 3

    private var copyCount: Int = 0
    private var weight: Int = 0

    init(_ open: some Sequence<OpenDatabase>, _ state: SiteState) {
        guard let cluster = state.cluster else { return }
        let others = cluster.members.filter { $0.id != cluster.ownID }
        let heardCount = others.count { cluster.lastHeardAt[$0.id].map { state.now < $0 + Self.patience } ?? false }
        for database in open {
            let isAboutToCopy = state.now < database.openedAt + Self.youth
            if !database.hasStore, database.isCopying || isAboutToCopy { copyCount += 1 }
            guard let startedAt = database.startedAt, state.now < startedAt + Self.patience, !database.isResting else {
                continue
            }
            let shouldRest = heardCount == others.count && !database.hasClients
            let isOverdue = database.hasMaster ? shouldRest : heardCount > 0
            if state.now < startedAt + Self.youth {
                weight += 1
            } else if isOverdue {
                weight += Self.overdueWeight
            }
        }
    }

    /// Whether a store is being copied, or a copy is about to begin.
    var isCopying: Bool { copyCount > 0 }

    mutating func admitCopy() -> Bool {
        guard copyCount < Self.copyCountMaximum else { return false }
        copyCount += 1
        return true
    }

    /// - Parameter isUrgent: then it starts in any case.
    mutating func admitStart(isUrgent: Bool) -> Bool {
        guard weight < Self.weightMaximum || isUrgent else { return false }
        weight += 1
        return true
    }
}
