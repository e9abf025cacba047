internal import GraphModel
internal import Synchronization
internal import Transport

/// Knows when the certificates of a server end. It reads their files as the connections do, so a file that cannot be used
/// does not count.
final class CertificateWatch: Sendable {
    /// By what they are used for.
    private let sources: Mutex<[String: @Sendable () -> CertificateEnds]> = Mutex([:])

    /// Files that cannot be read are reported by those who need them.
    init(_ configuration: Configuration) {
        func watch(
            _ use: String, _ authority: OptionalSetting<String>, _ certificate: OptionalSetting<String>?,
            _ key: OptionalSetting<String>?
        ) {
            var identity: TLSIdentity?
            if let certificate = certificate.flatMap(configuration.path), let key = key.flatMap(configuration.path) {
                identity = TLSIdentity(certificatePath: certificate, keyPath: key)
            }
            let authorityPath = configuration.path(authority)
            guard identity != nil || authorityPath != nil,
                let client = try? TLSClient(authorityPath: authorityPath, identity: identity)
            else { return }
            add(use) { client.certificateEnds }
        }
        if configuration.value(Settings.peerTLS) {
            watch("cluster", Settings.peerAuthority, Settings.peerCertificate, Settings.peerKey)
        }
        if configuration.value(Settings.etcdTLS) {
            watch("etcd", Settings.etcdAuthority, Settings.etcdCertificate, Settings.etcdKey)
        }
        if configuration.usesDirectory { watch("ldap", LDAPSettings.authority, nil, nil) }
    }

    func add(_ use: String, _ source: @escaping @Sendable () -> CertificateEnds) {
        sources.withLock { $0[use] = source }
    }

    var ends: [String: CertificateEnds] { sources.withLock { $0 }.mapValues { $0() } }
}
