internal import GraphModel
internal import Storage

/// Removes the files of destroyed databases at one member, and of those that have moved to others.
///
/// The catalog forgets such a database without waiting for members that are away. So an id that it has given out, and does not
/// know any more, counts as destroyed too. But only if the database has taken part in the cluster here: any other store may
/// be somebody's last copy.
struct DroppedFiles {
    private let directories: DatabaseDirectories
    private let note: @Sendable (NoteLevel, String) -> Void
    /// Those that have files here, as far as they may have to be removed.
    private var present: Set<DatabaseID>
    private var doomed: Set<DatabaseID> = []
    /// Those that have moved. None of them may be opened here until its files are gone.
    private(set) var discarded: Set<DatabaseID>

    init(in directories: DatabaseDirectories, note: @escaping @Sendable (NoteLevel, String) -> Void) throws(GraphError)
    {
        self.directories = directories
        self.note = note
        present = try directories.idsWithFiles()
        discarded = present.filter(directories.holdsDiscardedStore)
    }

    mutating func discard(_ id: DatabaseID) { discarded.insert(id) }

    /// Takes a step. Returns whether more is due.
    ///
    /// - Parameter isInUse: whether anything still uses the files of a database.
    mutating func removeSome(by catalog: Catalog, unless isInUse: (DatabaseID) -> Bool) throws(GraphError) -> Bool {
        for entry in catalog.entries where entry.isRunning { present.insert(entry.id) }
        for id in present where id < catalog.nextID && catalog[id]?.state ?? .destroyed == .destroyed && !isInUse(id) {
            present.remove(id)
            if catalog[id] != nil || directories.hasMemberState(id) {
                if try directories.idsWithFiles().contains(id) { doomed.insert(id) }
            } else if directories.holdsStore(id) {
                note(.warning, "\(directories.path(of: id)) belongs to no database of the catalog, and is left alone")
            }
        }
        if let id = discarded.first(where: { !isInUse($0) }) {
            guard try !directories.discardSome(of: id) else { return true }
            discarded.remove(id)
            note(
                .info, "\(directories.path(of: id)): the database has moved to other members, and its files are removed"
            )
            return true
        }
        guard let id = doomed.min() else { return !discarded.isEmpty }
        if try !directories.removeSomeInCluster(of: id) {
            doomed.remove(id)
            note(.info, "\(directories.path(of: id)): the files of the dropped database are removed")
        }
        return true
    }
}
