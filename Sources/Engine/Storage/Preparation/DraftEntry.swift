internal import FileSystem
package import GraphModel
internal import Synchronization

/// A log entry before it has its place, and what applying it will add to one store.
///
/// Its header says that it follows the snapshot of its transaction. *Sealing* replaces only the header, and ends the draft.
package final class DraftEntry: Sendable {
    private struct Content {
        var record: LogRecord?
        var commands = CommandList()
        var layers: PreparedLayers?
        var isSealed = false
    }

    private let store: Store
    /// The lowest id that the entry can get: the one after its snapshot.
    private let earliest: TransactionID
    private let content: Mutex<Content>

    /// nil when its commands cannot be read.
    package convenience init?(_ record: LogRecord, for store: Store) {
        guard let commands = try? record.validated().commands else { return nil }
        self.init(record, commands, for: store)
    }

    init(_ record: LogRecord, _ commands: CommandList, for store: Store) {
        self.store = store
        earliest = record.position.transactionID
        content = Mutex(Content(record: record, commands: commands))
    }

    /// nil once the draft has ended. Whoever keeps it until then makes sealing copy it.
    package var record: LogRecord? { content.withLock { $0.record } }

    /// Whether it has become an entry.
    package var isSealed: Bool { content.withLock { $0.isSealed } }

    var commands: CommandList { content.withLock { $0.commands } }

    /// Does the work of applying the entry in advance, if the store's state allows that. Call it before sealing.
    package func buildLayers() {
        let commands = commands
        // This thread cannot use what the write set or the frame has left.
        if commands.bytes.count >= Store.greatEntryByteCount { returnFreeMemory() }
        let state = store.state
        guard commands.count > 0, state.position.transactionID.next >= earliest, !store.memory.isExhausted else {
            return
        }
        let layers = PreparedLayers(commands, over: state)
        content.withLock { $0.layers = layers }
    }

    func discard() { _ = end() }

    func seal(at place: EntryPlace) -> LogRecord {
        var (bytes, layers) = end()
        let record = LogEntryHeader.seal(&bytes, at: place)
        noteSealed(as: record, layers.take())
        return record
    }

    /// Seals it as the master has sealed its own draft. nil when the header is not one of these commands.
    package func seal(header: [UInt8]) -> LogRecord? {
        var (bytes, layers) = end()
        guard header.count == LogEntryHeader.byteCount, !bytes.isEmpty else { return nil }
        bytes.replaceSubrange(..<header.count, with: header)
        guard let record = try? LogRecord(verifying: bytes) else { return nil }
        noteSealed(as: record, layers.take())
        return record
    }

    /// Not inlined, so that no other reference to the bytes outlives it.
    @inline(never)
    private func end() -> (bytes: [UInt8], layers: PreparedLayers?) {
        let last = content.withLock { exchange(&$0, with: Content()) }
        return (last.record?.bytes ?? [], last.layers)
    }

    private func noteSealed(as record: LogRecord, _ layers: PreparedLayers?) {
        content.withLock { $0.isSealed = true }
        if let layers { store.waitingLayers.add(layers, for: record.position) }
    }
}
