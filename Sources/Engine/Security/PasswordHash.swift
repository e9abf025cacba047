package import GraphModel

/// The hash of a password, made by scrypt (RFC 7914), with all that is needed to make it again.
///
/// As text: `$scrypt$ln=14,r=8,p=1$SALT$KEY`, both in base64 without padding. It says what a comparison costs, so hashes
/// of different costs may stand side by side.
///
/// A user who has come from Neo4j has its hash until the next login: `SHA-256,KEY,SALT,1024`, in hexadecimal.
package struct PasswordHash: Sendable, Equatable {
    /// How much work a hash takes. Its memory is 128 · `blockSize` · 2^`rounds` bytes.
    package struct Cost: Sendable, Equatable {
        /// The logarithm of the number of rounds, to base 2.
        package let rounds: Int
        package let blockSize: Int
        package let lanes: Int

        /// Returns nil for a cost that no server should have: more than 128 MiB, or more than four lanes.
        package init?(rounds: Int, blockSize: Int = 8, lanes: Int = 1) {
            guard (1...20).contains(rounds), (1...32).contains(blockSize), (1...4).contains(lanes),
                128 * blockSize << rounds <= Self.byteCountMaximum
            else { return nil }
            (self.rounds, self.blockSize, self.lanes) = (rounds, blockSize, lanes)
        }

        private init(standardRounds rounds: Int) { (self.rounds, blockSize, lanes) = (rounds, 8, 1) }

        private static let byteCountMaximum = 128 << 20

        /// 16 MiB, and 50 to 200 ms of a processor.
        package static let standard = Cost(standardRounds: 14)

        package var byteCount: Int { 128 * blockSize << rounds }

        /// Whether a hash of this cost is easier to guess than one of another.
        package func isBelow(_ other: Cost) -> Bool { byteCount * lanes < other.byteCount * other.lanes }
    }

    package enum Method: Sendable, Equatable {
        case scrypt(Cost)
        /// Neo4j's: SHA-256 of salt and password, and then of each result.
        case repeatedSHA256(roundCount: Int)
    }

    package let method: Method
    package let salt: [UInt8]
    package let key: [UInt8]

    package static let saltByteCount = 16
    package static let keyByteCount = 32

    package init(_ cost: Cost, salt: [UInt8], key: [UInt8]) { self.init(method: .scrypt(cost), salt: salt, key: key) }

    package init(method: Method, salt: [UInt8], key: [UInt8]) {
        self.method = method
        self.salt = salt
        self.key = key
    }

    package var isOfNeo4j: Bool { if case .repeatedSHA256 = method { true } else { false } }

    /// Whether it is easier to guess than a new hash of some cost.
    package func isWeaker(than cost: Cost) -> Bool {
        if case .scrypt(let own) = method { own.isBelow(cost) } else { true }
    }

    /// Whether another hash has the same key. Takes equally long wherever they differ.
    package func hasSameKey(as other: PasswordHash) -> Bool { equalInConstantTime(key, other.key) }

    // MARK: Text

    package var text: String {
        switch method {
        case .scrypt(let cost):
            "$scrypt$ln=\(cost.rounds),r=\(cost.blockSize),p=\(cost.lanes)$\(Self.unpadded(salt))$\(Self.unpadded(key))"
        case .repeatedSHA256(let roundCount):
            "SHA-256,\(Self.hexadecimal(key)),\(Self.hexadecimal(salt)),\(roundCount)"
        }
    }

    /// Returns nil for a text that ``text`` does not make, and that Neo4j's SET ENCRYPTED PASSWORD does not take.
    package init?(_ text: String) {
        if text.hasPrefix("$") { self.init(scrypt: text) } else { self.init(neo4j: text) }
    }

    private init?(scrypt text: String) {
        let parts = text.split(separator: "$", omittingEmptySubsequences: false).map(String.init)
        guard parts.count == 5, parts[0].isEmpty, parts[1] == "scrypt" else { return nil }
        let numbers = parts[2].split(separator: ",").map(String.init)
        guard numbers.count == 3, let rounds = Self.number(numbers[0], after: "ln="),
            let blockSize = Self.number(numbers[1], after: "r="), let lanes = Self.number(numbers[2], after: "p="),
            let cost = Cost(rounds: rounds, blockSize: blockSize, lanes: lanes),
            let salt = Self.padded(parts[3]), salt.count == Self.saltByteCount,
            let key = Self.padded(parts[4]), key.count == Self.keyByteCount
        else { return nil }
        self.init(cost, salt: salt, key: key)
    }

    /// The rounds, by the first field and the fourth. Cypher's form has a version in place of both.
    private static let neo4jRoundCounts: [[String]: Int] = [
        ["SHA-256", "1024"]: 1024, ["SHA-256", "1"]: 1, ["1"]: 1024, ["0"]: 1,
    ]

    private init?(neo4j text: String) {
        let fields = text.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
        guard fields.count >= 3, let roundCount = Self.neo4jRoundCounts[[fields[0]] + fields.dropFirst(3)],
            let key = Self.bytes(hexadecimal: fields[1]), key.count == Self.keyByteCount,
            let salt = Self.bytes(hexadecimal: fields[2]), (1...Self.keyByteCount).contains(salt.count)
        else { return nil }
        self.init(method: .repeatedSHA256(roundCount: roundCount), salt: salt, key: key)
    }

    private static func hexadecimal(_ bytes: [UInt8]) -> String {
        bytes.map { String($0 >> 4, radix: 16) + String($0 & 15, radix: 16) }.joined()
    }

    private static func bytes(hexadecimal text: String) -> [UInt8]? {
        let digits = text.compactMap { $0.isASCII ? $0.hexDigitValue : nil }
        guard digits.count == text.count, digits.count.isMultiple(of: 2) else { return nil }
        return stride(from: 0, to: digits.count, by: 2).map { UInt8(digits[$0] << 4 | digits[$0 + 1]) }
    }

    private static func number(_ text: String, after prefix: String) -> Int? {
        text.hasPrefix(prefix) ? Int(text.dropFirst(prefix.count)) : nil
    }

    private static func unpadded(_ bytes: [UInt8]) -> String { String(Base64.encode(bytes).prefix { $0 != "=" }) }

    private static func padded(_ text: String) -> [UInt8]? {
        Base64.decode(text + String(repeating: "=", count: (4 - text.utf8.count % 4) % 4))
    }
}

/// Makes hashes of passwords, and blocks its caller meanwhile: it is not for event loops.
package protocol PasswordHasher: AnyObject, Sendable {
    /// A new hash, with a salt of its own.
    func hash(_ password: String) throws(GraphError) -> PasswordHash
    /// Whether a hash was made from this password.
    func matches(_ password: String, _ hash: PasswordHash) throws(GraphError) -> Bool
    /// The least length of a new password.
    var characterCountMinimum: Int { get }
}

extension PasswordHasher {
    package var characterCountMinimum: Int { Account.passwordCharacterCountMinimum }

    /// - Throws: `.argumentError` for a password that nobody should have.
    package func requireAcceptable(_ password: String) throws(GraphError) {
        try Account.requireAcceptable(password: password, characterCountMinimum: characterCountMinimum)
    }
}

/// Whether two secrets are the same. Takes equally long wherever they differ.
package func equalInConstantTime(_ a: [UInt8], _ b: [UInt8]) -> Bool {
    a.withUnsafeBufferPointer { a in b.withUnsafeBufferPointer { b in equalInConstantTime(a, b) } }
}

package func equalInConstantTime(_ a: String, _ b: String) -> Bool {
    var (a, b) = (a, b)
    return a.withUTF8 { a in b.withUTF8 { b in equalInConstantTime(a, b) } }
}

private func equalInConstantTime(_ a: UnsafeBufferPointer<UInt8>, _ b: UnsafeBufferPointer<UInt8>) -> Bool {
    guard a.count == b.count else { return false }
    var difference: UInt8 = 0
    for index in a.indices { difference |= a[index] ^ b[index] }
    return difference == 0
}
