internal import FileSystem
internal import GraphModel
internal import Synchronization

/// The names of labels, relationship types and property keys, and the number of each. A store publishes a new table
/// whenever a name is added.
struct TokenTable: Sendable {
    private static let lastVersion = Atomic<UInt64>(0)

    /// Tables with the same version hold the same names, even in different stores of this process. Never 0.
    private(set) var version = TokenTable.nextVersion()
    private var lists: [NameList] = TokenKind.allCases.map { _ in NameList() }

    func count(_ kind: TokenKind) -> Int { lists[Int(kind.rawValue)].count }

    /// Roughly its memory.
    var byteCount: Int { lists.reduce(0) { $0 + $1.byteCount } }

    func token(_ kind: TokenKind, _ name: String) -> TokenID? { lists[Int(kind.rawValue)].number(of: name) }

    func name(_ kind: TokenKind, _ token: TokenID) -> String? {
        Int(token) < count(kind) ? lists[Int(kind.rawValue)][Int(token)] : nil
    }

    /// Adds a name with a number. Returns false when the number is not the next one of its kind.
    mutating func add(_ kind: TokenKind, _ token: TokenID, _ name: String) -> Bool {
        guard Int(token) == count(kind) else { return false }
        lists[Int(kind.rawValue)].append(name)
        version = Self.nextVersion()
        return true
    }

    private static func nextVersion() -> UInt64 { lastVersion.add(1, ordering: .relaxed).newValue }

    func encode(into writer: inout ByteWriter) {
        for kind in TokenKind.allCases {
            writer.write(UInt32(count(kind)))
            for number in 0..<count(kind) { writer.write(string: lists[Int(kind.rawValue)][number]) }
        }
    }

    init() {}

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        for kind in TokenKind.allCases {
            let count = try reader.readCount(minimumByteCountOfElement: 4)
            for token in 0..<count { _ = add(kind, TokenID(token), try reader.readString()) }
        }
    }
}
