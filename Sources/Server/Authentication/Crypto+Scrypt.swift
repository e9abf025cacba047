internal import COpenSSL
internal import Cryptography
internal import GraphModel
internal import Security

extension Crypto {
    /// scrypt (RFC 7914). Throws `.general` when there is no memory for it.
    static func scrypt(
        _ password: String, salt: [UInt8], _ cost: PasswordHash.Cost
    ) throws(GraphError) -> [UInt8] {
        let characters = password.utf8.map { CChar(bitPattern: $0) }
        var key = [UInt8](repeating: 0, count: PasswordHash.keyByteCount)
        // Beside the rounds it needs some space for each lane.
        let memoryMaximum = UInt64(2 * cost.byteCount + 1 << 20)
        let code = EVP_PBE_scrypt(
            characters, characters.count, salt, salt.count, 1 << UInt64(cost.rounds), UInt64(cost.blockSize),
            UInt64(cost.lanes), memoryMaximum, &key, key.count)
        guard code == 1 else {
            ERR_clear_error()
            throw GraphError(.general, "a password cannot be compared: there is no memory for its hash")
        }
        return key
    }
}
