internal import GraphModel
internal import HTTPServer
internal import JSON
internal import Synchronization

/// What `/` answers: where a client of any kind finds what it needs.
final class DiscoveryDocument: Sendable {
    /// Where Bolt is served: `host:port`, or `:port` where that is at every address of this server.
    private let boltAddress = Mutex<String?>(nil)
    private let edition: String

    init(edition: String) { self.edition = edition }

    func setBoltAddress(_ address: String?) { boltAddress.withLock { $0 = address } }

    /// Every value is a string, as in Neo4j 1.8 and in Neo4j 5 Community: py2neo 1.5 takes each for an address.
    func write(to json: inout JSONWriter, _ base: BaseURI) {
        json.beginObject()
        json.field("management", base.text + "/db/manage/")
        json.field("data", base.text + "/db/data/")
        // What Neo4j's own tools look for.
        if let address = boltAddress.withLock({ $0 }) {
            let address = address.hasPrefix(":") ? base.host + address : address
            json.field("bolt_routing", "neo4j://" + address)
            json.field("bolt_direct", "bolt://" + address)
        }
        json.field("transaction", base.text + "/db/{databaseName}/tx")
        json.field("query", base.text + "/db/{databaseName}/query/v2")
        json.field("neo4j_version", neo4jVersion)
        json.field("neo4j_edition", edition)
        json.endObject()
    }
}

extension BaseURI {
    /// The host alone; an IPv6 address in its brackets.
    fileprivate var host: String {
        let authority = text.firstRange(of: "://").map { text[$0.upperBound...] } ?? text[...]
        guard let colon = authority.lastIndex(of: ":"), !authority[colon...].contains("]") else {
            return String(authority)
        }
        return String(authority[..<colon])
    }
}

extension RESTService {
    /// Has `/` say where Bolt is served; nil: nowhere.
    ///
    /// - Parameter address: `host:port`, or `:port` for every address of this server.
    public func setBoltAddress(_ address: String?) { discovery.setBoltAddress(address) }

    /// The same document for a client that has come another way.
    ///
    /// - Parameter host: what the client calls this server, without a port.
    public func discoveryDocument(host: String) -> [UInt8] {
        var json = JSONWriter(.compact)
        discovery.write(to: &json, BaseURI("http://\(host):\(port)"))
        return json.bytes
    }
}
