internal import FileSystem
internal import GraphModel

/// A log of Neo4j 1.5 to 1.8 that was open at a crash. The store and the Lucene indexes each have one.
struct LogicalLog {
    let name: String
    private let bytes: [UInt8]
    private let place: StorePlace

    private static let format: UInt8 = 2
    /// Neo4j begins a new log at 25 MB unless it is told otherwise.
    private static let byteCountMaximum = 256 << 20

    /// The file that was being written; nil when the log was closed.
    static func activeName(_ base: String, _ place: StorePlace) throws(GraphError) -> String? {
        guard place.has(base + ".active") else { return nil }
        let letter = try place.decode(base + ".active") { reader throws(MalformedBytes) in try reader.utf16(1) }
        return ["1", "2"].contains(letter) ? "\(base).\(letter)" : nil
    }

    /// nil when the log was closed.
    init?(_ base: String, _ place: StorePlace) throws(GraphError) {
        guard let file = try Self.activeName(base, place) else { return nil }
        (name, self.place) = (place.name(of: file), place)
        bytes = try place.read(file, byteCountMaximum: Self.byteCountMaximum)
        if let format = bytes.first, format != Self.format {
            throw Recovery.refusal(place, "it has crashed, and its log has format \(format)")
        }
    }

    var byteCount: Int { bytes.count }

    /// The commands of each committed transaction, in the order of the commits.
    func transactions<Command>(
        _ command: (inout BigEndianReader) throws(MalformedBytes) -> Command
    ) throws(GraphError) -> [[Command]] {
        var open: [Int32: (globalID: ArraySlice<UInt8>, commands: [Command])] = [:]
        var prepared: [Int32] = []
        var committed: [[Command]] = []
        var reader = BigEndianReader(bytes.dropFirst(16))
        do throws(MalformedBytes) {
            while !reader.isAtEnd, case let type = try reader.byte(), type != 0 {
                if type == 1 {
                    let (globalByteCount, branchByteCount) = try (Int(reader.byte()), Int(reader.byte()))
                    let globalID = try reader.raw(globalByteCount)
                    try reader.skip(branchByteCount)
                    open[try reader.read()] = (globalID, [])
                    try reader.skip(20)
                    continue
                }
                let id: Int32 = try reader.read()
                switch type {
                case 2:
                    try reader.skip(8)
                    prepared.append(id)
                case 3:
                    let next = try command(&reader)
                    open[id]?.commands.append(next)
                case 4: open[id] = nil
                case 5, 6:
                    try reader.skip(16)
                    if let transaction = open.removeValue(forKey: id) { committed.append(transaction.commands) }
                default: throw reader.malformed("\(type) is no type of entry")
                }
            }
        } catch {
            // The crash may have cut the last entry. Anything else is damage.
            guard reader.hasRunOut else {
                throw GraphError(.corrupt, "\(name): the entry before byte \(reader.offset): \(error.detail)")
            }
        }
        let undecided = prepared.compactMap { open.removeValue(forKey: $0) }
        let decided = undecided.isEmpty ? [] : try committingIDs()
        return committed + undecided.filter { decided.contains($0.globalID) }.map(\.commands)
    }

    /// The transactions that the transaction manager had decided to commit.
    private func committingIDs() throws(GraphError) -> Set<ArraySlice<UInt8>> {
        let file = lastPathComponent(of: String(decoding: try place.read("active_tx_log"), as: UTF8.self))
        var reader = BigEndianReader(try place.read(file, byteCountMaximum: Self.byteCountMaximum))
        var ids: Set<ArraySlice<UInt8>> = []
        while let type = try? reader.byte(), (1...4).contains(type), let length = try? reader.byte(),
            let branchLength = type == 2 ? try? reader.byte() : 0,
            let id = try? reader.raw(Int(length) + Int(branchLength))
        {
            if type == 3 { ids.insert(id) }
        }
        return ids
    }
}
