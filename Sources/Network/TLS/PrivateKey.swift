internal import COpenSSL

/// The private key of a certificate.
package final class PrivateKey: Sendable {
    // Safety: only the initializer writes it. OpenSSL counts references atomically, and locks what it caches in a key.
    nonisolated(unsafe) let pointer: OpaquePointer

    /// Reads the first key of a PEM file.
    ///
    /// - Throws: `.unusable` when there is none, or it has a passphrase.
    package init(pem: [UInt8]) throws(TLSError) {
        let source = try PEMSource(pem)
        TLSError.forget()
        guard let key = PEM_read_bio_PrivateKey(source.bio, nil, refusePassphrase, nil) else {
            throw .recorded(.unusable)
        }
        pointer = key
        // If the file has several keys, OpenSSL may have recorded an error about the text between them.
        TLSError.forget()
    }

    private init(owning pointer: OpaquePointer) { self.pointer = pointer }

    deinit { EVP_PKEY_free(pointer) }

    /// A new key on the curve P-256.
    package static func makeP256() throws(TLSError) -> PrivateKey {
        TLSError.forget()
        guard let key = martlet_make_p256_key() else { throw .recorded(.unusable) }
        return PrivateKey(owning: key)
    }

    package var isP256: Bool {
        var name = [CChar](repeating: 0, count: 32)
        var count = 0
        return EVP_PKEY_get_group_name(pointer, &name, name.count, &count) == 1
            && name.withUnsafeBufferPointer { String(cString: $0.baseAddress!) } == "prime256v1"
    }

    /// The key as PKCS #8, without a passphrase.
    package var pem: [UInt8] {
        get throws(TLSError) {
            try textOfPEM { PEM_write_bio_PKCS8PrivateKey($0, pointer, nil, nil, 0, nil, nil) == 1 }
        }
    }
}

/// A text from which OpenSSL reads PEM.
struct PEMSource: ~Copyable {
    let bio: OpaquePointer

    init(_ pem: [UInt8]) throws(TLSError) {
        TLSError.forget()
        guard let memory = BIO_new(BIO_s_mem()) else { throw .recorded(.unusable) }
        var written = 0
        guard pem.isEmpty || BIO_write_ex(memory, pem, pem.count, &written) == 1 else {
            BIO_free(memory)
            throw .recorded(.unusable)
        }
        bio = memory
    }

    deinit { BIO_free(bio) }
}

/// Gives no passphrase. Without this function OpenSSL would ask at the terminal, and the server would wait there.
func refusePassphrase(
    _ buffer: UnsafeMutablePointer<CChar>?, _ count: Int32, _ isForWriting: Int32, _ user: UnsafeMutableRawPointer?
) -> Int32 { -1 }

/// Returns the text that `write` writes. `write` returns false when OpenSSL has recorded an error.
func textOfPEM(_ write: (_ bio: OpaquePointer) -> Bool) throws(TLSError) -> [UInt8] {
    TLSError.forget()
    guard let memory = BIO_new(BIO_s_mem()) else { throw .recorded(.unusable) }
    defer { BIO_free(memory) }
    var bytes: UnsafeMutablePointer<CChar>?
    guard write(memory), case let count = martlet_memory_bytes(memory, &bytes), count > 0, let bytes else {
        throw .recorded(.unusable)
    }
    return Array(UnsafeRawBufferPointer(start: bytes, count: count))
}
