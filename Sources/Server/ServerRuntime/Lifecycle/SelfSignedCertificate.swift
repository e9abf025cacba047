internal import FileSystem
internal import GraphModel
internal import Storage
internal import TLS
internal import Transport

/// A certificate that vouches for itself: it keeps listeners out, but a client cannot tell this server from another unless
/// it is given the file.
enum SelfSignedCertificate {
    private static let commonName = "Martlet, self-signed"
    /// The longest that browsers take: 825 days, both ends included.
    private static let validSeconds = 825 * 86400 - 1
    /// So long before its end a certificate is made anew.
    private static let renewalSeconds = 30 * 86400
    /// Clocks of clients may be slow.
    private static let slownessSeconds = 3600

    /// Makes a certificate and its key. Only their owner may read the key.
    /// - Parameter names: host names and addresses of this server, beside those of the loopback.
    /// - Throws: `.storageIO` when a file cannot be written.
    static func make(_ identity: TLSIdentity, names: [String], _ fileSystem: any FileSystem) throws(GraphError) {
        let key = try made { () throws(TLSError) in try PrivateKey.makeP256() }
        let keyText = try made { () throws(TLSError) in try key.pem }
        let certificate = try pem(key, names)
        do throws(FileError) {
            try fileSystem.createDirectory(parentDirectory(identity.keyPath))
            try fileSystem.createDirectory(parentDirectory(identity.certificatePath))
            try PrivateFile.write(keyText, identity.keyPath, fileSystem)
            // Last: where a certificate is, there is its key.
            try fileSystem.replace(identity.certificatePath, with: certificate)
        } catch { throw GraphError(error) }
    }

    /// Whether a certificate was made here and has no more than 30 days left. False for any other.
    static func isNearItsEnd(_ path: String, _ fileSystem: any FileSystem) -> Bool {
        guard let bytes = try? fileSystem.readAll(path), let certificate = try? Certificates(pem: bytes) else {
            return false
        }
        return certificate.isSelfSigned(commonName: commonName) && !certificate.isValid(afterSeconds: renewalSeconds)
    }

    /// Makes a certificate for a key that is there, in the place of an older one if there is one.
    /// - Throws: `.storageIO` when a file cannot be read or written, or the key is not one that ``make(_:names:_:)`` makes.
    static func renew(_ identity: TLSIdentity, names: [String], _ fileSystem: any FileSystem) throws(GraphError) {
        let bytes = try translatingErrors(of: fileSystem.readAll(identity.keyPath))
        guard let key = try? PrivateKey(pem: bytes), key.isP256 else {
            throw GraphError(.storageIO, "\(identity.keyPath) holds no key of the curve P-256")
        }
        let certificate = try pem(key, names)
        try translatingErrors(of: fileSystem.replace(identity.certificatePath, with: certificate))
    }

    private static func pem(_ key: PrivateKey, _ names: [String]) throws(GraphError) -> [UInt8] {
        var all: [String] = []
        for name in ["localhost", "127.0.0.1", "::1"] + names where !name.isEmpty && !all.contains(name) {
            all.append(name)
        }
        return try made { () throws(TLSError) in
            try Certificates.selfSigned(
                by: key, commonName: commonName, names: all, beginsSecondsAgo: slownessSeconds,
                validSeconds: validSeconds
            ).pem
        }
    }

    private static func made<Made>(_ make: () throws(TLSError) -> Made) throws(GraphError) -> Made {
        do throws(TLSError) { return try make() } catch {
            throw GraphError(.storageIO, "a certificate for HTTPS cannot be made: \(error)")
        }
    }
}
