internal import COpenSSL

/// The certificates of a PEM file, in the order of the file.
package final class Certificates: Sendable {
    // Safety: only the initializer writes it. OpenSSL counts references atomically, and does not change certificates.
    nonisolated(unsafe) let pointers: [OpaquePointer]

    /// Reads all certificates in a text. Everything else in it is skipped.
    ///
    /// - Throws: `.unusable` when there is none, or one of them is broken.
    package init(pem: [UInt8]) throws(TLSError) {
        let source = try PEMSource(pem)
        var found: [OpaquePointer] = []
        TLSError.forget()
        while let certificate = PEM_read_bio_X509(source.bio, nil, refusePassphrase, nil) { found.append(certificate) }
        pointers = found
        // OpenSSL reports the end of the text like an error.
        guard martlet_is_end_of_pem(ERR_peek_last_error()) == 1 else { throw .recorded(.unusable) }
        TLSError.forget()
        if found.isEmpty { throw TLSError(.unusable, "found none") }
    }

    private init(owning pointer: OpaquePointer) { pointers = [pointer] }

    deinit { for pointer in pointers { X509_free(pointer) } }

    package var pem: [UInt8] {
        get throws(TLSError) {
            try textOfPEM { bio in pointers.allSatisfy { PEM_write_bio_X509(bio, $0) == 1 } }
        }
    }

    /// Whether the subject and the issuer of the first certificate are both this common name and nothing else. The
    /// signature is not checked.
    package func isSelfSigned(commonName: String) -> Bool {
        guard let name = makeName(commonName) else { return false }
        defer { X509_NAME_free(name) }
        return X509_NAME_cmp(X509_get_subject_name(pointers[0]), name) == 0
            && X509_NAME_cmp(X509_get_issuer_name(pointers[0]), name) == 0
    }

    /// Whether the first certificate will not have expired this many seconds from now. When it begins is not checked.
    package func isValid(afterSeconds seconds: Int) -> Bool {
        var then = time(nil) + seconds
        return X509_cmp_time(X509_get0_notAfter(pointers[0]), &then) > 0
    }

    /// When the first of them ends, in seconds since 1970.
    package var earliestEnd: Int64 {
        let ends = pointers.map { certificate -> Int64 in
            var end = tm()
            return ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &end) == 1 ? Int64(timegm(&end)) : 0
        }
        return ends.min() ?? 0
    }

    /// Makes a self-signed certificate for a server.
    ///
    /// - Parameters:
    ///   - names: the host names and IP addresses for which it is valid.
    ///   - beginsSecondsAgo: how long ago it became valid.
    ///   - validSeconds: the time from its beginning to its end, both included.
    /// - Throws: `.unusable` when a name cannot be in a certificate.
    package static func selfSigned(
        by key: PrivateKey, commonName: String, names: [String], beginsSecondsAgo: Int, validSeconds: Int
    ) throws(TLSError) -> Certificates {
        TLSError.forget()
        guard let certificate = X509_new() else { throw .recorded(.unusable) }
        let result = Certificates(owning: certificate)
        guard let name = makeName(commonName) else { throw .recorded(.unusable) }
        defer { X509_NAME_free(name) }
        // Versions are counted from 0, so this is version 3.
        guard X509_set_version(certificate, 2) == 1, setRandomSerialNumber(certificate),
            X509_gmtime_adj(X509_getm_notBefore(certificate), -beginsSecondsAgo) != nil,
            X509_gmtime_adj(X509_getm_notAfter(certificate), validSeconds - beginsSecondsAgo) != nil,
            X509_set_subject_name(certificate, name) == 1, X509_set_issuer_name(certificate, name) == 1,
            X509_set_pubkey(certificate, key.pointer) == 1,
            add(NID_basic_constraints, "critical,CA:FALSE", to: certificate),
            add(NID_key_usage, "critical,digitalSignature", to: certificate),
            add(NID_ext_key_usage, "serverAuth", to: certificate)
        else { throw .recorded(.unusable) }
        try add(names: names, to: certificate)
        guard X509_sign(certificate, key.pointer, EVP_sha256()) > 0 else { throw .recorded(.unusable) }
        return result
    }

    /// Sets a random number of 159 bits. It is positive and takes at most 20 bytes.
    private static func setRandomSerialNumber(_ certificate: OpaquePointer) -> Bool {
        guard let number = BN_new() else { return false }
        defer { BN_free(number) }
        return BN_rand(number, 159, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) == 1
            && BN_to_ASN1_INTEGER(number, X509_get_serialNumber(certificate)) != nil
    }

    private static func add(_ extensionID: Int32, _ value: String, to certificate: OpaquePointer) -> Bool {
        guard let made = X509V3_EXT_conf_nid(nil, nil, extensionID, value) else { return false }
        defer { X509_EXTENSION_free(made) }
        return X509_add_ext(certificate, made, -1) == 1
    }

    private static func add(names: [String], to certificate: OpaquePointer) throws(TLSError) {
        guard let list = martlet_names_new() else { throw .recorded(.unusable) }
        defer { GENERAL_NAMES_free(list) }
        for name in names {
            let kind = isIPAddress(name) ? GEN_IPADD : GEN_DNS
            guard !name.utf8.contains(0), let made = a2i_GENERAL_NAME(nil, nil, nil, kind, name, 0) else {
                TLSError.forget()
                throw TLSError(.unusable, "\(name) cannot stand in a certificate")
            }
            guard martlet_names_add(list, made) > 0 else {
                GENERAL_NAME_free(made)
                throw .recorded(.unusable)
            }
        }
        guard X509_add1_ext_i2d(certificate, NID_subject_alt_name, UnsafeMutableRawPointer(list), 0, 0) == 1 else {
            throw .recorded(.unusable)
        }
    }
}

/// Makes a name that consists of a common name only; nil when OpenSSL fails.
private func makeName(_ commonName: String) -> OpaquePointer? {
    guard let name = X509_NAME_new() else { return nil }
    let bytes = Array(commonName.utf8)
    if X509_NAME_add_entry_by_NID(name, NID_commonName, MBSTRING_UTF8, bytes, Int32(clamping: bytes.count), -1, 0) == 1
    {
        return name
    }
    X509_NAME_free(name)
    return nil
}
