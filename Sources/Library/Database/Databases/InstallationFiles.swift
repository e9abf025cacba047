internal import FileSystem
package import GraphModel
package import Reconciliation
internal import Standby
internal import Storage

/// Looks at, marks and removes the files of created databases, as the ``Reconciler`` says.
///
/// The files of a database are its store, and beside that the names of its id with a suffix that a server gives. Any other
/// name is the operator's, also that of a store which a restore has replaced.
package struct InstallationFiles {
    /// What is there.
    struct Survey {
        var databases: [DatabaseID: DatabaseFiles] = [:]
        /// The paths of the stores that were found under another database's id.
        var foreignStores: [String] = []
    }

    private enum Suffix {
        /// Begins the names of all plain files. The others are directories.
        static let state: String = ".member"
        /// Stands for the whole state, so it is the last of that to go.
        static let acknowledged: String = ".member.acknowledged"
        static let identity: String = InstallationLayout.identitySuffix
        static let condemned: String = ".member.destroyed"
        static let seed: String = ".seed"
        static let moved: String = ".moved"
        /// Of the stores that a member has set aside for its operator.
        static let kept: [String] = [".branched-", ".damaged-"]
        /// Of stores on their way in or out, which a crash may leave, and of a standby's entries that wait.
        static let transient: [String] = [
            seed, seed + ".restoring", ".restoring", ".copy", ".replaced", moved, DelayQueue.suffix,
        ]
        static let discarded: String = ".discarded-"
    }

    private static let foreignPrefix: String = "foreign-"

    private let directories: DatabaseDirectories

    package init(_ directories: DatabaseDirectories) { self.directories = directories }

    private var disk: any FileSystem { directories.fileSystem }
    private var parent: String { directories.layout.directory }

    // MARK: Looking

    private func names() throws(GraphError) -> [String] {
        disk.exists(parent) ? try translatingErrors(of: disk.list(parent)) : []
    }

    /// nil for a name that is not of a created database. The suffix of the store is empty.
    private static func split(_ name: String) -> (id: DatabaseID, suffix: String)? {
        let end = name.firstIndex(of: ".") ?? name.endIndex
        guard let number = UInt32(name[..<end]), name[..<end] == String(number) else { return nil }
        let id = DatabaseID(UInt64(number))
        let suffix = String(name[end...])
        let isStore = suffix.isEmpty || Suffix.transient.contains(suffix) || suffix.hasPrefix(Suffix.discarded)
        let isOwn = isStore || isKept(suffix) || suffix.hasPrefix(Suffix.state)
        return id >= .firstCreated && isOwn ? (id, suffix) : nil
    }

    private func suffixes(of id: DatabaseID) throws(GraphError) -> [String] {
        let siblings = try names().compactMap(Self.split).filter { $0.id == id && !$0.suffix.isEmpty }.map(\.suffix)
        return (disk.exists(directories.path(of: id)) ? [""] : []) + siblings
    }

    private static func isKept(_ suffix: String) -> Bool { Suffix.kept.contains(where: suffix.hasPrefix) }

    /// Above the id of every file.
    func firstUnusedID() throws(GraphError) -> DatabaseID {
        try names().compactMap(Self.split).map { DatabaseID($0.id.rawValue + 1) }.max() ?? .firstCreated
    }

    func survey(where isNeeded: (DatabaseID) -> Bool) throws(GraphError) -> Survey {
        var survey = Survey()
        var found: [DatabaseID: [String]] = [:]
        for name in try names() {
            if let (id, suffix) = Self.split(name) {
                if isNeeded(id) { found[id, default: []].append(suffix) }
            } else if name.hasPrefix(Self.foreignPrefix), !name.contains(".") {
                survey.foreignStores.append(parent + "/" + name)
            }
        }
        for (id, suffixes) in found { survey.databases[id] = files(of: id, suffixes) }
        return survey
    }

    private func files(of id: DatabaseID, _ suffixes: [String]) -> DatabaseFiles {
        var files = DatabaseFiles()
        if suffixes.contains(Suffix.identity) { files.owner = owner(of: id) }
        files.isCondemned = suffixes.contains(Suffix.condemned)
        files.hasStore = directories.holdsStore(id)
        files.hasSeed = suffixes.contains(Suffix.seed) && holdsSeed(of: id)
        files.hasMemberState = suffixes.contains(Suffix.acknowledged)
        files.hasMovedStore = suffixes.contains(Suffix.moved)
        files.hasOnlyKeptStores =
            suffixes.contains(where: Self.isKept) && suffixes.allSatisfy { Self.isKept($0) || $0 == Suffix.identity }
        return files
    }

    private func owner(of id: DatabaseID) -> DatabaseFiles.Owner {
        let path = directories.path(of: id) + Suffix.identity
        let bytes: [UInt8]
        do throws(FileError) { bytes = try disk.readAll(path) } catch { return .unreadable(GraphError(error)) }
        do throws(MalformedBytes) { return .recorded(try StoreIdentity(decoding: bytes)) } catch {
            let remedy = "If the store beside it is this database's, remove the file, and it is written anew"
            return .unreadable(GraphError(.corrupt, "\(path) cannot be read: \(error.detail). \(remedy)"))
        }
    }

    // MARK: Seeds

    /// Where a member copies a seed to, while its database may be open without a store.
    func seedPath(of id: DatabaseID) -> String { directories.path(of: id) + Suffix.seed }

    func holdsSeed(of id: DatabaseID) -> Bool { Store.exists(seedPath(of: id), fileSystem: disk) }

    /// Makes the seed the store, if there is one and no other.
    func takeSeed(of id: DatabaseID) throws(GraphError) {
        let store = directories.path(of: id)
        if holdsSeed(of: id), !disk.exists(store) { try move(seedPath(of: id), to: store) }
    }

    // MARK: Marking

    func record(_ identity: StoreIdentity) throws(GraphError) {
        try directories.makeParent()
        try translatingErrors(
            of: disk.replace(directories.path(of: identity.id) + Suffix.identity, with: identity.encode()))
    }

    /// A rename needs no free space, and a database may be dropped because the disk is full.
    func condemn(_ id: DatabaseID) throws(GraphError) {
        let store = directories.path(of: id)
        if disk.exists(store + Suffix.identity) {
            return try move(store + Suffix.identity, to: store + Suffix.condemned)
        }
        try translatingErrors(of: disk.open(store + Suffix.condemned, .createEmpty)).close()
        try syncNames()
    }

    /// Returns the new path of the store. The marks go last, so after a crash the rest is still known to be foreign.
    func setAside(_ id: DatabaseID) throws(GraphError) -> String {
        let aside = "\(parent)/\(Self.foreignPrefix)\(id.rawValue)-\(wallClockMilliseconds())"
        for suffix in Self.inOrderOfRemoval(try suffixes(of: id)) {
            try move(directories.path(of: id) + suffix, to: aside + suffix)
        }
        return aside
    }

    private func move(_ source: String, to target: String) throws(GraphError) {
        try translatingErrors(of: disk.rename(source, to: target))
        try syncNames()
    }

    private func syncNames() throws(GraphError) { try translatingErrors(of: disk.syncDirectory(parent)) }

    // MARK: Removing

    private static func inOrderOfRemoval(_ suffixes: [String]) -> [String] {
        let last = [Suffix.acknowledged, Suffix.identity, Suffix.condemned]
        return suffixes.filter { !last.contains($0) } + last.filter(suffixes.contains)
    }

    func removeSome(of id: DatabaseID) throws(GraphError) { try removeSome(try suffixes(of: id), of: id) }

    /// For a copy that has moved. The store is renamed first, so that a crash leaves no part of it that could be opened.
    func discardSome(of id: DatabaseID) throws(GraphError) {
        let store = directories.path(of: id)
        if disk.exists(store) { try move(store, to: store + Suffix.moved) }
        var suffixes = try suffixes(of: id)
        if suffixes.contains(where: Self.isKept) { suffixes.removeAll { Self.isKept($0) || $0 == Suffix.identity } }
        try removeSome(suffixes, of: id)
    }

    /// A part of one directory, or after the last of those all plain files.
    private func removeSome(_ suffixes: [String], of id: DatabaseID) throws(GraphError) {
        let store = directories.path(of: id)
        if let suffix = suffixes.first(where: { !$0.hasPrefix(Suffix.state) }) {
            // The copy of a seed that was interrupted has its store one level down.
            let inner = store + suffix + "/store"
            let directory = disk.exists(inner) ? inner : store + suffix
            return try translatingErrors(
                of: StoreDirectory(path: directory, fileSystem: disk).removePart(of: directory))
        }
        try syncNames()
        for suffix in Self.inOrderOfRemoval(suffixes) { try translatingErrors(of: disk.remove(store + suffix)) }
    }
}

extension InstallationFiles {
    /// Carries out an action that is about files alone. Does nothing for any other.
    package func perform(_ action: ReconcilerAction, note: (NoteLevel, String) -> Void) throws(GraphError) {
        switch action {
        case .claim(let identity), .adopt(let identity): try record(identity)
        case .condemn(let id): try condemn(id)
        case .removeSome(let id): try removeSome(of: id)
        case .discardSome(let id): try discardSome(of: id)
        case .setAside(let id):
            let aside = try setAside(id)
            note(.warning, "the files of \(directories.path(of: id)) were another database's, and are now \(aside)")
        default: break
        }
    }

    /// Adds the files to what a pass goes by. Returns the stores that were set aside; nil if the disk does not tell.
    package func complete(_ state: inout SiteState) -> [String]? {
        // The survey may see a part of a copy that ends, or begins, meanwhile.
        state.copyingInto.formUnion(directories.incomingCopies.ids)
        defer { state.copyingInto.formUnion(directories.incomingCopies.ids) }
        do throws(GraphError) {
            let survey = try survey(where: state.needsFiles)
            state.files = survey.databases
            return survey.foreignStores
        } catch {
            state.filesError = error
            return nil
        }
    }
}
