internal import COpenSSL
internal import NIOCore

/// The side of a connection on which this process is.
package enum TLSRole: Sendable {
    /// The server must have a certificate for this host, which is a name or an IP address.
    case client(host: String)
    case server
}

/// TLS without a socket. Plain bytes become records for the peer, and records from the peer become plain bytes. OpenSSL
/// reads and writes records directly in the buffers of the channel. A session is used on one thread at a time.
final class TLSSession {
    private let context: TLSContext
    private let ssl: OpaquePointer
    /// Records from the peer that OpenSSL has not read yet.
    private var received = ByteBuffer()
    /// Records for the peer.
    private var produced = ByteBuffer()

    /// The number of plain bytes in a full record.
    static let recordByteCount = 16384
    /// More than any cipher of today adds to the plain bytes of a record.
    private static let recordOverhead = 64

    /// - Throws: `.unusable` when no certificate can be for the host.
    init(_ context: TLSContext, _ role: TLSRole) throws(TLSError) {
        TLSError.forget()
        guard let ssl = SSL_new(context.pointer) else { throw .recorded(.unusable) }
        self.context = context
        self.ssl = ssl
        guard let bio = BIO_new(bufferMethod) else { throw .recorded(.unusable) }
        // Safety: the session frees the connection, and the connection frees this BIO.
        BIO_set_data(bio, Unmanaged.passUnretained(self).toOpaque())
        BIO_set_init(bio, 1)
        SSL_set_bio(ssl, bio, bio)
        switch role {
        case .server:
            SSL_set_accept_state(ssl)
            if context.wantsClientCertificates {
                SSL_set_verify(ssl, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nil)
            }
        case .client(let host):
            SSL_set_connect_state(ssl)
            SSL_set_verify(ssl, context.verifiesServers ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, nil)
            try expect(host)
        }
    }

    deinit { SSL_free(ssl) }

    private func expect(_ host: String) throws(TLSError) {
        // An address may be followed by the interface through which it is reached.
        let address = String(host.prefix { $0 != "%" })
        if isIPAddress(address) {
            guard X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl), address) == 1 else { throw .recorded(.unusable) }
            return
        }
        // Certificates have names without the dot at the end.
        let name = host.hasSuffix(".") ? String(host.dropLast()) : host
        guard !name.isEmpty, !name.utf8.contains(0) else {
            throw TLSError(.unusable, "\"\(host)\" is no name of a host")
        }
        SSL_set_hostflags(ssl, UInt32(X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS))
        guard SSL_set1_host(ssl, name) == 1, martlet_set_server_name(ssl, name) == 1 else { throw .recorded(.unusable) }
    }

    // MARK: Records

    /// Adds bytes from the peer.
    func receive(_ bytes: ByteBuffer) {
        if received.readableBytes == 0 { received = bytes } else { received.writeImmutableBuffer(bytes) }
    }

    /// Whether bytes from the peer wait for ``decrypt(into:)``.
    var hasReceived: Bool { received.readableBytes > 0 || SSL_has_pending(ssl) == 1 }

    var producedByteCount: Int { produced.readableBytes }

    /// Returns the records for the peer, and forgets them.
    func takeProduced() -> ByteBuffer {
        let records = produced
        produced = ByteBuffer()
        return records
    }

    fileprivate func read(into target: UnsafeMutableRawBufferPointer) -> Int {
        let count = min(target.count, received.readableBytes)
        received.readWithUnsafeReadableBytes { bytes in
            target.copyMemory(from: UnsafeRawBufferPointer(rebasing: bytes[..<count]))
            return count
        }
        // So the channel's memory is free as soon as it has been read.
        if received.readableBytes == 0 { received = ByteBuffer() }
        return count
    }

    fileprivate func write(_ bytes: UnsafeRawBufferPointer) { produced.writeBytes(bytes) }

    // MARK: Plain bytes

    /// Continues the handshake as far as the peer's bytes allow. Returns true when it is complete.
    func handshake() throws(TLSError) -> Bool {
        TLSError.forget()
        let status = SSL_do_handshake(ssl)
        if status == 1 { return true }
        if SSL_get_error(ssl, status) == SSL_ERROR_WANT_READ { return false }
        throw .recorded(.handshake, ssl: ssl)
    }

    /// The protocol on which both sides agreed, with its name in ALPN; nil when there is none.
    var negotiatedProtocol: String? {
        var name: UnsafePointer<UInt8>?
        var count: UInt32 = 0
        SSL_get0_alpn_selected(ssl, &name, &count)
        guard let name, count > 0 else { return nil }
        return String(decoding: UnsafeBufferPointer(start: name, count: Int(count)), as: UTF8.self)
    }

    /// Makes a buffer for the plain bytes of the received records.
    func makePlainBuffer(_ allocator: ByteBufferAllocator) -> ByteBuffer {
        // OpenSSL may already have read most of a record.
        allocator.buffer(capacity: received.readableBytes + (SSL_has_pending(ssl) == 1 ? Self.recordByteCount : 0))
    }

    /// Appends the plain bytes of all complete records. Returns false when the peer has said that no more will come.
    /// After an error `plain` has the bytes before it.
    func decrypt(into plain: inout ByteBuffer) throws(TLSError) -> Bool {
        while hasReceived {
            TLSError.forget()
            var status: Int32 = 0
            plain.writeWithUnsafeMutableBytes(minimumWritableBytes: max(1, Int(SSL_pending(ssl)))) { target in
                var count = 0
                status = SSL_read_ex(ssl, target.baseAddress, target.count, &count)
                return count
            }
            if status == 1 { continue }
            switch SSL_get_error(ssl, status) {
            case SSL_ERROR_WANT_READ: return true
            case SSL_ERROR_ZERO_RETURN: return false
            default: throw .recorded(.broken, ssl: ssl)
            }
        }
        return true
    }

    /// Turns plain bytes into records.
    func encrypt(_ plain: ByteBuffer) throws(TLSError) {
        let count = plain.readableBytes
        // OpenSSL does not document what happens without any bytes.
        if count == 0 { return }
        produced.reserveCapacity(minimumWritableBytes: count + (count / Self.recordByteCount + 1) * Self.recordOverhead)
        TLSError.forget()
        let status = plain.withUnsafeReadableBytes { bytes in
            var written = 0
            return SSL_write_ex(ssl, bytes.baseAddress, bytes.count, &written)
        }
        guard status == 1 else { throw .recorded(.broken, ssl: ssl) }
    }

    /// Tells the peer that this side sends no more.
    func end() {
        TLSError.forget()
        _ = SSL_shutdown(ssl)
        TLSError.forget()
    }
}

/// Lets OpenSSL read and write the buffers of a ``TLSSession``.
// Safety: it is set up before its first use, and only read after that.
nonisolated(unsafe) private let bufferMethod: OpaquePointer? = {
    guard let method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "buffers of a channel") else {
        return nil
    }
    BIO_meth_set_read_ex(method) { bio, target, count, readCount in
        guard let session = session(of: bio), let target else { return 0 }
        let read = session.read(into: UnsafeMutableRawBufferPointer(start: target, count: count))
        readCount?.pointee = read
        BIO_clear_flags(bio, BIO_FLAGS_READ | BIO_FLAGS_SHOULD_RETRY)
        if read == 0 { BIO_set_flags(bio, BIO_FLAGS_READ | BIO_FLAGS_SHOULD_RETRY) }
        return read > 0 ? 1 : 0
    }
    BIO_meth_set_write_ex(method) { bio, bytes, count, writtenCount in
        guard let session = session(of: bio), let bytes else { return 0 }
        session.write(UnsafeRawBufferPointer(start: bytes, count: count))
        writtenCount?.pointee = count
        return 1
    }
    BIO_meth_set_ctrl(method) { _, command, _, _ in command == BIO_CTRL_FLUSH ? 1 : 0 }
    return method
}()

private func session(of bio: OpaquePointer?) -> TLSSession? {
    BIO_get_data(bio).map { Unmanaged<TLSSession>.fromOpaque($0).takeUnretainedValue() }
}
