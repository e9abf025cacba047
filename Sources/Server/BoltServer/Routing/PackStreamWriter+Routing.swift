internal import BoltProtocol
internal import QueryEngine

extension PackStreamWriter {
    mutating func write(_ table: RoutingTable, database: String) {
        map(count: 3)
        string("ttl" as StaticString)
        value(table.lifetimeSeconds)
        string("db" as StaticString)
        string(database)
        string("servers" as StaticString)
        let roles = table.roles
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
