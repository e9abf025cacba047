internal import FileSystem
public import GraphModel
public import NIOCore
internal import TLS

/// A certificate with its key, in PEM files. They are read again when they change.
public struct TLSIdentity: Sendable {
    /// A file with the certificate. Certificates between it and the authority follow, if there are any.
    public let certificatePath: String
    public let keyPath: String

    public init(certificatePath: String, keyPath: String) {
        self.certificatePath = certificatePath
        self.keyPath = keyPath
    }

    /// What the commands show to a server that asks its clients for certificates. One file may hold both parts.
    package static var ofCommands: TLSIdentity? {
        let environment = processEnvironment()
        guard let path = environment["MARTLET_CLIENT_CERTIFICATE"], !path.isEmpty else { return nil }
        return TLSIdentity(certificatePath: path, keyPath: environment["MARTLET_CLIENT_KEY"] ?? path)
    }
}

/// Called when the files for TLS have changed. The argument is nil when new connections use them from now on. Otherwise
/// it is the reason why they still use the earlier ones. It is called once for each change, on an event loop, and must
/// not block.
public typealias TLSRenewalHandler = @Sendable (GraphError?) -> Void

/// When a connection begins, the files are checked for changes, but not more often than this.
private let lookInterval: Milliseconds = 10_000

/// When the certificates end that a new connection would use, in seconds since 1970. Of several, the first counts.
package struct CertificateEnds: Sendable {
    package let own: Int64?
    /// nil also for the authorities of the system.
    package let authority: Int64?

    fileprivate init(_ renewed: RenewedContext) {
        let context = renewed.current
        own = context.identityEnd
        authority = context.authorityEnd
    }
}

/// TLS for the connections that this process opens.
public struct TLSClient: Sendable {
    fileprivate let context: RenewedContext

    /// - Parameters:
    ///   - authorityPath: a file with the authorities whose certificates servers must have; nil for those that the
    ///     system trusts.
    ///   - identity: the certificate for servers that ask for one.
    /// - Throws: `.configuration` with the name of the file.
    public init(
        authorityPath: String?, identity: TLSIdentity?, onRenewal: @escaping TLSRenewalHandler = { _ in }
    ) throws(GraphError) {
        context = try RenewedContext(
            .init(authorityPath: authorityPath, identity: identity), lookInterval: lookInterval, onRenewal: onRenewal)
    }

    fileprivate init(_ context: RenewedContext) { self.context = context }

    package var certificateEnds: CertificateEnds { CertificateEnds(context) }

    /// Encrypts, and accepts any certificate.
    package static func unverified(identity: TLSIdentity?) throws(GraphError) -> TLSClient {
        TLSClient(
            try RenewedContext(.init(identity: identity, acceptsAnyServer: true), lookInterval: lookInterval) { _ in })
    }

    /// Adds TLS in front of the handlers that the channel has. The server must have a certificate for this host, which
    /// is a name or an address.
    public func secure(_ channel: any Channel, host: String) throws {
        try channel.pipeline.syncOperations.addHandler(
            TLSHandler(context.current, .client(host: host)), position: .first)
    }
}

/// TLS for the connections that this process accepts.
public struct TLSServer: Sendable {
    private let context: RenewedContext

    /// For clients that show no certificate.
    ///
    /// - Throws: `.configuration` with the name of the file.
    public init(identity: TLSIdentity, onRenewal: @escaping TLSRenewalHandler = { _ in }) throws(GraphError) {
        try self.init(identity: identity, clientAuthorityPath: nil, onRenewal: onRenewal)
    }

    /// For clients that must show a certificate.
    ///
    /// - Parameter authorityPath: a file with the authorities whose certificates clients must have.
    /// - Throws: `.configuration` with the name of the file.
    public init(
        authorityPath: String, identity: TLSIdentity, onRenewal: @escaping TLSRenewalHandler = { _ in }
    ) throws(GraphError) {
        context = try RenewedContext(
            .init(authorityPath: authorityPath, identity: identity, isServer: true), lookInterval: lookInterval,
            onRenewal: onRenewal)
    }

    /// For HTTPS and Bolt.
    ///
    /// - Parameter clientAuthorityPath: nil where clients show no certificate.
    package init(identity: TLSIdentity, clientAuthorityPath: String?, onRenewal: @escaping TLSRenewalHandler)
        throws(GraphError)
    {
        context = try RenewedContext(
            .init(authorityPath: clientAuthorityPath, identity: identity, isServer: true, protocols: ["http/1.1"]),
            lookInterval: lookInterval, onRenewal: onRenewal)
    }

    fileprivate init(_ context: RenewedContext) { self.context = context }

    package var certificateEnds: CertificateEnds { CertificateEnds(context) }

    /// Adds TLS in front of the handlers that the channel has.
    public func secure(_ channel: any Channel) throws {
        try channel.pipeline.syncOperations.addHandler(TLSHandler(context.current, .server), position: .first)
    }
}

/// TLS between the processes of a cluster. On every connection both sides prove who they are: by certificates, or by a
/// secret that all of them know.
public struct PeerSecurity: Sendable {
    public let client: TLSClient
    public let server: TLSServer

    /// - Parameter authorityPath: a file with the authority whose certificates all processes have. It must be an
    ///   authority for this cluster only, because everyone with a certificate from it is trusted.
    /// - Throws: `.configuration` with the name of the file.
    public init(
        authorityPath: String, identity: TLSIdentity, onRenewal: @escaping TLSRenewalHandler = { _ in }
    ) throws(GraphError) {
        try self.init(
            authorityPath: authorityPath, identity: identity, lookInterval: lookInterval, onRenewal: onRenewal)
    }

    /// - Parameter secretPath: a file with the secret, 32 characters or more. Who knows it is trusted.
    /// - Throws: `.configuration` with the name of the file.
    public init(secretPath: String, onRenewal: @escaping TLSRenewalHandler = { _ in }) throws(GraphError) {
        let context = try RenewedContext(
            .init(secretPath: secretPath), lookInterval: lookInterval, onRenewal: onRenewal)
        client = TLSClient(context)
        server = TLSServer(context)
    }

    package init(
        authorityPath: String, identity: TLSIdentity, lookInterval: Milliseconds, onRenewal: @escaping TLSRenewalHandler
    ) throws(GraphError) {
        let context = try RenewedContext(
            .init(authorityPath: authorityPath, identity: identity, isServer: true), lookInterval: lookInterval,
            onRenewal: onRenewal)
        client = TLSClient(context)
        server = TLSServer(context)
    }
}

/// The reason why TLS refused a peer. nil for other errors, and when only the connection ended.
func refusalByTLS(_ error: any Error) -> String? {
    guard let error = error as? TLSError, error.code != .uncleanEnd else { return nil }
    return error.reason
}

/// How to connect to peers that do not listen in this process's way, while a cluster changes from one way to the other.
package struct PeerFallback: Sendable {
    /// nil for plain TCP.
    package let client: TLSClient?

    package init(_ client: TLSClient?) { self.client = client }
}
