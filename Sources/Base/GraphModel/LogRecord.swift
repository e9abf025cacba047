/// One entry of the transaction log, encoded exactly as it stands in the log file.
///
/// Replication does not look into `bytes`: a slave appends the very bytes that its master wrote, so both logs are
/// equal.
public struct LogRecord: Sendable, Equatable, CustomStringConvertible {
    /// Epoch and id of this entry, and the chained checksum up to and including it.
    public let position: LogPosition
    /// The chained checksum before this entry. A log takes the entry only if its own end has this checksum.
    public let previousChecksum: UInt64
    public let bytes: [UInt8]

    public init(position: LogPosition, previousChecksum: UInt64, bytes: [UInt8]) {
        self.position = position
        self.previousChecksum = previousChecksum
        self.bytes = bytes
    }

    public var description: String { "record \(position), \(bytes.count) bytes" }
}
