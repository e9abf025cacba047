internal import Glibc

/// How much room there is on the volume of a directory.
package struct VolumeSpace: Sendable, Equatable {
    package let directory: String
    /// What this process may still write there.
    package let availableByteCount: Int
    package let byteCount: Int

    package init(of directory: String, availableByteCount: Int, byteCount: Int) {
        self.directory = directory
        self.availableByteCount = availableByteCount
        self.byteCount = byteCount
    }

    /// nil where the system does not tell.
    package init?(measuring directory: String) {
        var volume = statvfs()
        guard statvfs(directory, &volume) == 0, volume.f_blocks > 0 else { return nil }
        // Some network file systems report more than there can be.
        func byteCount(ofBlocks count: UInt) -> Int { Int(min(Double(count) * Double(volume.f_frsize), 0x1p60)) }
        self.init(
            of: directory, availableByteCount: byteCount(ofBlocks: volume.f_bavail),
            byteCount: byteCount(ofBlocks: volume.f_blocks))
    }
}

/// A file system that can fill up.
package protocol MeasurableFileSystem: FileSystem {
    /// The volumes that a store in this directory writes to, its own first. Empty where that is unknown.
    func volumes(of directory: String) -> [VolumeSpace]
}

extension POSIXFileSystem: MeasurableFileSystem {
    package func volumes(of directory: String) -> [VolumeSpace] { VolumeSpace(measuring: directory).map { [$0] } ?? [] }
}
