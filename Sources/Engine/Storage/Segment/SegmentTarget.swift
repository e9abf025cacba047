internal import FileSystem

/// Where the next file of a range is written.
struct SegmentTarget: Sendable {
    private let directory: String
    private let fileSystem: any FileSystem
    private let range: UInt64
    private let name: String

    init(
        _ kind: SegmentFile.Kind, range: UInt64, generation: UInt64, in directory: String, _ fileSystem: any FileSystem
    ) {
        self.directory = directory
        self.fileSystem = fileSystem
        self.range = range
        name = Manifest.segmentName(kind, range: range, generation: generation)
    }

    /// If a crash leaves its name, the next opening of the store takes it for an unused segment and removes it.
    func makeSpillFile() -> SpillFile { SpillFile("\(directory)/spill.\(name)", fileSystem, keepsName: false) }

    /// ``SlicedWriter`` explains the last two parameters.
    func write(_ segment: SegmentAssembler, syncByteCount: Int? = nil, isCancelled: @escaping () -> Bool = { false })
        throws(FileError) -> Manifest.SegmentReference
    {
        try segment.write(
            to: "\(directory)/\(name)", fileSystem, syncByteCount: syncByteCount, isCancelled: isCancelled)
        return .init(range: range, name: name, byteCount: UInt64(segment.byteCount), isFormat3: segment.needsFormat3)
    }
}
