public import FileSystem
package import GraphModel

/// The only entry of the log. It has all registers, so it replaces all earlier ones.
public struct RaftEntry: Sendable, Equatable {
    /// Which parts are written.
    enum Layout: CaseIterable {
        case plain, withVoters, withTable

        /// Of the message that carries such an entry.
        var appendTag: UInt8 {
            switch self {
            case .plain: 5
            case .withVoters: 9
            case .withTable: 11
            }
        }

        /// Of a state file that has such an entry.
        var stateVersion: UInt16 {
            switch self {
            case .plain: 2
            case .withVoters: 3
            case .withTable: 4
            }
        }
    }

    public var index: UInt64 = 0
    public var term: UInt64 = 0
    /// Of the default database.
    public var register: ClusterRegister = ClusterRegister()
    /// The coordinators, in ascending order; nil until an operator changes them.
    public var voters: [String]?
    var table: RegisterTable = RegisterTable()

    public init() {}

    public init(index: UInt64, term: UInt64, register: ClusterRegister, voters: [String]? = nil) {
        self.voters = voters
        self.index = index
        self.term = term
        self.register = register
    }

    package subscript(database: DatabaseID) -> ClusterRegister {
        get { database == .default ? register : table[database] }
        set { if database == .default { register = newValue } else { table[database] = newValue } }
    }

    // MARK: Bytes

    var layout: Layout { !table.isEmpty ? .withTable : voters == nil ? .plain : .withVoters }

    public func encode(into writer: inout ByteWriter) {
        writer.write(index)
        writer.write(term)
        register.encode(into: &writer)
        if layout == .withTable {
            table.encode(into: &writer)
            writer.write(voters != nil)
        }
        if let voters { writer.write(addresses: voters) }
    }

    public init(_ reader: inout ByteReader, hasVoters: Bool = false) throws(MalformedBytes) {
        try self.init(&reader, hasVoters ? .withVoters : .plain)
    }

    init(_ reader: inout ByteReader, _ layout: Layout) throws(MalformedBytes) {
        index = try reader.readCounter()
        term = try reader.readCounter()
        register = try ClusterRegister(&reader)
        if layout == .withTable { table = try RegisterTable(&reader) }
        let hasVoters = layout == .withTable ? try reader.readBool() : layout == .withVoters
        if hasVoters { voters = try reader.readAddresses() }
    }
}
