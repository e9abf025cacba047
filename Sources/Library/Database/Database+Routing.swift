internal import GraphModel
package import QueryEngine

extension RoutingTable {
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
        let near = members.filter { $0.zone == zone }.map(\.boltAddress)
        self.init(
            lifetimeSeconds: 10,
            readers: [near.filter(others.contains), near, others].first { !$0.isEmpty } ?? master,
            writers: master.isEmpty ? others : master,
            routers: members.map(\.boltAddress))
    }
}

extension Database {
    package func routingTable(reachedAt address: String?, zone: String?) -> RoutingTable {
        options.operations.routingTable?(address, zone) ?? RoutingTable(of: status, zone: zone)
            ?? RoutingTable(alone: boltAddress)
    }
}
