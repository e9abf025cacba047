internal import COpenSSL

/// AES-256-GCM with random nonces (NIST SP 800-38D). One key may seal up to 2^32 messages, each below 2 GiB.
///
/// A sealed message is the nonce, the encrypted bytes, and the tag.
package struct AESGCM: Sendable {
    package static let keyByteCount = 32
    /// By how much a sealed message is longer.
    package static let addedByteCount = nonceByteCount + tagByteCount
    private static let (nonceByteCount, tagByteCount) = (12, 16)

    private let key: [UInt8]

    package init(key: [UInt8]) {
        precondition(key.count == Self.keyByteCount)
        self.key = key
    }

    /// nil when libcrypto fails.
    ///
    /// - Parameter context: is not encrypted or sent, but the message opens only with the same.
    package func seal(_ message: ArraySlice<UInt8>, context: [UInt8]) -> [UInt8]? {
        let nonce = Crypto.randomBytes(Self.nonceByteCount)
        var tag = [UInt8](repeating: 0, count: Self.tagByteCount)
        return run(encrypts: true, message, nonce, context, &tag).map { nonce + $0 + tag }
    }

    /// nil when the message was changed, or was sealed with another key or context.
    package func open(_ sealed: ArraySlice<UInt8>, context: [UInt8]) -> [UInt8]? {
        guard sealed.count >= Self.addedByteCount else { return nil }
        var tag = Array(sealed.suffix(Self.tagByteCount))
        let content = sealed.dropFirst(Self.nonceByteCount).dropLast(Self.tagByteCount)
        return run(encrypts: false, content, Array(sealed.prefix(Self.nonceByteCount)), context, &tag)
    }

    private func run(
        encrypts: Bool, _ input: ArraySlice<UInt8>, _ nonce: [UInt8], _ context: [UInt8], _ tag: inout [UInt8]
    ) -> [UInt8]? {
        guard let inputCount = Int32(exactly: input.count), let cipher = EVP_CIPHER_CTX_new() else { return nil }
        defer {
            EVP_CIPHER_CTX_free(cipher)
            ERR_clear_error()
        }
        var (output, count) = ([UInt8](repeating: 0, count: input.count), Int32(0))
        // GCM has no bytes left at its end.
        var nothing: UInt8 = 0
        guard EVP_CipherInit_ex(cipher, EVP_aes_256_gcm(), nil, key, nonce, encrypts ? 1 : 0) == 1,
            EVP_CipherUpdate(cipher, nil, &count, context, Int32(context.count)) == 1,
            input.isEmpty
                || input.withUnsafeBufferPointer({
                    EVP_CipherUpdate(cipher, &output, &count, $0.baseAddress, inputCount)
                }) == 1,
            encrypts || EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_AEAD_SET_TAG, Int32(Self.tagByteCount), &tag) == 1,
            EVP_CipherFinal_ex(cipher, &nothing, &count) == 1,
            !encrypts || EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_AEAD_GET_TAG, Int32(Self.tagByteCount), &tag) == 1
        else { return nil }
        return output
    }
}
