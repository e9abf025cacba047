internal import BoltProtocol
internal import GraphModel
internal import NIOCore
internal import QueryEngine
internal import Security
internal import Synchronization

// What a client and this server tell each other first.
extension BoltConnection {
    func greet(_ greeting: Greeting) -> BoltSession.Ending? {
        if isPatched(greeting) { form.usesUTC = true }
        notifications = greeting.notifications
        listing.withLock { $0.userAgent = ListedConnection.shortened(greeting.userAgent) }
        backend.noticeAgent(greeting.userAgent)
        if let credentials = greeting.credentials { return logOn(credentials, with: greeting) }
        succeed { describe(greeting, &$0) }
        return .done
    }

    /// Before version 5 a client that can take instants says so, and is told.
    private func isPatched(_ greeting: Greeting) -> Bool { version.major < 5 && greeting.wantsUTC }

    /// Writes what a client is told of this server.
    private func describe(_ greeting: Greeting, _ writer: inout PackStreamWriter) {
        writer.key("server")
        writer.string("Neo4j/\(neo4jVersion)")
        writer.key("connection_id")
        writer.string(name)
        if version.major >= 6 {
            writer.key("protocol_version")
            writer.string("\(version.major).\(version.minor)")
        }
        writer.key("hints")
        writer.map(count: 2)
        writer.string("connection.recv_timeout_seconds" as StaticString)
        writer.value(backend.receiveTimeoutSeconds)
        // Any member takes any request. Only then do drivers remember the home database, and need not ask their first address.
        writer.string("ssr.enabled" as StaticString)
        writer.value(true)
        if isPatched(greeting) {
            writer.key("patch_bolt")
            writer.list(count: 1)
            writer.string("utc" as StaticString)
        }
    }

    /// Goes on with a client that has logged on.
    ///
    /// - Parameter greeting: the message that it has logged on with, if that was its first.
    func welcome(_ identity: Identity, with greeting: Greeting?) {
        closeLinks()
        admit(identity)
        succeed { writer in
            if let greeting { describe(greeting, &writer) }
            if version.hasAdvertisedAddress, let address = backend.advertisedAddress(channel.localAddress) {
                writer.key("advertised_address")
                writer.string(address)
            }
            if !identity.access.allows(.anyUser) {
                writer.key("credentials_expired")
                writer.value(true)
            }
        }
    }
}
