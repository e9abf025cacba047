internal import GraphModel
internal import HTTPServer
internal import JSON
internal import Storage

/// The documents from which a client finds its way.
struct RootRoutes: Sendable {
    let document: DiscoveryDocument

    func add(to table: inout RouteTable) {
        // Browsers ask for a page, and are sent to one.
        table.add("/", isStatus: true, [(.get, .anybody, .own(discovery))])
        table.add("/db", [(.get, .anybody, .own(discovery))])
        table.add("/db/data", isDirectory: true, [(.get, .anyUser, .lookup(serviceRoot))])
        table.add("/db/manage", isDirectory: true, [(.get, .anyUser, .own(management))])
    }

    private func discovery(_ call: Call) -> Answer {
        if call.head.headerFields[.accept]?.lowercased().contains("text/html") ?? false {
            return WebAdminRoutes.redirect(call)
        }
        var json = JSONWriter(call.layout)
        document.write(to: &json, call.base)
        return call.json(.ok, json.bytes)
    }

    private func management(_ call: Call) -> Answer {
        var json = JSONWriter(call.layout)
        json.beginObject()
        // The service root has the manual's keys and no more, and the manual's version.
        json.field("martlet_version", martletVersion)
        json.key("services")
        json.beginObject()
        json.field("jmx", call.base.text + "/db/manage/server/jmx")
        for name in [
            "members", "branched-stores", "switch-master", "remove-member", "update", "master", "slave", "available",
        ] {
            json.field("ha/" + name, call.base.text + "/db/manage/server/ha/" + name)
        }
        json.endObject()
        json.endObject()
        return call.json(.ok, json.bytes)
    }

    /// 18.1: with the reference node only if it exists, or is created when somebody fetches it.
    private func serviceRoot(_ call: Call, _ transaction: Transaction) -> Answer {
        let referenceNode = NodeID(0)
        let hasReferenceNode = transaction.nodeExists(referenceNode) || transaction.reservesReferenceNode
        let data = call.base.text + "/db/data"
        var json = JSONWriter(call.layout, capacity: 768)
        json.beginObject()
        json.key("extensions")
        PluginRoutes.writeExtensions(call.base, &json)
        func entry(_ key: String, _ path: String) {
            json.field(key, data + path)
        }
        entry("node", "/node")
        if hasReferenceNode { entry("reference_node", "/node/\(referenceNode.rawValue)") }
        entry("node_index", "/index/node")
        entry("relationship_index", "/index/relationship")
        entry("extensions_info", "/ext")
        entry("relationship_types", "/relationship/types")
        entry("batch", "/batch")
        entry("cypher", "/cypher")
        // Clients of the time read the version to know the dialect of this API: it is the manual's, not our own.
        json.field("neo4j_version", "1.8")
        json.endObject()
        return call.json(.ok, json.bytes)
    }
}
