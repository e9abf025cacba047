internal import FileSystem
package import GraphModel
package import Standby
internal import Storage
internal import Synchronization

/// The ``StandbyRecord`` of a server, in its file beside the default store.
package final class SideFile: Sendable {
    private let path: String
    private let record: Mutex<StandbyRecord>

    /// nil for a server that has never been a standby. Throws `.corrupt`: a server must not guess its side.
    package static func read(beside location: String) throws(GraphError) -> StandbyRecord? {
        let path = Self.path(beside: location)
        let disk = POSIXFileSystem()
        guard disk.exists(path) else { return nil }
        let bytes = try translatingErrors(of: disk.readAll(path))
        do throws(MalformedBytes) { return try StandbyRecord(decoding: bytes) } catch {
            throw GraphError(
                .corrupt,
                "\(path) cannot be read: \(error.detail). Remove it: with ha.standby_of the server then starts as a standby, and without as a primary"
            )
        }
    }

    private static func path(beside location: String) -> String {
        InstallationLayout(location: location).location + StandbyRecord.suffix
    }

    /// Writes the record.
    package init(_ record: StandbyRecord, beside location: String) throws(GraphError) {
        path = Self.path(beside: location)
        self.record = Mutex(record)
        try translatingErrors(of: POSIXFileSystem().createDirectory(parentDirectory(path)))
        // A full disk must not keep a standby from starting.
        if (try? Self.read(beside: location)) != record { try change { _ in } }
    }

    var current: StandbyRecord { record.withLock { $0 } }

    /// For a single server. Throws as ``SideChange/apply(to:isPromoted:timeline:)`` does, too.
    func apply(_ side: SideChange) throws(GraphError) {
        try change { record throws(GraphError) in try record.apply(side) }
    }

    /// Returns once the change is on the disk. After a throw it may be there or not.
    package func change(_ body: (inout StandbyRecord) throws(GraphError) -> Void) throws(GraphError) {
        try record.withLock { record throws(GraphError) in
            var changed = record
            try body(&changed)
            try translatingErrors(of: POSIXFileSystem().replace(path, with: changed.encode()))
            record = changed
        }
    }
}
