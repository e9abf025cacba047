internal import COpenSSL

/// An error of TLS. It is about a peer, or about a certificate, a key or a name.
package struct TLSError: Error, Sendable, Equatable, CustomStringConvertible {
    package enum Code: Sendable {
        /// The two sides did not agree on a connection.
        case handshake
        /// After the handshake there were bytes that cannot be from the peer, or the peer gave up the connection with
        /// an alert.
        case broken
        /// The connection ended before the peer said that it had sent everything.
        case uncleanEnd
        /// A certificate, a key or a host name cannot be used.
        case unusable
    }

    package let code: Code
    /// OpenSSL's symbol for the reason, such as `CERTIFICATE_VERIFY_FAILED`, with details in parentheses. Or a
    /// sentence.
    package let reason: String
    package var description: String { reason }

    package init(_ code: Code, _ reason: String) {
        self.code = code
        self.reason = reason
    }

    /// The first error that OpenSSL has recorded in this thread since ``forget()``. Later ones are its consequences.
    static func recorded(_ code: Code, ssl: OpaquePointer? = nil) -> TLSError {
        let error = ERR_get_error()
        defer { forget() }
        guard error != 0 else { return TLSError(code, "OpenSSL gives no reason") }
        var reason = ERR_reason_error_string(error).map { symbol(String(cString: $0)) } ?? "OpenSSL's error \(error)"
        if let ssl, martlet_is_certificate_refusal(error) == 1,
            let detail = X509_verify_cert_error_string(SSL_get_verify_result(ssl))
        {
            reason += " (\(String(cString: detail)))"
        }
        return TLSError(code, reason)
    }

    /// Clears the errors that OpenSSL has recorded in this thread. That must be done before each call, because OpenSSL
    /// looks at earlier errors to tell how a call ended.
    static func forget() {
        // Clearing looks at every place for an error, even when there is none.
        if ERR_peek_error() != 0 { ERR_clear_error() }
    }

    /// The name of the reason in OpenSSL's headers, under which it can be found on the web: "wrong version number" is
    /// `WRONG_VERSION_NUMBER`.
    private static func symbol(_ text: String) -> String {
        String(
            decoding: text.utf8.map { byte -> UInt8 in
                switch byte {
                case UInt8(ascii: "a")...UInt8(ascii: "z"): byte - 32
                case UInt8(ascii: " "): UInt8(ascii: "_")
                default: byte
                }
            }, as: UTF8.self)
    }
}
