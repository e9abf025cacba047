internal import GraphModel
internal import Security
internal import Storage

/// What CREATE OR REPLACE DATABASE and `dbms.recreateDatabase` commit for the default database.
///
/// The store of that database is the server's identity in its cluster, so it stays, and is emptied after the commit. The catalog
/// gets a dropped database of the same name, which stands for the former contents: UNDROP brings those back.
struct DefaultReplacement {
    let frame: Frame
    let writer: CatalogWriter
    /// The new entry, dropped or destroyed already.
    let former: DatabaseEntry

    /// Throws `.argumentError`.
    static func requirePlain(_ name: String, isPlain: Bool) throws(GraphError) {
        if isPlain { return }
        throw GraphError(
            .argumentError,
            "the default database \"\(name)\" can only be replaced by an empty one, without a seed, a topology or another option: restore it with martlet restore, or seed another database and switch an alias"
        )
    }

    /// Ends the grants. The denials stay, since the data is there until it has been deleted.
    func replace() throws(GraphError) {
        try recreate()
        if var entry = writer.catalog[.default], entry.isReadOnly {
            entry.isReadOnly = false
            try writer.set(entry)
        }
        let roles = frame.transaction.accounts.roles.stored.filter {
            $0.value.contains { $0.scope == .database(.default) }
        }
        try frame.transaction.changeAccounts { accounts throws(GraphError) in
            for role in roles.keys.sorted() {
                try accounts.changeRole(role) { $0.removeAll { $0.scope == .database(.default) && !$0.isDenial } }
            }
        }
        let denialCount = roles.values.joined().count { $0.scope == .database(.default) && $0.isDenial }
        guard denialCount > 0 else { return }
        frame.warn("The new \"\(former.name)\" inherits no grants, but \(denialCount) denial(s) stay: REVOKE ends them")
    }

    /// Keeps all privileges.
    func recreate() throws(GraphError) {
        try writer.set(former)
        guard former.state == .dropped else { return }
        let catalog = writer.catalog
        try frame.transaction.changeAccounts { accounts throws(GraphError) in
            try accounts.copyGrants(from: .default, to: former.id) { $0 < .firstCreated || catalog[$0] != nil }
        }
    }
}
