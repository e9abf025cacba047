internal import FileSystem
internal import GraphModel

/// Verifies a segment while it is sent part by part. So a large segment is read only once, and no faster than the
/// receiver takes it.
struct PartwiseVerification {
    private var segment: SegmentFile?
    /// All bytes of the segment before this offset have been checked.
    private var position = 0
    /// For each section, the checksum of the bytes so far.
    private var checksums: [UInt32] = []

    /// Checks the next part. Throws `.corrupt` with the part that completes a damaged section.
    ///
    /// When a part does not follow the one before, the whole segment is verified at once instead.
    mutating func take(_ part: Range<Int>, of segment: SegmentFile) throws(GraphError) {
        if part.lowerBound == 0 {
            try segment.verifyHeader()
            self.segment = segment
            position = 0
            checksums = [UInt32](repeating: 0, count: segment.sections.count)
        }
        guard self.segment === segment, part.lowerBound == position else { return try segment.verifyBytes() }
        for (index, section) in segment.sections.enumerated() where section.byteCount > 0 {
            let seen = (section.offset..<section.offset + section.byteCount).clamped(to: part)
            if seen.isEmpty { continue }
            checksums[index] = CRC32C.checksum(
                UnsafeRawBufferPointer(rebasing: segment.bytes[seen]), continuing: checksums[index])
            if seen.upperBound == section.offset + section.byteCount { try segment.verify(section, checksums[index]) }
        }
        position = part.upperBound
    }
}
