internal import FileSystem
internal import GraphModel

/// The registers of all databases but the default one. The coordinators keep it in their entry.
///
/// A dropped database is *retired* for good. Otherwise a member that has missed the drop could found it again.
struct RegisterTable: Sendable, Equatable {
    private var registers: [DatabaseID: ClusterRegister] = [:]
    /// Ascending, with gaps between them. Ids are given out in order, so there are hardly more ranges than living databases.
    private var retired: [ClosedRange<UInt64>] = []

    init() {}

    var isEmpty: Bool { registers.isEmpty && retired.isEmpty }

    /// The empty register for a database that has not been founded, and ``ClusterRegister/retired`` for a dropped one.
    subscript(database: DatabaseID) -> ClusterRegister {
        get { registers[database] ?? (isRetired(database) ? .retired : ClusterRegister()) }
        set {
            invariant(!isRetired(database), "the register of the retired database \(database.rawValue) is written")
            registers[database] = newValue.isRetired ? nil : newValue
            if newValue.isRetired { retire(database.rawValue) }
        }
    }

    private func isRetired(_ database: DatabaseID) -> Bool { retired.contains { $0.contains(database.rawValue) } }

    private mutating func retire(_ id: UInt64) {
        let before = retired.first { $0.upperBound + 1 == id }
        let after = retired.first { $0.lowerBound == id + 1 }
        retired.removeAll { $0 == before || $0 == after }
        retired.append((before?.lowerBound ?? id)...(after?.upperBound ?? id))
        retired.sort { $0.lowerBound < $1.lowerBound }
        invariant(
            zip(retired, retired.dropFirst()).allSatisfy { $0.upperBound + 1 < $1.lowerBound },
            "the ranges of retired databases touch or overlap")
    }

    // MARK: Bytes

    func encode(into writer: inout ByteWriter) {
        writer.write(UInt32(registers.count))
        for database in registers.keys.sorted() {
            writer.write(database.rawValue)
            self[database].encode(into: &writer)
        }
        writer.write(UInt32(retired.count))
        for range in retired {
            writer.write(range.lowerBound)
            writer.write(UInt64(range.count - 1))
        }
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 64)) {
            let database = DatabaseID(try reader.readCounter())
            registers[database] = try ClusterRegister(&reader)
        }
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 16)) {
            let first = try reader.readCounter()
            retired.append(first...(first + (try reader.readCounter())))
        }
    }
}

extension ClusterRegister {
    /// What the register of a dropped database reads as. It is newer than any other value, and never changes.
    package static let retired: ClusterRegister = {
        var register = ClusterRegister()
        register.revision = 1 << 61
        return register
    }()

    package var isRetired: Bool { revision >= Self.retired.revision }
}

extension RegisterRequest {
    /// What this request makes of a register; nil if it leaves it as it is.
    package func change(of register: ClusterRegister) -> ClusterRegister? {
        if register.isRetired { return nil }
        switch operation {
        case .compareAndSet(register.revision, var next):
            next.revision = register.revision + 1
            return next
        case .retire where database != .default: return .retired
        case .compareAndSet, .retire, .read, .change: return nil
        }
    }

    package func reply(_ outcome: RegisterReply.Outcome) -> RegisterReply {
        RegisterReply(id: id, outcome: outcome, about: database)
    }
}
