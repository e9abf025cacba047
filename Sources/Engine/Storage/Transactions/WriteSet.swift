internal import FileSystem
package import GraphModel

/// The changes of a transaction, in the form in which the member that ran it sends them to the master: the commands,
/// the new names in them, and the snapshot on which they were decided.
///
/// The layout, little-endian:
/// - `UInt8` version
/// - from version 4 on: the id of the request, a string; from version 5 on it may be empty
/// - `UInt64` transaction id of the snapshot, `UInt64` epoch of the reserved ids
/// - new names (kind, name)
/// - `UInt32` number of commands, commands
/// - from version 2 on: `UInt32` number of claims, claims (rule, hash)
/// - from version 3 on: `UInt64` epoch of the snapshot
/// - from version 6 on: `UInt32` number of named nodes, their ids
///
/// A write set has the oldest version that can hold it, because older masters refuse later ones: 13 for a migration, 12 for
/// extreme instants, 11 for aliases, 10 for custom roles, 9 for the catalog, 8 for versions of analyzers, 7 for schema variants, 6 for captured
/// changes, 5 for users, 4 for a request, and 3 for all others.
package struct WriteSet: Sendable {
    static let formatVersion: UInt8 = 13
    private static let formatVersionWithInstants: UInt8 = 12
    private static let formatVersionWithAliases: UInt8 = 11
    private static let formatVersionWithRoles: UInt8 = 10
    private static let formatVersionWithDatabases: UInt8 = 9
    private static let formatVersionWithAnalyzers: UInt8 = 8
    private static let formatVersionWithVariants: UInt8 = 7
    private static let formatVersionWithChanges: UInt8 = 6
    private static let formatVersionWithUsers: UInt8 = 5
    private static let formatVersionWithRequest: UInt8 = 4
    private static let formatVersionWithoutRequest: UInt8 = 3
    /// The oldest version that can still be read. It has no claims.
    static let oldestFormatVersion: UInt8 = 1

    /// The last transaction that the snapshot included.
    var base: TransactionID
    /// The epoch of that transaction. It is needed because another history may have a transaction with the same id. nil
    /// before version 3.
    var baseEpoch: Epoch?
    /// The epoch in which the ids of new entities were reserved.
    var idEpoch: Epoch
    var newNames: [NewName]
    /// Those of a decoded write set. A transaction passes its own to ``encode(_:)``.
    var commands = CommandList()
    /// Is encoded as one more command. It stands apart so that the others need not be copied for it.
    var changeNote: Command?
    /// Keys that this transaction adds and that must be unique, and what else it depends on.
    var claims: [Claim]
    /// A decoded write set has its keys here instead, as the bits of their locks. Many of them are sorted.
    private(set) var claimedKeys: [UInt64] = []
    /// See ``ChangeRecorder/namedNodes``.
    var namedNodes: [UInt64] = []
    /// The request that this transaction carries out, if the client has given it an id.
    var requestID: RequestID?
    /// Whether the sending member has checked the constraints. Members that write version 1 know none.
    private(set) var checksConstraints = true

    /// A key that this transaction adds to the index of a uniqueness constraint. Only its hash is sent. When two keys
    /// have the same hash, the worst consequence is an unnecessary retry.
    struct Claim: Sendable, Hashable {
        let rule: SchemaRuleID
        let keyHash: UInt64

        fileprivate static var byteCount: Int { 12 }
    }

    struct NewName: Sendable, Equatable {
        let kind: TokenKind
        let name: String
    }

    init(base: LogPosition, idEpoch: Epoch, newNames: [NewName], claims: [Claim] = [], requestID: RequestID? = nil) {
        self.base = base.transactionID
        baseEpoch = base.epoch
        self.idEpoch = idEpoch
        self.newNames = newNames
        self.claims = claims
        self.requestID = requestID
    }

    /// - Parameter omitted: the numbers of commands to leave out, in ascending order.
    func encode(_ commands: borrowing CommandBuffer, omitting omitted: [Range<Int>] = []) -> [UInt8] {
        // It must not grow: that would copy all of it.
        let fixedByteCount = 64 + (requestID?.text.utf8.count ?? 0)
        let listByteCount = newNames.reduce(Claim.byteCount * claims.count + 8 * namedNodes.count) {
            $0 + 5 + $1.name.utf8.count
        }
        var writer = ByteWriter(
            reservingByteCount: fixedByteCount + listByteCount + commands.byteCount
                + (changeNote?.approximateByteCount ?? 0))
        let content = max(commands.content, changeNote?.content ?? .graph)
        if content > .graph {
            writer.write(Self.formatVersion(for: content))
            writer.write(string: requestID?.text ?? "")
        } else if let requestID {
            writer.write(Self.formatVersionWithRequest)
            writer.write(string: requestID.text)
        } else {
            writer.write(Self.formatVersionWithoutRequest)
        }
        writer.write(base.rawValue)
        writer.write(idEpoch.rawValue)
        writer.write(UInt32(newNames.count))
        for name in newNames {
            writer.write(name.kind.rawValue)
            writer.write(string: name.name)
        }
        let keptCount = omitted.reduce(commands.count) { $0 - $1.count }
        writer.write(UInt32(keptCount + (changeNote == nil ? 0 : 1)))
        var next = 0
        for gap in omitted {
            commands.write(next..<gap.lowerBound, into: &writer)
            next = gap.upperBound
        }
        commands.write(next..<commands.count, into: &writer)
        changeNote?.encode(into: &writer)
        writer.write(UInt32(claims.count))
        encodeClaims(into: &writer)
        writer.write(baseEpoch?.rawValue ?? 0)
        if content >= .capturedChanges {
            writer.write(UInt32(namedNodes.count))
            for node in namedNodes { writer.write(node) }
        }
        return writer.bytes
    }

    private func encodeClaims(into writer: inout ByteWriter) {
        let blockCount = 64
        withUnsafeTemporaryAllocation(byteCount: blockCount * Claim.byteCount, alignment: 1) { memory in
            for start in stride(from: 0, to: claims.count, by: blockCount) {
                var block = PlainWriter(rest: memory)
                for claim in claims[start...].prefix(blockCount) {
                    block.write(claim.rule.rawValue)
                    block.write(claim.keyHash)
                }
                writer.write(raw: UnsafeRawBufferPointer(rebasing: memory[..<(memory.count - block.rest.count)]))
            }
        }
    }

    /// The request that a write set carries out; nil when it names none or cannot be read.
    package static func requestID(in bytes: [UInt8]) -> RequestID? {
        guard let version = bytes.first, version >= formatVersionWithRequest else { return nil }
        var reader = ByteReader(bytes[1...])
        return try? RequestID(&reader)
    }

    /// Adds a tag to a write set that has no request id.
    package static func tagged(_ bytes: [UInt8], with tag: CommitTag) -> [UInt8] { inserting(tag.text, into: bytes) }

    /// The same with a request id.
    package static func named(_ bytes: [UInt8], _ id: RequestID) -> [UInt8] { inserting(id.text, into: bytes) }

    private static func inserting(_ id: String, into bytes: [UInt8]) -> [UInt8] {
        guard let version = bytes.first, version >= formatVersionWithoutRequest else { return bytes }
        var writer = ByteWriter(reservingByteCount: bytes.count + 4 + id.utf8.count)
        writer.write(max(version, formatVersionWithRequest))
        writer.write(string: id)
        // Later versions have an empty string there.
        writer.write(raw: bytes.dropFirst(version == formatVersionWithoutRequest ? 1 : 5))
        return writer.bytes
    }

    private static func formatVersion(for content: LogContent) -> UInt8 {
        switch content {
        case .graph: formatVersionWithoutRequest
        case .users: formatVersionWithUsers
        case .capturedChanges: formatVersionWithChanges
        case .schemaVariants, .segmentFormat3: formatVersionWithVariants
        case .analyzerVersions: formatVersionWithAnalyzers
        case .databases: formatVersionWithDatabases
        case .roles: formatVersionWithRoles
        case .aliases: formatVersionWithAliases
        case .extremeInstants: formatVersionWithInstants
        case .migration: formatVersion
        }
    }

    /// What a member must know to read a write set.
    package static func content(of bytes: [UInt8]) -> LogContent {
        switch bytes.first {
        case formatVersion: .migration
        case formatVersionWithInstants: .extremeInstants
        case formatVersionWithAliases: .aliases
        case formatVersionWithRoles: .roles
        case formatVersionWithDatabases: .databases
        case formatVersionWithAnalyzers: .analyzerVersions
        case formatVersionWithVariants: .schemaVariants
        case formatVersionWithChanges: .capturedChanges
        case formatVersionWithUsers: .users
        default: .graph
        }
    }

    /// Throws `.conflict` when a write set does not name the epoch of its snapshot. Without it, nobody can tell whether
    /// the snapshot belongs to the same history, because two histories may use the same transaction ids for different
    /// changes.
    package static func requireHistory(in bytes: [UInt8]) throws(GraphError) {
        if let version = bytes.first, version >= formatVersionWithoutRequest { return }
        throw GraphError(.conflict, "the write set does not say which history its transaction began in: run it again")
    }

    /// Converts a write set to version 2, for a master that knows no later one. A write set with a request id cannot be
    /// converted and must not be sent to such a master.
    package static func downgraded(_ bytes: [UInt8]) -> [UInt8] {
        guard bytes.first == formatVersionWithoutRequest, bytes.count > 8 else { return bytes }
        return [2] + bytes[1..<(bytes.count - 8)]
    }

    init(decoding bytes: [UInt8]) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        let version: UInt8 = try reader.read()
        guard version >= Self.oldestFormatVersion, version <= Self.formatVersion else {
            throw MalformedBytes(offset: 0, detail: "expected write set format \(Self.formatVersion), found \(version)")
        }
        if version == Self.formatVersionWithRequest {
            requestID = try RequestID(&reader)
        } else if version >= Self.formatVersionWithUsers {
            requestID = try Self.optionalRequestID(&reader)
        }
        base = TransactionID(try reader.read())
        idEpoch = Epoch(try reader.read())
        newNames = []
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 5)) {
            let number: UInt8 = try reader.read()
            guard let kind = TokenKind(rawValue: number) else {
                throw MalformedBytes(offset: reader.offset - 1, detail: "\(number) is no kind of token")
            }
            newNames.append(NewName(kind: kind, name: try reader.readString()))
        }
        let count = try reader.readCount(minimumByteCountOfElement: 5)
        commands = try CommandList(in: bytes, from: reader.offset, count: count)
        reader = ByteReader(bytes[commands.bytes.endIndex...])
        claims = []
        checksConstraints = version >= 2
        if version >= 2 { try decodeClaims(&reader) }
        if version >= 3 { baseEpoch = Epoch(try reader.read()) }
        if version >= 6 {
            for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 8)) { namedNodes.append(try reader.read()) }
        }
        guard reader.isAtEnd else { throw MalformedBytes(offset: reader.offset, detail: "bytes after the last field") }
    }

    private mutating func decodeClaims(_ reader: inout ByteReader) throws(MalformedBytes) {
        let count = try reader.readCount(minimumByteCountOfElement: Claim.byteCount)
        claimedKeys.reserveCapacity(count)
        for _ in 0..<count {
            let claim = Claim(rule: SchemaRuleID(try reader.read()), keyHash: try reader.read())
            let isKey = claim.mergeBinding == nil && claim.touchedEntity == nil
            if isKey { claimedKeys.append(claim.lockKey.bits) } else { claims.append(claim) }
        }
        if claimedKeys.count >= RecentClaims.runCountMinimum { claimedKeys.sortByRank() }
    }

    private static func optionalRequestID(_ reader: inout ByteReader) throws(MalformedBytes) -> RequestID? {
        let start = reader.offset
        let text = try reader.readString()
        if text.isEmpty { return nil }
        guard let id = RequestID(stored: text) else {
            throw MalformedBytes(offset: start, detail: "\"\(text)\" is no id of a request")
        }
        return id
    }
}
