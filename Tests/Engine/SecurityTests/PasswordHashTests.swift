import Security
import Testing

@Suite struct PasswordHashTests {
    @Test func textHoldsEverything() throws {
        let cost = try #require(PasswordHash.Cost(rounds: 10, blockSize: 4, lanes: 2))
        let hash = PasswordHash(cost, salt: Array(0..<16), key: Array(100..<132))
        #expect(hash.text.hasPrefix("$scrypt$ln=10,r=4,p=2$"))
        #expect(!hash.text.contains("=" + "$"))
        #expect(PasswordHash(hash.text) == hash)
    }

    @Test(arguments: [
        "", "secret", "$scrypt$", "$bcrypt$ln=14,r=8,p=1$AAAAAAAAAAAAAAAAAAAAAA$AAAA",
        "$scrypt$ln=14,r=8,p=1$AAAA$AAAA", "$scrypt$ln=30,r=8,p=1$AAAAAAAAAAAAAAAAAAAAAA$AAAA", "$scrypt$$$",
    ])
    func otherTextIsNoHash(text: String) { #expect(PasswordHash(text) == nil) }

    @Test func hashesOfNeo4jAreReadInBothForms() throws {
        let fields = "\(String(repeating: "0a", count: 32)),\(String(repeating: "ff", count: 32))"
        let hash = try #require(PasswordHash("1,\(fields.uppercased())"))
        #expect(hash.text == "SHA-256,\(fields),1024")
        #expect(PasswordHash(hash.text) == hash)
        #expect(hash.isWeaker(than: try #require(PasswordHash.Cost(rounds: 1))))
        #expect(PasswordHash("0,\(fields)")?.method == .repeatedSHA256(roundCount: 1))
        for text in ["2,\(fields)", "SHA-256,\(fields),2000000000", "1,\(fields)f", "1,0a,ff", "1,\(fields),1024"] {
            #expect(PasswordHash(text) == nil)
        }
    }

    /// A hash that asks for gigabytes would end the process.
    @Test func costHasALimit() {
        #expect(PasswordHash.Cost(rounds: 17) != nil)
        #expect(PasswordHash.Cost(rounds: 18) == nil)
        #expect(PasswordHash.Cost(rounds: 0) == nil)
        #expect(PasswordHash.Cost(rounds: 14, blockSize: 0) == nil)
        #expect(PasswordHash.Cost(rounds: 14, blockSize: .max) == nil)
        #expect(PasswordHash.Cost(rounds: 14, lanes: 5) == nil)
        #expect(PasswordHash.Cost.standard.byteCount == 16 << 20)
    }

    @Test func comparisonSeesEveryByte() {
        #expect(equalInConstantTime([], []))
        #expect(equalInConstantTime([1, 2, 3], [1, 2, 3]))
        #expect(!equalInConstantTime([1, 2, 3], [1, 2, 4]))
        #expect(!equalInConstantTime([0, 2, 3], [1, 2, 3]))
        #expect(!equalInConstantTime([1, 2], [1, 2, 3]))
    }
}
