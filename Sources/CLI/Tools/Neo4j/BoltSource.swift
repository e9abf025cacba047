internal import BoltClient
internal import GraphModel
internal import Neo4jStore
internal import Storage

/// A running Neo4j as the source of a new store. Its entities come in any order, and are numbered anew.
final class BoltSource: Neo4jSource {
    private let server: Neo4jServer
    private let progress: ProgressDisplay
    /// Relationships whose nodes were not there.
    private var looseCount = 0

    init(_ login: BoltLogin, database: String?, _ progress: ProgressDisplay) throws(GraphError) {
        server = try Neo4jServer(login, database: database)
        self.progress = progress
    }

    var name: String { server.name }

    func copyGraph(into importer: BulkImporter) throws(GraphError) -> BulkImporter.Statistics {
        func properties(of entity: Neo4jServer.Entity) -> [Property] {
            entity.properties.map { Property(key: importer.token(.propertyKey, $0.key), value: $0.value) }
        }
        return try server.readingGraph { () throws(GraphError) in
            try importer.run(keepingIDs: false) { feed throws(GraphError) in
                try server.readNodes(progress) { node throws(GraphError) in
                    var own = properties(of: node)
                    try feed.add(node.id, labels: node.tokens.map { importer.token(.label, $0) }, &own)
                }
            } relationships: { feed throws(GraphError) in
                try server.readRelationships(progress) { link throws(GraphError) in
                    var own = properties(of: link)
                    let type = importer.token(.relationshipType, link.tokens[0])
                    if try !feed.add(link.id, type: type, from: link.ends.start, to: link.ends.end, &own) {
                        looseCount += 1
                    }
                }
            }
        }
    }

    func copyRest(into store: ImportedStore) throws(GraphError) {
        try store.add(schema: server.readSchema())
        let hasChanged = try server.hasChanged()
        if hasChanged == nil { store.notes.append(Self.noteWithoutBookmarks) }
        let users = try server.table("SHOW USERS", "users", in: "system")
        let privileges = UserCopy.haveRoles(users) ? try server.rows("SHOW PRIVILEGES", in: "system") : .success([])
        try UserCopy(users: users, privileges: try? privileges.get(), store: store).run()
        store.leftBeside += try server.otherDatabases(Omission.init(database:))
        store.omissions += server.omissions
        if looseCount > 0 {
            store.omissions.append(
                Omission("\(looseCount) relationships", why: "their nodes were made while the import ran"))
        }
        guard hasChanged == true else { return }
        let why = "the copy may have them in part, which is a state that never existed: stop the writers, and repeat"
        store.omissions.append(Omission("transactions that were committed during the import", why: why))
    }

    static let noteWithoutBookmarks: String =
        "the server gives no bookmarks, so it is not known whether it changed during the import"
}
