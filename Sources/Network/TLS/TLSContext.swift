internal import COpenSSL
internal import Glibc

/// The settings that connections share: the certificate that this process shows, and the certificates that it accepts.
/// The versions from TLS 1.2 on and the ciphers are those of the system's configuration of OpenSSL. A context serves
/// both clients and servers, on any thread.
package final class TLSContext: Sendable {
    /// A certificate, the certificates between it and its authority, and its key.
    package struct Identity: Sendable {
        package let certificates: Certificates
        package let key: PrivateKey

        package init(certificates: Certificates, key: PrivateKey) {
            self.certificates = certificates
            self.key = key
        }
    }

    /// Which certificates are accepted.
    package enum Trust: Sendable {
        /// None. For servers whose clients show no certificate. A client with this setting accepts no server.
        case nobody
        /// Any. For clients that want encryption without authentication.
        case anybody
        /// Those of the authorities that the system trusts.
        case system
        /// Those of these authorities, which need not be roots. Both servers and clients must show one.
        case authorities(Certificates)
    }

    // Safety: only the initializer sets it up. OpenSSL locks what connections change in it.
    nonisolated(unsafe) let pointer: OpaquePointer
    // Safety: only the initializer writes it.
    nonisolated(unsafe) private let protocols: UnsafeMutablePointer<CChar>?
    // Safety: only the initializer writes it.
    nonisolated(unsafe) private let secret: UnsafeMutablePointer<UInt8>?
    let wantsClientCertificates: Bool
    let verifiesServers: Bool
    /// See ``Certificates/earliestEnd``; nil where it has none of the kind.
    package let identityEnd: Int64?
    package let authorityEnd: Int64?

    /// - Parameters:
    ///   - protocols: the protocols of a server, with their names in ALPN, its favourite first. Clients that offer none
    ///     of them are served too.
    ///   - allowsResumption: whether a server gives clients tickets, with which they can connect again at less cost.
    /// - Throws: `.unusable`, also when certificate and key do not belong together.
    package init(identity: Identity?, trust: Trust, protocols: [String] = [], allowsResumption: Bool = false)
        throws(TLSError)
    {
        TLSError.forget()
        guard let context = SSL_CTX_new(TLS_method()) else { throw .recorded(.unusable) }
        pointer = context
        self.protocols = Self.encode(protocols)
        secret = nil
        identityEnd = identity?.certificates.earliestEnd
        authorityEnd = if case .authorities(let authorities) = trust { authorities.earliestEnd } else { nil }
        if case .anybody = trust { verifiesServers = false } else { verifiesServers = true }
        if case .authorities = trust { wantsClientCertificates = true } else { wantsClientCertificates = false }

        guard martlet_context_require_tls12(context) == 1 else { throw .recorded(.unusable) }
        SSL_CTX_set_options(context, Self.noRenegotiation | (allowsResumption ? 0 : Self.noTicket))
        // Idle connections keep no buffers. The chain of certificates is completed once, below, and not for each
        // connection.
        martlet_context_set_mode(context, Int(SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN))
        // A ticket contains the whole session, so the server need not keep any.
        martlet_context_keep_no_sessions(context)
        // One ticket is enough for a client that connects again, and each costs a tenth of a handshake.
        guard SSL_CTX_set_num_tickets(context, allowsResumption ? 1 : 0) == 1,
            SSL_CTX_set_session_id_context(context, "martlet", 7) == 1
        else { throw .recorded(.unusable) }
        if let protocols = self.protocols { martlet_context_accept_protocols(context, protocols) }
        switch trust {
        case .nobody, .anybody: break
        case .system: guard SSL_CTX_set_default_verify_paths(context) == 1 else { throw .recorded(.unusable) }
        case .authorities(let authorities):
            X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context), UInt(X509_V_FLAG_PARTIAL_CHAIN))
            for authority in authorities.pointers {
                guard X509_STORE_add_cert(SSL_CTX_get_cert_store(context), authority) == 1 else {
                    throw .recorded(.unusable)
                }
            }
        }
        if let identity { try use(identity) }
    }

    /// For connections on which both sides prove that they know a secret. Neither shows a certificate.
    ///
    /// - Parameter secret: nobody must be able to guess it: what goes over the network is enough to try guesses.
    package init(secret: [UInt8]) throws(TLSError) {
        TLSError.forget()
        guard let context = SSL_CTX_new(TLS_method()) else { throw .recorded(.unusable) }
        pointer = context
        protocols = nil
        identityEnd = nil
        authorityEnd = nil
        verifiesServers = true
        wantsClientCertificates = false
        let digest = UnsafeMutablePointer<UInt8>.allocate(capacity: Int(MARTLET_SECRET_BYTE_COUNT))
        digest.initialize(repeating: 0, count: Int(MARTLET_SECRET_BYTE_COUNT))
        self.secret = digest

        SSL_CTX_set_options(context, Self.noRenegotiation | Self.noTicket)
        martlet_context_set_mode(context, Int(SSL_MODE_RELEASE_BUFFERS))
        martlet_context_keep_no_sessions(context)
        guard EVP_Digest(secret, secret.count, digest, nil, EVP_sha256(), nil) == 1,
            SSL_CTX_set_num_tickets(context, 0) == 1, SSL_CTX_set_session_id_context(context, "martlet", 7) == 1,
            martlet_context_set_secret(context, digest) == 1
        else { throw .recorded(.unusable) }
    }

    private func use(_ identity: Identity) throws(TLSError) {
        let certificates = identity.certificates.pointers
        guard SSL_CTX_use_certificate(pointer, certificates[0]) == 1,
            SSL_CTX_use_PrivateKey(pointer, identity.key.pointer) == 1, SSL_CTX_check_private_key(pointer) == 1
        else { throw .recorded(.unusable) }
        for certificate in certificates.dropFirst() {
            guard martlet_context_add_chain(pointer, certificate) == 1 else { throw .recorded(.unusable) }
        }
        // Certificates that the file leaves out may be among the authorities. If they are not, the peer may have them.
        if certificates.count == 1 { _ = martlet_context_build_chain(pointer) }
        TLSError.forget()
    }

    deinit {
        SSL_CTX_free(pointer)
        free(protocols)
        secret?.deallocate()
    }

    /// The protocols in the form that OpenSSL takes: each name follows a byte with its length, and a zero byte ends
    /// them. Names that do not fit are left out.
    private static func encode(_ protocols: [String]) -> UnsafeMutablePointer<CChar>? {
        var bytes: [CChar] = []
        for name in protocols where (1...127).contains(name.utf8.count) && !name.utf8.contains(0) {
            bytes.append(CChar(name.utf8.count))
            bytes += name.utf8.map { CChar(bitPattern: $0) }
        }
        return bytes.isEmpty ? nil : strdup(bytes + [0])
    }

    // These are macros with a cast, which Swift cannot import.
    private static let noTicket: UInt64 = 1 << 14
    private static let noRenegotiation: UInt64 = 1 << 30
}

/// Whether a text is an IPv4 or IPv6 address, and not a name.
func isIPAddress(_ text: String) -> Bool {
    var bytes = in6_addr()
    return inet_pton(AF_INET, text, &bytes) == 1 || inet_pton(AF_INET6, text, &bytes) == 1
}
