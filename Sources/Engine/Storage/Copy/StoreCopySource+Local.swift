package import FileSystem
package import GraphModel

extension StoreCopySource {
    private static let partByteCount: Int = 1 << 20

    /// Writes the copy into a directory that is empty or missing. A failure leaves nothing of it, and a crash leaves no store.
    package func write(to directory: String, on fileSystem: any FileSystem) throws(GraphError) {
        let copy = try StoreCopyTarget(
            directory: directory, fileSystem: fileSystem, manifest: manifest, keepsCached: false,
            logPreallocationByteCount: 4096)
        defer { try? copy.discard() }
        for (index, file) in files.enumerated() {
            for offset in stride(from: 0, to: file.byteCount, by: Self.partByteCount) {
                try copy.write(file.name, try read(index, from: offset, maximumByteCount: Self.partByteCount))
            }
        }
        var part = try records(after: basePosition.transactionID, maximumByteCount: Self.partByteCount)
        while let last = part.last {
            try copy.append(part)
            part = try records(after: last.position.transactionID, maximumByteCount: Self.partByteCount)
        }
        try copy.finish(expecting: target)
    }
}
