internal import Cryptography
internal import FileSystem
internal import GraphModel

/// How bytes look outside this machine: as they are, or encrypted block by block.
/// `docs/internals/formats/backup-offsite.md`.
///
/// An encrypted block opens only under its object's name and its number. The last one is never full, so an object that has
/// lost blocks at its end does not pass for whole.
struct Envelope: Sendable {
    /// Before encryption. A block is also a part of a multipart upload.
    static let blockByteCount = 8 << 20

    private var secrets: (cipher: AESGCM, naming: [UInt8])?
    /// Tells keys apart, and nothing of them.
    private(set) var keyName = "none"

    /// Throws `.configuration` when the file holds no key.
    init(keyPath: String?) throws(GraphError) {
        guard let keyPath else { return }
        let text: [UInt8]
        do throws(FileError) { text = try readStream(keyPath).filter { $0 > 0x20 } } catch {
            throw GraphError(.configuration, "--encryption-key: \(error)")
        }
        let digits = text.compactMap(hexDigitValue)
        guard digits.count == text.count, digits.count == 2 * AESGCM.keyByteCount else {
            throw GraphError(
                .configuration, "\(keyPath) must hold 64 hexadecimal digits, as openssl rand -hex 32 writes them")
        }
        let key = stride(from: 0, to: digits.count, by: 2).map { digits[$0] << 4 | digits[$0 + 1] }
        // HKDF-Expand (RFC 5869), for one block.
        func derived(_ purpose: String) -> [UInt8] { Crypto.hmac(key: key, "martlet backup \(purpose)\u{1}".utf8) }
        secrets = (AESGCM(key: derived("content")), derived("names"))
        keyName = Crypto.hexadecimal(derived("key name").prefix(8))
    }

    var isEncrypting: Bool { secrets != nil }
    /// The length of a full block outside.
    var storedBlockByteCount: Int { Self.blockByteCount + (isEncrypting ? AESGCM.addedByteCount : 0) }

    func blockCount(_ byteCount: UInt64) -> Int {
        Int((isEncrypting ? byteCount : max(byteCount, 1) - 1) / UInt64(Self.blockByteCount)) + 1
    }

    func storedByteCount(_ byteCount: UInt64) -> UInt64 {
        byteCount + UInt64(blockCount(byteCount) * (storedBlockByteCount - Self.blockByteCount))
    }

    /// Throws `.configuration` unless this is the key with which a backup was made.
    func require(keyName other: String, of place: String) throws(GraphError) {
        guard other != keyName else { return }
        let problem =
            other == "none"
            ? "is not encrypted: leave out --encryption-key, or name another place"
            : isEncrypting ? "is encrypted with another key" : "is encrypted: name its key with --encryption-key"
        throw GraphError(.configuration, "\(place) \(problem)")
    }

    /// The name under which a content is stored. With a key it does not show what the content is.
    func name(ofContent file: any File) throws(FileError) -> String {
        var digest: [UInt8] = []
        try file.forEachPart { part in
            digest = Crypto.sha256(digest + Crypto.sha256(part))
        }
        return Crypto.hexadecimal(secrets.map { Crypto.hmac(key: $0.naming, digest) } ?? Crypto.sha256(digest))
    }

    // MARK: Blocks

    func seal(block: ArraySlice<UInt8>, _ number: Int, of name: String) throws(FileError) -> [UInt8] {
        guard let secrets else { return Array(block) }
        guard let sealed = secrets.cipher.seal(block, context: Array("\(name) \(number)".utf8)) else {
            throw FileError(.other, operation: "encrypt", path: name, detail: "libcrypto has failed")
        }
        return sealed
    }

    func open(block: ArraySlice<UInt8>, _ number: Int, of name: String) throws(FileError) -> [UInt8] {
        guard let secrets else { return Array(block) }
        guard let bytes = secrets.cipher.open(block, context: Array("\(name) \(number)".utf8)) else {
            throw FileError(.io, operation: "read", path: name, detail: "block \(number) is damaged or cut off")
        }
        return bytes
    }

    func seal(_ bytes: [UInt8], as name: String) throws(FileError) -> [UInt8] {
        var sealed: [UInt8] = []
        for number in 0..<blockCount(UInt64(bytes.count)) {
            sealed += try seal(
                block: bytes[(number * Self.blockByteCount)...].prefix(Self.blockByteCount), number, of: name)
        }
        return sealed
    }

    func open(_ sealed: [UInt8], as name: String) throws(FileError) -> [UInt8] {
        var bytes: [UInt8] = []
        for number in 0...sealed.count / storedBlockByteCount {
            bytes += try open(
                block: sealed[(number * storedBlockByteCount)...].prefix(storedBlockByteCount), number, of: name)
        }
        return bytes
    }
}
