import COpenSSL
import NIOCore

/// A client as others write them: OpenSSL without the module's own settings. It trusts everybody.
final class RawClient {
    static let tls11 = 0x0302
    static let tls12 = 0x0303

    struct Failure: Error {}

    private let context: OpaquePointer
    private let ssl: OpaquePointer
    private let received: OpaquePointer
    private let produced: OpaquePointer
    /// Why the last handshake failed.
    private(set) var reason = ""

    /// - Parameter earlier: a client whose session this one takes up again.
    init(latestVersion: Int = 0, protocols: [String] = [], resuming earlier: RawClient? = nil) throws {
        guard let context = SSL_CTX_new(TLS_client_method()) else { throw Failure() }
        self.context = context
        // Versions that are out of use are out of reach otherwise.
        SSL_CTX_set_security_level(context, 0)
        SSL_CTX_ctrl(context, SSL_CTRL_SET_MIN_PROTO_VERSION, 0, nil)
        SSL_CTX_ctrl(context, SSL_CTRL_SET_MAX_PROTO_VERSION, latestVersion, nil)
        guard let ssl = SSL_new(context), let received = BIO_new(BIO_s_mem()), let produced = BIO_new(BIO_s_mem())
        else {
            throw Failure()
        }
        (self.ssl, self.received, self.produced) = (ssl, received, produced)
        SSL_set_bio(ssl, received, produced)
        SSL_set_connect_state(ssl)
        if let session = earlier?.takeSession() {
            SSL_set_session(ssl, session)
            SSL_SESSION_free(session)
        }
        let words = protocols.flatMap { [UInt8($0.utf8.count)] + Array($0.utf8) }
        if !words.isEmpty { SSL_set_alpn_protos(ssl, words, UInt32(words.count)) }
    }

    deinit {
        SSL_free(ssl)
        SSL_CTX_free(context)
    }

    /// Whether both agree.
    func shakeHands(with server: End) throws -> Bool {
        while true {
            ERR_clear_error()
            let status = SSL_do_handshake(ssl)
            let failure = SSL_get_error(ssl, status)
            if status != 1 && failure != SSL_ERROR_WANT_READ {
                reason = ERR_reason_error_string(ERR_peek_error()).map { String(cString: $0) } ?? ""
            }
            let words = takeProduced()
            if !words.isEmpty { try server.receive(words) }
            let answers = try server.sent()
            if !answers.isEmpty { BIO_write(received, answers, Int32(answers.count)) }
            if status == 1 { return true }
            if failure != SSL_ERROR_WANT_READ || words.isEmpty && answers.isEmpty { return false }
        }
    }

    /// Whether the server took the earlier session for its own.
    var isResumed: Bool { SSL_session_reused(ssl) == 1 }

    private func takeSession() -> OpaquePointer? {
        // The server sends it after the handshake.
        var byte: UInt8 = 0
        SSL_read(ssl, &byte, 1)
        return SSL_get1_session(ssl)
    }

    func beginRenegotiation() { SSL_renegotiate(ssl) }

    func write(_ bytes: [UInt8]) -> [UInt8] {
        SSL_write(ssl, bytes, Int32(bytes.count))
        return takeProduced()
    }

    /// Asks the peer for new keys, and for an answer.
    func updateKeys() -> [UInt8] {
        SSL_key_update(ssl, SSL_KEY_UPDATE_REQUESTED)
        SSL_do_handshake(ssl)
        return takeProduced()
    }

    private func takeProduced() -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: BIO_ctrl_pending(produced))
        let count = bytes.isEmpty ? 0 : BIO_read(produced, &bytes, Int32(bytes.count))
        return Array(bytes.prefix(max(0, Int(count))))
    }
}
