import Cryptography
import Testing

@Suite struct CryptographyTests {
    /// FIPS 180-2, RFC 1321 and RFC 4231.
    @Test func digestsMatchThePublishedVectors() {
        let abc = Array("abc".utf8)
        #expect(
            Crypto.hexadecimal(Crypto.sha256(abc)) == "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
        )
        #expect(Crypto.hexadecimal(Crypto.md5(abc)) == "900150983cd24fb0d6963f7d28e17f72")
        let hmac = Crypto.hmac(key: Array(repeating: 0x0B, count: 20), "Hi There".utf8)
        #expect(Crypto.hexadecimal(hmac) == "b0344c61d8db38535ca8afceaf0bf12b881dc200c9833da726e9376c2e32cff7")
    }

    /// Test case 14 of the GCM specification: key, nonce and message are zeros.
    @Test func aPublishedCiphertextOpens() {
        let zeros = [UInt8](repeating: 0, count: 32)
        let words: [UInt64] = [
            0xCEA7_403D_4D60_6B6E, 0x074E_C5D3_BAF3_9D18, 0xD0D1_C8A7_9999_6BF0, 0x265B_98B5_D48A_B919,
        ]
        let sealed = Array(zeros[..<12]) + words.flatMap { withUnsafeBytes(of: $0.bigEndian) { Array($0) } }
        #expect(AESGCM(key: zeros).open(sealed[...], context: []) == Array(zeros[..<16]))
    }

    @Test func everyChangeIsDetectedAndNoncesDiffer() throws {
        let cipher = AESGCM(key: Array(0..<32))
        let sealed = try #require(cipher.seal([1, 2, 3], context: [9]))
        #expect(cipher.open(sealed[...], context: [9]) == [1, 2, 3])
        #expect(cipher.open(sealed[...], context: [8]) == nil)
        #expect(cipher.seal([1, 2, 3], context: [9]) != sealed)
        for index in sealed.indices {
            var changed = sealed
            changed[index] ^= 1
            #expect(cipher.open(changed[...], context: [9]) == nil)
            #expect(cipher.open(sealed[..<index], context: [9]) == nil)
        }
    }
}
