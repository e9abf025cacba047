internal import FileSystem

/// What an operator wants of the group of coordinators.
public enum GroupChange: Sendable, Equatable {
    case add(String)
    case remove(String)

    func applied(to voters: [String]) -> [String] {
        switch self {
        case .add(let address): RaftCore.ordered(voters + [address])
        case .remove(let address): voters.filter { $0 != address }
        }
    }
}

/// Whom a coordinator takes for its group.
public struct GroupList: Sendable, Equatable, CustomStringConvertible {
    public let voters: [String]
    /// Whether the list is that of its entry, and not of its configuration.
    public let isAgreed: Bool
    /// Whether the coordinator has no state.
    public let isNewcomer: Bool

    public var description: String { voters.joined(separator: ",") }
}

extension ByteWriter {
    mutating func write(addresses: [String]) {
        write(UInt32(addresses.count))
        for address in addresses { write(string: address) }
    }
}

extension ByteReader {
    mutating func readAddresses() throws(MalformedBytes) -> [String] {
        var addresses: [String] = []
        for _ in 0..<(try readCount(minimumByteCountOfElement: 4)) { addresses.append(try readString()) }
        return addresses
    }
}
