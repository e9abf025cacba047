package import GraphModel
package import QueryEngine

extension RoutingTable {
    /// For a member of a cluster: the master writes, the others read, and all know the way. Nil where nobody serves Bolt,
    /// as far as is known.
    ///
    /// Every member passes writes on, and lets them wait for a new master: while there is none, or where the master serves
    /// no Bolt, all of them write.
    ///
    /// A member that is far behind reads only when all are. One that is isolated names those that it last knew as writers.
    ///
    /// A sound member is the first of its own routers. A driver that asks them in order then keeps the connection that it has,
    /// where a new one might meet a frozen process.
    ///
    /// - Parameter zone: the client's. Members there serve its reads, if there are any.
    package init?(of status: DatabaseStatus, zone: String? = nil) {
        let members = status.members.filter { !$0.boltAddress.isEmpty && !$0.isDrained }
        if status.mode == .single || members.isEmpty { return nil }
        let master = members.filter { $0.id == status.masterID }.map(\.boltAddress)
        let others = members.filter { $0.id != status.masterID }.map(\.boltAddress)
        let current = members.filter { !$0.isFarBehind }
        let readers = current.isEmpty ? members : current
        let slaves = readers.filter { $0.id != status.masterID }
        let preferred = [slaves.filter { $0.zone == zone }, readers.filter { $0.zone == zone }, slaves]
        let unheard = status.isIsolated ? status.members.map(\.lastBoltAddress).filter { !$0.isEmpty } : []
        let firstRouter = status.isIsolated || status.isStalled || status.isFenced ? nil : status.serverID
        let routers = members.filter { $0.id == firstRouter } + members.filter { $0.id != firstRouter }
        self.init(
            lifetimeSeconds: 10,
            readers: (preferred.first { !$0.isEmpty } ?? readers).map(\.boltAddress),
            writers: [unheard, master].first { !$0.isEmpty } ?? others,
            routers: routers.map(\.boltAddress) + unheard)
    }
}

extension Database {
    package func routingTable(of name: String, reachedAt address: String?, zone: String?) throws(GraphError)
        -> RoutingTable
    {
        if let table = try options.operations.routingTable?(name, address, zone) { return table }
        let status = try context.databases.routingStatus(of: name).status
        return RoutingTable(of: status, zone: zone) ?? RoutingTable(alone: boltAddress)
    }
}
