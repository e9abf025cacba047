internal import FileSystem
package import GraphModel
internal import Transport

/// A database of a server, as backups know it.
package struct ServedDatabase: Equatable, Sendable {
    package let id: DatabaseID
    package let name: String

    static let `default`: ServedDatabase = ServedDatabase(.default, name: "default")
    static let system: ServedDatabase = ServedDatabase(.system, name: DatabaseName.system)

    package init(_ id: DatabaseID, name: String) {
        self.id = id
        self.name = name
    }

    /// The name of its backup among those of all databases. With the id, a later database of the same name gets another one.
    package var backupName: String {
        switch id {
        case .default: "default"
        case .system: DatabaseName.system
        default: "\(id.rawValue)-\(name)"
        }
    }

    /// Whether a database can have this ``backupName``.
    static func isBackupName(_ text: String) -> Bool {
        if text == Self.default.backupName || text == system.backupName { return true }
        let parts = text.split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false)
        return parts.count == 2 && UInt64(parts[0]) != nil && (try? DatabaseName.checked(String(parts[1]))) != nil
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(id.rawValue)
        writer.write(string: name)
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        id = DatabaseID(try reader.read())
        name = try reader.readString()
        // It becomes part of a path.
        guard id < .firstCreated || (try? DatabaseName.checked(name)) != nil else {
            throw MalformedBytes(offset: reader.offset, detail: "database \(id.rawValue) has no valid name")
        }
    }
}

extension BackupTool {
    /// Asks the first member that answers. A server that knows only one database has the default one.
    package static func databases(of options: Options) throws(GraphError) -> [ServedDatabase] {
        try databases(of: options, at: options.source.hosts)
    }

    static func databases(of options: Options, at hosts: [HostPort]) throws(GraphError) -> [ServedDatabase] {
        let tool = BackupTool(options, POSIXFileSystem())
        let request = BackupRequest(kind: .databases, clusterName: tool.clusterName, storeID: .none)
        return try tool.firstOf(Candidates(hosts: hosts), { _ in }) { host throws(CopyFailure) in
            do throws(CopyFailure) {
                return try BackupClient.exchange(request, with: host, tool.clientOptions) {
                    answer, _ throws(CopyFailure) in
                    guard case .databases(let databases) = answer else { throw .unexpected("no list of databases") }
                    return databases
                }
            } catch  where error.error.code == .invalidRequest {
                return [ServedDatabase(.default, name: DatabaseName.usual)]
            }
        }
    }

    /// Whether the server of a member has begun with CREATE DATABASE allowed. Earlier releases do not tell.
    func hasBegunWithDatabases(_ host: HostPort) throws(GraphError) -> Bool {
        let request = BackupRequest(kind: .installation, clusterName: clusterName, storeID: .none)
        do throws(CopyFailure) {
            return try BackupClient.exchange(request, with: host, clientOptions) { answer, _ throws(CopyFailure) in
                guard case .installation(let allows) = answer else { throw .unexpected("nothing of its installation") }
                return allows
            }
        } catch {
            if error.error.code == .invalidRequest { return false }
            throw error.error
        }
    }

    /// The id of the database that has a name now. Throws `.databaseNotFound`.
    package static func id(ofDatabase name: String, _ options: Options) throws(GraphError) -> DatabaseID {
        let databases = try databases(of: options)
        if let named = databases.first(where: { $0.name == name.lowercased() }) { return named.id }
        if DefaultDatabaseNames().contains(name) { return .default }
        throw DefaultDatabaseNames().notFound(name, hasOthers: true)
    }
}
