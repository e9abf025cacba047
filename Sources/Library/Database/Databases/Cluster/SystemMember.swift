internal import Coordination
internal import FileSystem
internal import GraphModel
internal import Replication
internal import Storage

/// The database `system` at one member, and the steps of ``SystemFounding`` in a cluster. Used by one thread at a time.
///
/// | who | does | when |
/// | --- | --- | --- |
/// | each member | opens `system` | the default store has handed over, or is about to |
/// | its master | commits its first transaction | it is replicated |
/// | each member | offers it | it has the catalog |
/// | the master of the default database | commits that it has handed over | the members that are heard offer `system` |
struct SystemMember {
    /// So long a member that is heard is waited for.
    private static let patience: Milliseconds = 5000

    private let group: MemberGroup
    private let founding: SystemFounding
    private let onFailure: @Sendable (GraphError) -> Void
    /// nil while the default store has the users.
    private(set) var member: ClusterMember?
    private(set) var hasStarted: Bool = false

    /// - Parameter onFailure: called when `system` has failed, without which the process cannot go on.
    init(in group: MemberGroup, _ founding: SystemFounding, onFailure: @escaping @Sendable (GraphError) -> Void) {
        self.group = group
        self.founding = founding
        self.onFailure = onFailure
    }

    private var isOffered: Bool { founding.defaultDatabase.context.databases.system != nil }

    /// Opens, starts and offers it, as far as that is due.
    mutating func keepOpen() throws(GraphError) {
        let role = group.defaultRole
        let directories = founding.directories
        if member != nil, role == .standard, !directories.holdsStore(.system) {
            // The default store goes on alone.
            member = nil
            hasStarted = false
            return group.close(.system)
        }
        if member == nil {
            guard role ?? .standard != .standard || directories.holdsStore(.system) else { return }
            let note: @Sendable (NoteLevel, String) -> Void = { [founding] in founding.note($0, "system: \($1)") }
            member = try group.open(
                .system, in: directories, mayBeginEmpty: role == .handingOver, note: note, onFailure: onFailure)
        }
        guard let member else { return }
        if !hasStarted, group.mayStartOthers {
            hasStarted = true
            do throws(GraphError) { try group.start(member) } catch {
                onFailure(error)
                throw error
            }
        }
        if !isOffered, let store = try? member.readableStore(), Catalog(of: store).role == .system {
            _ = Database(member, beside: founding.defaultDatabase, as: .system)
        }
    }

    /// Makes the commits that fall to this member.
    func moveAdministration() throws(GraphError) {
        guard let member, hasStarted, let store = try? group.home.readableStore() else { return }
        let role = Catalog(of: store).role
        let isDefaultMaster = group.home.commitsNow
        if isOffered {
            let isOfferedByAll = group.expected.allSatisfy { group.presences[$0]?.reports[.system]?.isServing == true }
            if role != .handedOver, isDefaultMaster, isOfferedByAll || hasWaited(member) {
                try founding.handOver(from: store)
            }
        } else if role == .handingOver, isReplicated(member) {
            try SystemFounding.copy(from: store, to: member)
        } else if role == .handedOver, isDefaultMaster, isNowhere(member) {
            try founding.goOnAlone()
        }
    }

    private func hasWaited(_ member: ClusterMember) -> Bool {
        member.current.startedAt.map { .now >= $0 + Self.patience } ?? false
    }

    /// Whether this member is its master, and its first write would be as safe as one of the default database.
    private func isReplicated(_ member: ClusterMember) -> Bool {
        guard member.commitsNow else { return false }
        let syncSet = member.current.syncSet
        let conditions = group.shared.conditions
        let hasAll = conditions.membership.electable.allSatisfy {
            syncSet.contains($0) || conditions.absent.contains($0)
        }
        let hasMajority = syncSet.count >= Quorum.write(group.home.current.syncSet.count)
        return hasMajority && (hasAll || hasWaited(member))
    }

    /// Whether all members have told the coordinators that they have no store of it, and it was never founded.
    private func isNowhere(_ member: ClusterMember) -> Bool {
        let snapshot = member.current
        let empty = snapshot.members.filter { $0.storeID == .none }.map(\.id)
        let members = group.home.current.members.map(\.id)
        return snapshot.storeID == StoreID.none && members.allSatisfy(empty.contains) && hasWaited(member)
    }
}

extension MemberGroup {
    /// nil while there is no default store to read.
    var defaultRole: StoreRole? { (try? home.readableStore()).map { Catalog(of: $0).role } }
}
