internal import BoltProtocol
package import Database
internal import GraphModel

/// Where clients find a server for what they want to do.
package struct RoutingTable: Sendable, Equatable {
    /// In seconds. In a cluster it is short: who has lost the mastership passes writes on, which costs time.
    package var lifetimeSeconds: Int64
    package var readers: [String]
    package var writers: [String]
    package var routers: [String]

    /// For a member of a cluster: the master writes, the others read, and all know the way. Nil where nobody serves Bolt,
    /// as far as is known.
    ///
    /// Every member passes writes on, and lets them wait for a new master: while there is none, or where the master serves
    /// no Bolt, all of them write.
    ///
    /// - Parameter zone: the client's. Members there serve its reads, if there are any.
    package init?(of status: DatabaseStatus, zone: String? = nil) {
        let members = status.members.filter { !$0.boltAddress.isEmpty && !$0.isDrained }
        if status.mode == .single || members.isEmpty { return nil }
        let master = members.filter { $0.id == status.masterID }.map(\.boltAddress)
        let others = members.filter { $0.id != status.masterID }.map(\.boltAddress)
        lifetimeSeconds = 10
        writers = master.isEmpty ? others : master
        let near = members.filter { $0.zone == zone }.map(\.boltAddress)
        readers = [near.filter(others.contains), near, others].first { !$0.isEmpty } ?? master
        routers = members.map(\.boltAddress)
    }

    /// For a server that stands alone.
    package init(alone address: String) {
        lifetimeSeconds = 300
        (readers, writers, routers) = ([address], [address], [address])
    }
}

extension PackStreamWriter {
    mutating func write(_ table: RoutingTable, database: String) {
        map(count: 3)
        string("ttl" as StaticString)
        value(table.lifetimeSeconds)
        string("db" as StaticString)
        string(database)
        string("servers" as StaticString)
        let roles: [(StaticString, [String])] = [
            ("WRITE", table.writers), ("READ", table.readers), ("ROUTE", table.routers),
        ]
        list(count: roles.count)
        for (role, addresses) in roles {
            map(count: 2)
            string("role" as StaticString)
            string(role)
            string("addresses" as StaticString)
            list(count: addresses.count)
            for address in addresses { string(address) }
        }
    }
}
