package import FileSystem
package import GraphModel

/// A segment file that an interrupted store copy had received completely. When the copy is tried again, the file need
/// not be sent a second time.
package struct LeftSegment: Sendable {
    package let name: String
    package let byteCount: UInt64
    /// Tells this file from others with the same name; see ``StoreCopySource/fingerprints``.
    package let fingerprint: UInt64
    /// CRC-32C of the file.
    package let checksum: UInt32

    /// Finds the segments in a directory that are complete and undamaged, and makes sure that they are on the disk.
    ///
    /// - Complexity: reads every segment.
    package static func find(
        in directory: String, _ fileSystem: any FileSystem
    ) throws(GraphError) -> [LeftSegment] {
        do throws(FileError) {
            guard fileSystem.exists(directory) else { return [] }
            var found: [LeftSegment] = []
            for name in try fileSystem.list(directory) where Manifest.isSegmentName(name) {
                // Before the verification, because after a failed sync the cache may show bytes that the disk never
                // got.
                let file = try fileSystem.open(directory + "/" + name, .readWrite)
                defer { file.close() }
                try file.settle()
                guard let segment = try? SegmentFile(directory: directory, name: name, fileSystem),
                    (try? segment.verifyBytes()) != nil
                else { continue }
                found.append(
                    LeftSegment(
                        name: name, byteCount: UInt64(segment.byteCount), fingerprint: segment.fingerprint,
                        checksum: CRC32C.checksum(segment.bytes)))
            }
            return found
        } catch {
            throw GraphError(error)
        }
    }
}
