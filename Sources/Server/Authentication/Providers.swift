/// Who is asked about clients.
package struct Providers: Sendable {
    /// Whether the owners of accounts may log in.
    package var hasNative: Bool = true
    package var directory: Directory?
    package var identityProviders: [IdentityProvider] = []

    package init() {}

    package func close() {
        directory?.close()
        for provider in identityProviders { provider.close() }
    }
}
