/// A client whose requests another server passes on, as that one has seen it.
package struct RelayedClient: Sendable {
    /// Without a port.
    package let address: String
    /// Whether it uses HTTPS.
    package let isSecure: Bool
    /// How many servers are between it and this one.
    package let hopCount: Int

    package init(address: String, isSecure: Bool, hopCount: Int) {
        self.address = address
        self.isSecure = isSecure
        self.hopCount = hopCount
    }
}
