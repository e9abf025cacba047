internal import CMartlet
internal import Glibc

/// Memory in a file without a name. The kernel can write its pages out, so no memory limit counts them as the process's own.
package final class ScratchMapping: Sendable {
    // Safety: the mapping lasts until deinit. Whoever writes to it orders the accesses.
    package nonisolated(unsafe) let bytes: UnsafeMutableRawBufferPointer

    /// Reserves the space on the disk of a directory. The bytes are zero.
    package init(in directory: String, byteCount: Int) throws(FileError) {
        var start: UnsafeMutableRawPointer?
        let code = martlet_map_scratch_file(directory, byteCount, &start)
        guard code == 0 else { throw FileError(errno: code, operation: "reserve a nameless file in", path: directory) }
        bytes = UnsafeMutableRawBufferPointer(start: start, count: byteCount)
    }

    deinit { munmap(bytes.baseAddress, bytes.count) }
}

extension VolumeSpace {
    /// Whether its files take memory, as on a tmpfs.
    package var isInMemory: Bool { martlet_is_in_memory(directory) }
}
