internal import Cypher
package import GraphModel
internal import Replication
internal import Storage

/// Where a transaction begins.
package enum RequestRoute: Sendable {
    /// In a session for this database. Its first statement may still take it to another one of this server.
    case here(session: Database)
    /// The request is to be passed on.
    case elsewhere(MemberID)
}

// Finding the member for a database that only some members hold. Nothing here waits.
extension DatabaseRegistry {
    /// The member to pass a new request for a database on to; nil if it is to be answered here, be it with an error.
    package func holder(of name: String?) -> MemberID? {
        guard let name, let entry = entryUnlessServed(name) else { return nil }
        return ofMember?.holder(of: entry, hasOwnCopy: openDatabase(of: entry) != nil)
    }

    /// The database of a session. For one that only other members hold it is `system`, in which no statement can touch a graph.
    /// Ask ``route(_:_:inSession:mayPassOn:)`` before a statement runs there.
    package func session(named name: String?) throws(GraphError) -> Database {
        do throws(GraphError) { return try resolve(name) } catch {
            guard let name, entryUnlessServed(name) != nil, let system else { throw error }
            return system
        }
    }

    /// Whether a new transaction in a session may have to go to another member, whatever its statement says.
    package func isPassedOn(_ name: String?, resolvedAs session: Database) -> Bool {
        guard let name, session.id != .default else { return false }
        if session.id == .system { return name.lowercased() != DatabaseName.system }
        return entryUnlessServed(name) != nil
    }

    /// Whether a statement may take a transaction to another member that has begun here.
    package func mayPassOn(_ text: String) -> Bool { mayPassOnRequests && StatementTarget(of: text) != .session }

    /// Throws what ``resolve(_:)`` does.
    ///
    /// - Parameter text: the first statement of a transaction; empty if there is none yet.
    package func route(_ text: String, _ parameters: [String: Value], inSession name: String?, mayPassOn: Bool)
        throws(GraphError) -> RequestRoute
    {
        guard mayPassOnRequests else { return .here(session: try resolve(name)) }
        let used = StatementTarget(of: text).name(parameters)
        guard let used else {
            if mayPassOn, let holder = holder(of: name) { return .elsewhere(holder) }
            return .here(session: try resolve(name))
        }
        let session = try session(named: name)
        if mayPassOn, let holder = holder(of: used) { return .elsewhere(holder) }
        return .here(session: session)
    }

    /// What routing tables are made of. Throws what ``resolve(_:)`` does.
    package func routingStatus(of name: String?) throws(GraphError) -> (name: String, status: DatabaseStatus) {
        // A member that hears nobody, or stands still, knows nothing of any database. The others pass requests on.
        if let home = try? resolve(nil), case let status = home.status, status.isStalled || status.isIsolated {
            return ((try? resolve(name))?.name ?? name ?? home.name, status)
        }
        if mayPassOnRequests, let name, let entry = catalog[named: name.lowercased()], entry.isAllocatedAndOnline,
            let ofMember
        {
            return (entry.name, ofMember.routingStatus(of: entry))
        }
        let database = try resolve(name)
        return (database.name, database.status)
    }
}

extension StatementTarget {
    /// nil for the session's database.
    fileprivate func name(_ parameters: [String: Value]) -> String? {
        switch self {
        case .session: return nil
        case .administration: return DatabaseName.system
        case .named(let name): return name
        case .parameter(let key):
            guard case .string(let name)? = parameters[key] else { return nil }
            return name.text
        }
    }
}

extension DatabaseEntry {
    var isAllocatedAndOnline: Bool { allocation != nil && state == .online }
}
