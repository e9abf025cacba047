internal import COpenSSL

/// Digests and random bytes, from the system's libcrypto.
package enum Crypto {
    package static func sha256(_ bytes: [UInt8]) -> [UInt8] { digest(bytes, EVP_sha256()) }

    /// For protocols that detect damage with it. Empty where the system forbids MD5.
    package static func md5(_ bytes: [UInt8]) -> [UInt8] { digest(bytes, EVP_md5()) }

    /// By its name in OpenSSL, such as `sha1`. Empty where the system lacks or forbids it.
    package static func digest(_ bytes: [UInt8], named name: String) -> [UInt8] {
        digest(bytes, EVP_get_digestbyname(name))
    }

    private static func digest(_ bytes: [UInt8], _ kind: OpaquePointer?) -> [UInt8] {
        var (digest, count) = ([UInt8](repeating: 0, count: Int(EVP_MAX_MD_SIZE)), UInt32(0))
        if EVP_Digest(bytes, bytes.count, &digest, &count, kind, nil) != 1 { ERR_clear_error() }
        return Array(digest[..<Int(count)])
    }

    /// HMAC with SHA-256 (RFC 2104).
    package static func hmac(key: [UInt8], _ message: some Sequence<UInt8>) -> [UInt8] {
        let message = Array(message)
        var digest = [UInt8](repeating: 0, count: 32)
        HMAC(EVP_sha256(), key, Int32(key.count), message, message.count, &digest, nil)
        return digest
    }

    /// Bytes that nobody can guess, from the operating system.
    package static func randomBytes(_ count: Int) -> [UInt8] {
        var generator = SystemRandomNumberGenerator()
        return (0..<count).map { _ in UInt8.random(in: .min ... .max, using: &generator) }
    }

    /// Two lower-case digits for each byte.
    package static func hexadecimal(_ bytes: some Sequence<UInt8>) -> String {
        bytes.map { String($0 >> 4, radix: 16) + String($0 & 15, radix: 16) }.joined()
    }
}
