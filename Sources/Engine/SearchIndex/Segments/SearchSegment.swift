package import GraphModel

/// An immutable piece of a search index. Its entities and its tombstones supersede what older segments have for those ids.
package final class SearchSegment: @unchecked Sendable {
    // Safety: the sections never change.
    /// The tombstones, then the sections of each part.
    package let sections: [any Section]
    let tombstones: UnsafeBufferPointer<UInt64>
    /// One for text, or one for each number of dimensions.
    let parts: [SegmentPart]

    init(tombstones: any Section, parts: [SegmentPart]) {
        sections = [tombstones] + parts.flatMap(\.sections)
        (self.tombstones, self.parts) = (tombstones.elements(), parts)
    }

    /// Reads stored sections; nil unless all offsets in them stay within them.
    package convenience init?(_ sections: [any Section], _ variant: SchemaVariant, fieldCount: Int) {
        let size = variant.isFullText ? TextPart.sectionCount : VectorPart.sectionCount
        guard sections.count % size == 1 else { return nil }
        var parts: [SegmentPart] = []
        for start in stride(from: 1, to: sections.count, by: size) {
            let own = Array(sections[start..<start + size])
            let part: SegmentPart = variant.isFullText ? TextPart(own, fieldCount: fieldCount) : VectorPart(own)
            guard part.isSound else { return nil }
            parts.append(part)
        }
        self.init(tombstones: sections[0], parts: parts)
    }

    package var byteCount: Int { sections.reduce(0) { $0 + $1.bytes.count } }
    package var entityCount: Int { parts.reduce(0) { $0 + $1.count } }
    package var isEmpty: Bool { parts.isEmpty && tombstones.isEmpty }

    /// The memory for building it again. Text needs more than its result.
    var buildByteCount: Int {
        (parts.first as? TextPart).map { $0.buildByteCount + sections[0].bytes.count } ?? byteCount
    }

    func contains(_ id: UInt64) -> Bool { parts.contains { $0.ordinal(of: id) != nil } }
}

/// Entities in the order of their ids. Within a part they are known by their ordinals.
class SegmentPart: @unchecked Sendable {
    // Safety: all pointers lead into the sections, which never change.
    /// The first has the ids.
    final let sections: [any Section]
    final let ids: UnsafeBufferPointer<UInt64>

    init(_ sections: [any Section]) { (self.sections, ids) = (sections, sections[0].elements()) }

    final var count: Int { ids.count }

    final func ordinal(of id: UInt64) -> Int? {
        guard let first = ids.first, let last = ids.last, first <= id, id <= last else { return nil }
        // Ids are distinct, so few gaps leave few places.
        let places = max(0, count - 1 - Int(clamping: last - id))..<min(count - 1, Int(clamping: id - first))
        let found = places.lowerBound { ids[$0] < id }
        return ids[found] == id ? found : nil
    }

    var isSound: Bool { count > 0 && zip(ids, ids.dropFirst()).allSatisfy(<) }

    /// For each entity a hash of what is indexed.
    func fingerprints() -> [Int] { [] }
}
