internal import COpenSSL
internal import GraphModel

/// How a token may be signed (RFC 7518, RFC 8037). There is none with a shared secret: a public key could pass for one.
package enum SignatureAlgorithm: String, CaseIterable, Sendable {
    case rs256 = "RS256", rs384 = "RS384", rs512 = "RS512"
    case ps256 = "PS256", ps384 = "PS384", ps512 = "PS512"
    case es256 = "ES256", es384 = "ES384", es512 = "ES512"
    case edDSA = "EdDSA"

    /// `RSA`, or the name of a curve.
    fileprivate var keyKind: String {
        switch self {
        case .rs256, .rs384, .rs512, .ps256, .ps384, .ps512: "RSA"
        case .es256: "P-256"
        case .es384: "P-384"
        case .es512: "P-521"
        case .edDSA: "Ed25519"
        }
    }

    fileprivate var digest: OpaquePointer? {
        switch self {
        case .rs256, .ps256, .es256: EVP_sha256()
        case .rs384, .ps384, .es384: EVP_sha384()
        case .rs512, .ps512, .es512: EVP_sha512()
        case .edDSA: nil
        }
    }

    fileprivate var isPSS: Bool { [.ps256, .ps384, .ps512].contains(self) }
    fileprivate var isECDSA: Bool { [.es256, .es384, .es512].contains(self) }
}

/// A key with which a provider's signatures are checked.
final class PublicKey: Sendable {
    private let id: String?
    private let kind: String
    /// The only algorithm that it is for, if the provider names one.
    private let algorithmName: String?
    // Safety: the fetching task sets it up, and hands it on under the lock of `Publications.state`. Event loops then only
    // verify with it, each with a context of its own, which OpenSSL allows.
    nonisolated(unsafe) private let pointer: OpaquePointer

    private static let rsaBitCountMinimum: Int32 = 2048

    /// Reads a JSON Web Key (RFC 7517). nil for one that is broken, weak, of an unknown kind, or for encryption.
    init?(_ fields: MapValue) {
        defer { ERR_clear_error() }
        guard fields.text("use") ?? "sig" == "sig", let kind = fields.text(fields.text("kty") == "RSA" ? "kty" : "crv"),
            let pointer = Self.key(ofKind: kind, fields)
        else { return nil }
        self.pointer = pointer
        self.kind = kind
        id = fields.text("kid")
        algorithmName = fields.text("alg")
        if kind == "RSA", EVP_PKEY_get_bits(pointer) < Self.rsaBitCountMinimum { return nil }
    }

    deinit { EVP_PKEY_free(pointer) }

    func hasSigned(_ token: SignedToken) -> Bool {
        let algorithm = token.algorithm
        guard kind == algorithm.keyKind, algorithmName ?? algorithm.rawValue == algorithm.rawValue,
            id == nil || token.keyID == nil || id == token.keyID, let context = EVP_MD_CTX_new()
        else { return false }
        defer {
            EVP_MD_CTX_free(context)
            ERR_clear_error()
        }
        var options: OpaquePointer?
        guard EVP_DigestVerifyInit(context, &options, algorithm.digest, nil, pointer) == 1 else { return false }
        if algorithm.isPSS {
            guard EVP_PKEY_CTX_set_rsa_padding(options, RSA_PKCS1_PSS_PADDING) > 0,
                EVP_PKEY_CTX_set_rsa_pss_saltlen(options, RSA_PSS_SALTLEN_DIGEST) > 0
            else { return false }
        }
        guard let signature = algorithm.isECDSA ? der(ofPair: token.signature) : token.signature else { return false }
        return EVP_DigestVerify(context, signature, signature.count, token.signedBytes, token.signedBytes.count) == 1
    }

    /// A token has the two numbers of an ECDSA signature side by side. OpenSSL wants them in DER.
    private func der(ofPair pair: [UInt8]) -> [UInt8]? {
        let numberByteCount = (EVP_PKEY_get_bits(pointer) + 7) / 8
        guard pair.count == 2 * numberByteCount, let signature = ECDSA_SIG_new() else { return nil }
        defer { ECDSA_SIG_free(signature) }
        let first = BN_bin2bn(pair, numberByteCount, nil)
        let second = BN_bin2bn(Array(pair[Int(numberByteCount)...]), numberByteCount, nil)
        guard ECDSA_SIG_set0(signature, first, second) == 1 else {
            BN_free(first)
            BN_free(second)
            return nil
        }
        var bytes = [UInt8](repeating: 0, count: Int(max(0, i2d_ECDSA_SIG(signature, nil))))
        let writtenCount = bytes.withUnsafeMutableBufferPointer { buffer in
            var cursor = buffer.baseAddress
            return i2d_ECDSA_SIG(signature, &cursor)
        }
        return writtenCount > 0 ? bytes : nil
    }

    // MARK: From numbers

    private static func key(ofKind kind: String, _ fields: MapValue) -> OpaquePointer? {
        func bytes(_ name: String) -> [UInt8]? { fields.text(name).flatMap { Base64.decode(urlSafe: $0.utf8) } }
        switch kind {
        case "RSA":
            guard let modulus = bytes("n"), let exponent = bytes("e") else { return nil }
            return martlet_make_rsa_key(
                modulus, Int32(clamping: modulus.count), exponent, Int32(clamping: exponent.count))
        case "P-256", "P-384", "P-521":
            guard let x = bytes("x"), let y = bytes("y") else { return nil }
            let uncompressedMark: UInt8 = 4
            let point = [uncompressedMark] + x + y
            return martlet_make_ec_key(kind, point, point.count)
        case "Ed25519":
            guard let x = bytes("x") else { return nil }
            return EVP_PKEY_new_raw_public_key(NID_ED25519, nil, x, x.count)
        default: return nil
        }
    }
}
