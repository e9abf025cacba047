internal import CMartlet

/// CRC-32C (Castagnoli, RFC 3720). Uses the processor's instruction where there is one.
public enum CRC32C {
    public static func checksum(_ bytes: UnsafeRawBufferPointer, continuing crc: UInt32 = 0) -> UInt32 {
        martlet_crc32c(crc, bytes.baseAddress, bytes.count)
    }

    public static func checksum(_ bytes: [UInt8], continuing crc: UInt32 = 0) -> UInt32 {
        bytes.withUnsafeBytes { checksum($0, continuing: crc) }
    }

    /// The implementation by table, so that a test can compare it with the one in use.
    package static func portableChecksum(_ bytes: [UInt8]) -> UInt32 {
        bytes.withUnsafeBytes { martlet_crc32c_portable(0, $0.baseAddress, $0.count) }
    }
}
