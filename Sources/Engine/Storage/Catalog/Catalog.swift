internal import FileSystem
package import GraphModel

/// Whether a store has the users and the catalog of its server. Decision 0051 explains how they move.
package enum StoreRole: UInt8, Sendable {
    /// It has them if it is the store of the default database, and there is no `system`.
    case standard
    /// The first change of the catalog is committed. Neither users nor catalog change until `system` has them.
    case handingOver
    /// It has given them up.
    case handedOver
    case system

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        let number: UInt8 = try reader.read()
        guard let role = Self(rawValue: number) else {
            throw MalformedBytes(offset: reader.offset - 1, detail: "\(number) is no role of a store")
        }
        self = role
    }

    /// Throws unless users and catalog may change in such a store.
    func requireAdministration() throws(GraphError) {
        if self == .handingOver { throw .administrationIsMoving }
        if self == .handedOver { throw .outsideSystem }
    }
}

/// The databases of an installation as of one transaction. Like the users, it is part of the schema.
package struct Catalog: Sendable, Equatable {
    package private(set) var role: StoreRole = .standard
    /// Above the id of every database that there has been.
    package private(set) var nextID: DatabaseID = .firstCreated
    private var byID: [DatabaseID: DatabaseEntry] = [:]
    private var idsByName: [String: DatabaseID] = [:]

    package init() {}

    /// As it is applied now. Costs no more than a look at a variable.
    package init(of store: Store) { self = store.state.view.schema.schema.catalog }

    /// As a transaction sees it, with its own changes.
    package init(of transaction: Transaction) {
        self = transaction.isReadOnly ? transaction.view.schema.schema.catalog : transaction.currentSchema.catalog
    }

    /// By id. The default database has an entry only once it has been altered.
    package var entries: [DatabaseEntry] { byID.values.sorted { $0.id < $1.id } }
    /// Those that clients can name, without the default database and `system`.
    package var namedCount: Int { byID.values.count(where: \.holdsName) }
    var hasAliases: Bool { byID.values.contains { !$0.aliases.isEmpty } }
    /// Whether any database is held by some members only.
    package var hasAllocations: Bool { byID.values.contains { $0.allocation != nil } }

    package subscript(id: DatabaseID) -> DatabaseEntry? { byID[id] }
    /// - Parameter name: of a database or an alias, in lower case.
    package subscript(named name: String) -> DatabaseEntry? { idsByName[name].flatMap { byID[$0] } }

    // MARK: Applying commands

    /// Throws `.invalidRequest`, and changes nothing, when the entry does not fit.
    package mutating func set(_ entry: DatabaseEntry) throws(GraphError) {
        guard entry.id != .system, entry.id.rawValue < .max else {
            throw GraphError(.invalidRequest, "no database can have the id \(entry.id.rawValue)")
        }
        for name in entry.names {
            guard let holder = idsByName[name], holder != entry.id else { continue }
            throw GraphError(.invalidRequest, "database \(holder.rawValue) has the name \"\(name)\" already")
        }
        forget(entry.id)
        byID[entry.id] = entry
        for name in entry.names { idsByName[name] = entry.id }
        nextID = max(nextID, DatabaseID(entry.id.rawValue + 1))
    }

    package mutating func forget(_ id: DatabaseID) {
        for name in byID.removeValue(forKey: id)?.names ?? [] { idsByName[name] = nil }
    }

    mutating func setRole(_ role: StoreRole) {
        if role == .handedOver { self = Catalog() }
        self.role = role
    }

    // MARK: In a manifest

    func encode(into writer: inout ByteWriter) {
        writer.write(role.rawValue)
        writer.write(nextID.rawValue)
        writer.write(UInt32(byID.count))
        for entry in entries { entry.encode(into: &writer) }
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        role = try StoreRole(&reader)
        nextID = DatabaseID(try reader.readCounter())
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: DatabaseEntry.byteCountMinimum)) {
            let entry = try DatabaseEntry(&reader)
            do throws(GraphError) { try set(entry) } catch {
                throw MalformedBytes(offset: reader.offset, detail: error.message)
            }
        }
    }
}

extension GraphError {
    package static let administrationIsMoving: GraphError = GraphError(
        .unavailable, "the users and the catalog are moving to the database system: nothing was applied, try again")

    package static let outsideSystem: GraphError = GraphError(
        .invalidRequest,
        "users and databases are changed in the database system, and a transaction stays in one database: send the statement to a server, in a session for system or as the first one of its transaction"
    )
}
