package import FileSystem
package import GraphModel

/// What a member tells each other one about its databases, once in a heartbeat interval. For databases at rest it takes the
/// place of all heartbeats. It gives no lease, so nothing but time is lost if it is wrong or late.
package struct Presence: Sendable, Equatable {
    /// One database that takes part in the cluster at the sender. The default one is left out.
    package struct Report: Sendable, Equatable {
        /// The end of its log while it rests; nil while it is awake.
        package var restingAt: RestPosition?
        /// Whether clients can use it there.
        package var isServing: Bool = false
        /// Whether it lags by more than its `ha.lag_limit`.
        package var isFarBehind: Bool = false
        /// Whether it is a master under which a client's transaction may commit now.
        package var hasOrders: Bool = false
        package var isMaster: Bool = false
        /// Whether it has no store yet, or is replacing that.
        package var isCopying: Bool = false
        package var storeID: StoreID = .none

        package init() {}
    }

    private struct Flags: OptionSet {
        let rawValue: UInt8

        static let resting: Flags = Flags(rawValue: 1)
        static let serving: Flags = Flags(rawValue: 2)
        static let ordering: Flags = Flags(rawValue: 4)
        static let farBehind: Flags = Flags(rawValue: 8)
        static let master: Flags = Flags(rawValue: 16)
        static let copying: Flags = Flags(rawValue: 32)
    }

    private static let mark: UInt8 = 7

    package let sender: MemberID
    /// The sender has closed what the catalog had stopped or dropped at this transaction of `system`, and set the access.
    package var catalogTransaction: TransactionID = .zero
    /// Whether the sender refuses writes because the cluster is read-only.
    package var isReadOnly: Bool = false
    package var reports: [DatabaseID: Report] = [:]
    /// The databases that it cannot open.
    package var failed: [DatabaseID] = []
    /// What a member shows when it passes a request on to the sender. Only members get to know it.
    package var relayTicket: String = ""

    package init(of sender: MemberID) { self.sender = sender }

    // MARK: Bytes

    package static func isMarked(_ bytes: [UInt8]) -> Bool { bytes.first == mark }

    package func encode() -> [UInt8] {
        var writer = ByteWriter(reservingByteCount: 96 + 33 * reports.count)
        writer.write(Self.mark)
        writer.write(sender.rawValue)
        writer.write(catalogTransaction.rawValue)
        writer.write(isReadOnly)
        writer.write(UInt32(reports.count))
        for (database, report) in reports {
            var flags: Flags = report.restingAt == nil ? [] : .resting
            if report.isServing { flags.insert(.serving) }
            if report.hasOrders { flags.insert(.ordering) }
            if report.isFarBehind { flags.insert(.farBehind) }
            if report.isMaster { flags.insert(.master) }
            if report.isCopying { flags.insert(.copying) }
            writer.write(database.rawValue)
            writer.write(flags.rawValue)
            writer.write(report.storeID.rawValue)
            report.restingAt?.encode(into: &writer)
        }
        writer.write(UInt32(failed.count))
        for database in failed { writer.write(database.rawValue) }
        writer.write(string: relayTicket)
        return writer.bytes
    }

    /// Later releases may append fields.
    package init(decoding bytes: [UInt8]) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        guard try reader.read(UInt8.self) == Self.mark else {
            throw MalformedBytes(offset: 0, detail: "not a presence")
        }
        sender = MemberID(try reader.read())
        catalogTransaction = TransactionID(try reader.readCounter())
        isReadOnly = try reader.readBool()
        let reportCount = try reader.readCount(minimumByteCountOfElement: 17)
        reports.reserveCapacity(reportCount)
        for _ in 0..<reportCount {
            let database = DatabaseID(try reader.readCounter())
            let flags = Flags(rawValue: try reader.read())
            var report = Report()
            report.isServing = flags.contains(.serving)
            report.hasOrders = flags.contains(.ordering)
            report.isFarBehind = flags.contains(.farBehind)
            report.isMaster = flags.contains(.master)
            report.isCopying = flags.contains(.copying)
            report.storeID = StoreID(try reader.read())
            if flags.contains(.resting) { report.restingAt = try RestPosition(&reader) }
            reports[database] = report
        }
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 8)) {
            failed.append(DatabaseID(try reader.readCounter()))
        }
        relayTicket = try reader.readString()
    }
}

/// The last entry of a log at rest. Its epoch is that of the present master, so it names the entry in the whole cluster.
public struct RestPosition: Sendable, Equatable {
    let epoch: Epoch
    let transactionID: TransactionID

    package init(_ position: LogPosition) {
        epoch = position.epoch
        transactionID = position.transactionID
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(epoch.rawValue)
        writer.write(transactionID.rawValue)
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        epoch = Epoch(try reader.readCounter())
        transactionID = TransactionID(try reader.readCounter())
    }
}
