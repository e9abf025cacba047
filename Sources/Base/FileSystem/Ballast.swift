internal import Synchronization

/// A file that holds a little space back, for when another program fills the disk. It is given up in pieces, or that program
/// would take all of it.
package final class Ballast: Sendable {
    private static let byteCount: UInt64 = 1 << 20
    private static let pieceByteCount: UInt64 = 64 << 10

    private let path: String
    private let fileSystem: any FileSystem
    private let isWhole: Atomic<Bool> = Atomic(false)
    private let isClosed: Atomic<Bool> = Atomic(false)

    package init(at path: String, _ fileSystem: any FileSystem) {
        self.path = path
        self.fileSystem = fileSystem
    }

    /// Makes the file, or takes back what was given up, as far as there is room. Call it from time to time.
    package func refill() {
        guard !isWhole.exchange(true, ordering: .relaxed) else { return }
        do throws(FileError) { try fileSystem.open(path, .readWrite).preallocate(to: Self.byteCount) } catch {
            isWhole.store(false, ordering: .relaxed)
        }
    }

    /// Returns false when nothing is left.
    func givePiece() -> Bool {
        defer { isWhole.store(false, ordering: .relaxed) }
        guard fileSystem.exists(path), let file = try? fileSystem.open(path, .readWrite),
            let left = try? file.byteCount(), left > 0
        else { return false }
        return (try? file.truncate(to: left - min(left, Self.pieceByteCount))) != nil
    }

    /// Whether somebody who has found none left should wait for room.
    var isWorthWaiting: Bool { !isClosed.load(ordering: .relaxed) }

    /// The process stops: nobody waits for room any longer.
    package func close() { isClosed.store(true, ordering: .relaxed) }
}
