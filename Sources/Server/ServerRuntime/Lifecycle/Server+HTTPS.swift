internal import FileSystem
internal import Glibc
internal import GraphModel
internal import RESTServer
internal import Transport

extension Server {
    /// Serves HTTPS beside HTTP, unless that is switched off. What was asked for by name and cannot be had is an error; where
    /// nothing was said, the server goes on without.
    ///
    /// Returns what clients are shown, for other protocols; nil without HTTPS.
    func listenSecurely(_ http: RESTService) async throws(GraphError) -> TLSServer? {
        guard configuration.value(Settings.secureEnabled) else {
            guard configuration.requiresHTTPS else { return nil }
            throw GraphError(
                .configuration,
                "\(Settings.secureEnabled.name)=false: \(Settings.requiresHTTPS.name) and \(Settings.clientAuthority.name) need HTTPS"
            )
        }
        let isAskedFor =
            configuration.requiresHTTPS || configuration.value(Settings.securePort) != nil
            || configuration.value(Settings.certificate) != nil
            || configuration.value(Settings.certificateKey) != nil
        // What has to change when the next step fails.
        var key = Settings.certificate.name
        do throws(GraphError) {
            let (identity, security): (TLSIdentity, TLSServer)
            if let ofPolicy = certificate(of: .https) {
                (identity, security) = ofPolicy
            } else {
                identity = try secureIdentity()
                if configuration.path(Settings.clientAuthority) != nil { key += ", \(Settings.clientAuthority.name)" }
                security = try makeTLSServer(identity)
            }
            key = Settings.securePort.name
            let port = try await http.startSecure(on: portForHTTPS, security)
            let host = configuration.value(Settings.webAddress)
            logger.info(
                "HTTPS listens", metadata: ["address": "\(host):\(port)", "certificate": "\(identity.certificatePath)"])
            return security
        } catch {
            if isAskedFor { throw GraphError(error.code, "\(key): \(error.message)") }
            logger.warning("no HTTPS: \(error.message); \(Settings.secureEnabled.name)=false says that none is wanted")
            return nil
        }
    }

    /// nil without that policy. Also, with a warning, where its files cannot be used: releases before 0.5.0 start then.
    func certificate(of policy: TLSPolicy) -> (identity: TLSIdentity, server: TLSServer)? {
        guard let identity = policy.identity(in: configuration) else { return nil }
        do throws(GraphError) { return (identity, try makeTLSServer(identity)) } catch {
            let hint = ownerHint(for: identity.keyPath)
            logger.warning(
                "\(policy.prefix)* is not in force, so clients get another certificate: \(error.message)\(hint)")
            return nil
        }
    }

    private func makeTLSServer(_ identity: TLSIdentity) throws(GraphError) -> TLSServer {
        try TLSServer(
            identity: identity, clientAuthorityPath: configuration.path(Settings.clientAuthority),
            onRenewal: logger.renewals("clients"))
    }

    private var portForHTTPS: Int {
        if let port = configuration.value(Settings.securePort) { return port }
        return configuration.value(Settings.webPort) == 0 ? 0 : 7473
    }

    /// The certificate to show: the operator's, or one that is made where there is none. What was made here is made anew when
    /// it is near its end.
    private func secureIdentity() throws(GraphError) -> TLSIdentity {
        let identity = try placeOfIdentity()
        let fileSystem = POSIXFileSystem()
        if !fileSystem.exists(identity.certificatePath) {
            // A key that is there is never written over.
            if !fileSystem.exists(identity.keyPath) {
                try SelfSignedCertificate.make(identity, names: namesOfThisServer, fileSystem)
            } else if configuration.value(Settings.certificateKey) == nil {
                try SelfSignedCertificate.renew(identity, names: namesOfThisServer, fileSystem)
            } else {
                // The certificate's name may be the one that is wrong: what reads it says so.
                return identity
            }
            logger.info(
                "made a self-signed certificate for HTTPS",
                metadata: ["certificate": "\(identity.certificatePath)"])
        } else if SelfSignedCertificate.isNearItsEnd(identity.certificatePath, fileSystem) {
            renew(identity, fileSystem)
        }
        return identity
    }

    /// The old one is shown where that fails: it may be valid for some days.
    private func renew(_ identity: TLSIdentity, _ fileSystem: POSIXFileSystem) {
        let metadata = ["certificate": identity.certificatePath]
        do throws(GraphError) {
            try SelfSignedCertificate.renew(identity, names: namesOfThisServer, fileSystem)
            logger.warning(
                "the certificate for HTTPS was near its end and is made anew: give it to clients again",
                metadata: metadata)
        } catch {
            logger.warning(
                "the certificate for HTTPS is near its end and cannot be made anew: \(error.message)",
                metadata: metadata)
        }
    }

    private func placeOfIdentity() throws(GraphError) -> TLSIdentity {
        switch (configuration.path(Settings.certificate), configuration.path(Settings.certificateKey)) {
        case (let certificate?, let key?): return TLSIdentity(certificatePath: certificate, keyPath: key)
        case (nil, nil):
            let directory = parentDirectory(configuration.path(Settings.location)) + "/ssl"
            return TLSIdentity(certificatePath: directory + "/snakeoil.cert", keyPath: directory + "/snakeoil.key")
        default:
            throw GraphError(
                .configuration,
                "\(Settings.certificate.name) and \(Settings.certificateKey.name) go together: one of them is missing")
        }
    }

    private var namesOfThisServer: [String] {
        var names = [machineName].compactMap(\.self)
        let host = configuration.value(Settings.webAddress)
        if !["0.0.0.0", "::"].contains(host) { names.append(host) }
        return names
    }
}

var machineName: String? {
    var buffer = [CChar](repeating: 0, count: 256)
    guard gethostname(&buffer, buffer.count - 1) == 0 else { return nil }
    return String(decoding: buffer.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
}

extension Configuration {
    /// Plain HTTP would be a way around the certificates of clients.
    var requiresHTTPS: Bool { value(Settings.requiresHTTPS) || value(Settings.clientAuthority) != nil }
}
