internal import FileSystem
internal import GraphModel
internal import SearchIndex
internal import Synchronization

/// One segment of a search index on disk.
final class SearchFile: Sendable {
    private final class MappedSection: Section {
        private let file: SegmentFile
        let bytes: UnsafeRawBufferPointer

        init(_ section: SegmentFile.Section, of file: SegmentFile) {
            (self.file, bytes) = (file, file.bytes(of: section))
        }
    }

    /// How its terms relate to those that the index's analyzer gives in this process.
    enum Terms {
        case current
        /// The file has no fingerprint.
        case unknown
        case outdated
    }

    private static let sliceByteCount = 2 << 20

    let file: SegmentFile
    let terms: Terms
    private let rule: SchemaRule
    private let verified = Mutex<SearchSegment?>(nil)

    init(_ file: SegmentFile, _ rule: SchemaRule) {
        self.file = file
        self.rule = rule
        let stored = AnalyzerFingerprint(rawValue: file.analyzerFingerprint)
        if let current = rule.analyzerFingerprint, stored != current {
            terms = stored == nil ? .unknown : .outdated
        } else {
            terms = .current
        }
    }

    /// Writes and syncs a segment in slices, so that it is not in memory twice and the log does not wait long for the disk.
    convenience init(writing segment: SearchSegment, _ rule: SchemaRule, to store: Store) throws(GraphError) {
        // Later manifests have higher generations, so no name of an earlier run of the program is used again.
        let manifest = store.state.view.base.manifest
        let name = "index.\(rule.id.rawValue).\(store.searchMerges.nextFileNumber()).s\(manifest.generation).seg"
        var assembler = SegmentAssembler(
            kind: .search, firstID: UInt64(rule.id.rawValue), slotCount: segment.entityCount,
            transactionID: manifest.position.transactionID)
        assembler.needsFormat3 = true
        assembler.analyzerFingerprint = rule.analyzerFingerprint?.rawValue ?? 0
        let layout = assembler.layout(
            segment.sections.enumerated().map { (UInt32($0), 1, $1.bytes.count, CRC32C.checksum($1.bytes)) },
            alignment: 64)
        do throws(FileError) {
            let file = try store.fileSystem.open(store.directory + "/" + name, .createEmpty)
            defer { file.close() }
            for start in stride(from: 0, to: layout.byteCount, by: Self.sliceByteCount) {
                var slice = [UInt8](repeating: 0, count: min(Self.sliceByteCount, layout.byteCount - start))
                func copy(_ bytes: UnsafeRawBufferPointer, at offset: Int) {
                    let range = (offset - start..<offset - start + bytes.count).clamped(to: slice.indices)
                    let part = UnsafeRawBufferPointer(
                        rebasing: bytes.dropFirst(max(0, start - offset)).prefix(range.count))
                    slice.withUnsafeMutableBytes {
                        UnsafeMutableRawBufferPointer(rebasing: $0[range]).copyMemory(from: part)
                    }
                }
                layout.head.withUnsafeBytes { copy($0, at: 0) }
                for (section, offset) in zip(segment.sections, layout.offsets) {
                    withExtendedLifetime(section) { copy(section.bytes, at: offset) }
                }
                try file.write(slice, at: UInt64(start))
                try file.sync()
            }
        } catch {
            // The next start removes it otherwise.
            _ = try? store.fileSystem.remove(store.directory + "/" + name)
            throw GraphError(error)
        }
        self.init(try SegmentFile(directory: store.directory, name: name, store.fileSystem), rule)
        invariant(terms == .current, "a new file has this process's fingerprint, so a rebuild comes to an end")
    }

    func segment() throws(GraphError) -> SearchSegment {
        if let known = verified.withLock({ $0 }) { return known }
        return try verify()
    }

    @discardableResult
    func verify() throws(GraphError) -> SearchSegment {
        var segment: SearchSegment?
        try file.verify {
            segment = SearchSegment(
                file.sections.map { MappedSection($0, of: file) }, rule.variant, fieldCount: rule.keys.count)
            return segment != nil
        }
        guard let segment else { preconditionFailure("the verification has thrown") }
        verified.withLock { $0 = segment }
        return segment
    }
}

extension SchemaRule {
    /// nil for a vector index, and where the system lacks the stemmer: nothing could be analyzed again there.
    fileprivate var analyzerFingerprint: AnalyzerFingerprint? {
        variant.fullTextOptions.flatMap { try? TextAnalyzer($0).fingerprint }
    }
}
