internal import FileSystem
internal import GraphModel
internal import Synchronization

/// The names of labels, relationship types and property keys, and the number of each. A store publishes a new table
/// whenever a name is added.
struct TokenTable: Sendable {
    private static let lastVersion = Atomic<UInt64>(0)

    /// Tables with the same version hold the same names, even in different stores of this process. Never 0.
    private(set) var version = TokenTable.nextVersion()
    private var names: [[String]] = [[], [], []]
    /// The keys are UTF-8 bytes, because names compare by code units.
    private var numbers: [[[UInt8]: TokenID]] = [[:], [:], [:]]

    func count(_ kind: TokenKind) -> Int { names[Int(kind.rawValue)].count }

    /// So many names are compared one by one. The dictionary needs an array for each key that it looks up.
    private static let searchedCountMaximum = 16

    func token(_ kind: TokenKind, _ name: String) -> TokenID? {
        let index = Int(kind.rawValue)
        guard count(kind) <= Self.searchedCountMaximum else { return numbers[index][Array(name.utf8)] }
        return names[index].firstIndex { codeUnitsEqual($0, name) }.map { TokenID($0) }
    }

    func name(_ kind: TokenKind, _ token: TokenID) -> String? {
        let names = names[Int(kind.rawValue)]
        return Int(token) < names.count ? names[Int(token)] : nil
    }

    /// Adds a name with a number. Returns false when the number is not the next one of its kind.
    mutating func add(_ kind: TokenKind, _ token: TokenID, _ name: String) -> Bool {
        let index = Int(kind.rawValue)
        guard Int(token) == names[index].count else { return false }
        names[index].append(name)
        numbers[index][Array(name.utf8)] = token
        version = Self.nextVersion()
        return true
    }

    private static func nextVersion() -> UInt64 { lastVersion.add(1, ordering: .relaxed).newValue }

    func encode(into writer: inout ByteWriter) {
        for kind in TokenKind.allCases {
            writer.write(UInt32(count(kind)))
            for name in names[Int(kind.rawValue)] { writer.write(string: name) }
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
