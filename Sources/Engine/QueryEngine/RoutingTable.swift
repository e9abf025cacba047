/// Where clients find a server for what they want to do.
package struct RoutingTable: Sendable, Equatable {
    /// In a cluster it is short: who has lost the mastership passes writes on, which costs time.
    package var lifetimeSeconds: Int64
    package var readers: [String]
    package var writers: [String]
    package var routers: [String]

    package init(lifetimeSeconds: Int64, readers: [String], writers: [String], routers: [String]) {
        self.lifetimeSeconds = lifetimeSeconds
        self.readers = readers
        self.writers = writers
        self.routers = routers
    }

    /// For a server that stands alone.
    package init(alone address: String) {
        self.init(lifetimeSeconds: 300, readers: [address], writers: [address], routers: [address])
    }

    /// The addresses by the names that drivers have for their roles.
    package var roles: [(name: String, addresses: [String])] {
        [("WRITE", writers), ("READ", readers), ("ROUTE", routers)]
    }
}
