package import FileSystem
internal import GraphModel
internal import Synchronization

/// A bounded place for rows that do not fit in memory. A file loses its name as soon as it is open, so the system frees it
/// however the process ends.
package final class SpillDirectory: Sendable {
    /// Spilling leaves so much of the disk to the log and to checkpoints.
    private static let diskReserve: UInt64 = 256 << 20

    private let path: String
    private let fileSystem: any FileSystem
    private let byteCountMaximum: Int
    /// For tests: operators spill whenever they hold so many bytes.
    let forcedByteCount: Int?
    private let size = Atomic(0)
    private let written = Atomic(0)

    package init(
        _ path: String, fileSystem: any FileSystem = POSIXFileSystem(), byteCountMaximum: Int,
        forcedByteCount: Int? = nil
    ) {
        (self.path, self.fileSystem, self.byteCountMaximum, self.forcedByteCount) = (
            path, fileSystem, byteCountMaximum, forcedByteCount
        )
        // A crash between creating and unlinking leaves an empty file.
        for name in (try? fileSystem.list(path)) ?? [] where name.hasPrefix("spill.") && name.hasSuffix(".seg") {
            try? fileSystem.remove(path + "/" + name)
        }
    }

    /// The size of all files now.
    package var byteCount: Int { size.load(ordering: .relaxed) }
    package var writtenByteCount: Int { written.load(ordering: .relaxed) }

    private func full(_ reason: String) -> GraphError {
        GraphError(
            .memoryBudget,
            "rows that do not fit in memory cannot be spilled to \(path): \(reason). Try again later, or ask for fewer rows"
        )
    }

    /// Blocks of bytes, each with a checksum.
    final class BlockFile {
        struct Block {
            fileprivate let offset: Int
            let byteCount: Int
            fileprivate let checksum: UInt32
        }

        private let directory: SpillDirectory
        private let file: any File
        private var end = 0

        init(in directory: SpillDirectory) throws(GraphError) {
            self.directory = directory
            // With this ending a store directory takes it for a leftover of its own.
            let path = "\(directory.path)/spill.\(UInt64.random(in: .min ... .max)).seg"
            do throws(FileError) { file = try directory.fileSystem.open(path, .createEmpty) } catch {
                throw directory.full(error.description)
            }
            try? directory.fileSystem.remove(path)
        }

        deinit {
            file.close()
            directory.size.subtract(end, ordering: .relaxed)
        }

        func append(_ bytes: [UInt8]) throws(GraphError) -> Block {
            let block = Block(offset: end, byteCount: bytes.count, checksum: CRC32C.checksum(bytes))
            end += bytes.count
            guard directory.size.add(bytes.count, ordering: .relaxed).newValue <= directory.byteCountMaximum else {
                throw directory.full(
                    "they would take more than \(directory.byteCountMaximum) bytes (martlet.spill.limit)")
            }
            let (before, after) = directory.written.add(bytes.count, ordering: .relaxed)
            if before >> 25 != after >> 25, case let usage = ResourceUsage.now(directory: directory.path),
                usage.diskByteCount > 0, usage.availableDiskByteCount < SpillDirectory.diskReserve
            {
                throw directory.full("the disk is nearly full")
            }
            do throws(FileError) { try file.write(bytes, at: UInt64(block.offset)) } catch {
                throw directory.full(error.description)
            }
            return block
        }

        func read(_ block: Block) throws(GraphError) -> [UInt8] {
            var bytes = [UInt8](repeating: 0, count: block.byteCount)
            guard (try? file.read(at: UInt64(block.offset), into: &bytes)) == bytes.count,
                CRC32C.checksum(bytes) == block.checksum
            else {
                throw GraphError(.storageIO, "spilled rows cannot be read back from \(directory.path): check the disk")
            }
            return bytes
        }
    }
}
